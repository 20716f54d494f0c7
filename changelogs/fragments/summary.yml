---
release_summary: |
  A run now notices more of what can go wrong. A cluster remembers its last successful run, so a mistake in the inventory no longer
  removes something silently. ``site.yml`` repairs services that have the right files but do not work. Runs print less, and the manual
  is shorter and written for the installed collection.

  **To upgrade** a cluster of version 1.1.0, run ``site.yml``. You do not have to change your inventory. One host at a time, the run
  restarts the API servers, the kubelets and the services of the pod network, and reloads the proxies. Your containers keep running, and
  Kubernetes is not upgraded.

  In two cases, the clients of your applications can notice the run:

  - With NGINX, it replaces the controller's pods, and this one rollout loses requests.
  - If a pool for LoadBalancer Services has more than 16 addresses, most of the further ones move once, which breaks their open
    connections.

  We recommend setting ``plainkube_deletion_protection: true`` afterwards. Also read the security fixes: three of them ask you to check
  what an earlier release may have exposed.
