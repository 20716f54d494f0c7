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
              secret: +k3iMuFKgrew0p870+t0xGLf/W1d5QKVNZ5snUEolII=
      - identity: {}
