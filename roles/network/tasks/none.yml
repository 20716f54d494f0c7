---
# Nodes only become ready with a pod network: apply yours here, or install it manually and run site.yml again. Objects that are removed from a
# manifest stay, because something else may manage the network by now.
- name: Apply the manifests of your own network
  plainkube.cluster._objects:
    manifests: "{{ network_manifests }}"
  when:
    - network_manifests | length > 0
    - "'first_control_plane' in cluster_kinds"
