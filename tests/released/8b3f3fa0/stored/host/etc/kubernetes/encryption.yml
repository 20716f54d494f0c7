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
              secret: 7+hK9bO9GPGW4avcdOLGo7+htSdx0uQcWyyAXOC925M=
      - identity: {}
