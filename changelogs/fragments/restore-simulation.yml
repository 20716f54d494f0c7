bugfixes:
  - >-
    Restore - Running ``restore_etcd.yml`` again after its last step no longer restores the same data a second time, which took everything written since
    out of the cluster. It only starts what is stopped. To restore the same source again, set ``etcd_restore_again``: `etcd <docs/etcd.md>`__.
  - >-
    Restore - A run that meets a full disk or a silent host before its first change no longer stops the members of an unfinished restore.
  - >-
    Restore - The last message names hosts whose state is unknown, and services that could not be started. Nothing is rolled back, and no API server is
    started, unless a majority of the members answers.
  - >-
    Restore - After an interrupted restore, an undo or a restore of another snapshot repeated one step without end. A second undo could undo the restore
    before the interrupted one.
  - >-
    Restore - A local snapshot keeps its manifest on all etcd hosts. Copies of the snapshot are removed after a power cut during the copy, and from the
    controller and the other hosts when one host stops answering.
