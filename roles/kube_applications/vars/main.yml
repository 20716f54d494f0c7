---
__kube_applications_backup_program: /usr/local/lib/plainkube/etcd-backup
