# Managed by plainkube.cluster, role control_plane. Secrets are encrypted before they reach etcd.
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources:
      - secrets
    providers:
      - secretbox:
          keys:
            - name: key1
              secret: IrehRFszFmE30Ku6NFY7d/uiNI2//5cXVXRV9hPAG+U=
      - identity: {}
