---
- name: Run the new node, or go back
  block:
    - name: Run the new kubelet and kube-proxy
      ansible.builtin.include_tasks: _node.yml
      vars: {__cluster_release: {node: "{{ __upgrade_plan.target }}"}}
  rescue:
    # If that fails on one node, the others of its batch still go back.
    - name: Take the kubelet and kube-proxy back
      ansible.builtin.include_tasks: {file: _node.yml, apply: {any_errors_fatal: false}}
      vars: {__cluster_release: {node: "{{ __preflight_facts.facts.kubernetes_version }}"}}

    - name: Report the failure
      ansible.builtin.fail:
        msg: >-
          The upgrade of this batch has failed, with the error above. {{ inventory_hostname }} runs {{ __preflight_facts.facts.kubernetes_version }} as
          before, and is healthy. The control plane stays on {{ __upgrade_plan.target }}, which supports that. Fix the cause, then run this again.
