---
# In this order, the next run continues an interrupted one. Pods keep running, and the next task starts the kubelet.
- name: Stop the kubelet whose certificate is no longer trusted
  plainkube.cluster.units:
    items:
      - {name: kubelet.service, state: stopped, enabled: true}

# Without this link, the kubelet requests a new certificate. The old one stays in the folder.
- name: Remove the link to the kubelet's client certificate
  plainkube.cluster.files:
    items:
      - {path: /var/lib/kubelet/pki/kubelet-client-current.pem, state: absent}
