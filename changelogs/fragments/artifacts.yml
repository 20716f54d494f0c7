---
breaking_changes:
  - >-
    Images - Nodes pull images by digest. If you use your own registry, copy the images to it with the same digest,
    as ``skopeo copy --all`` does.
  - >-
    Mirrors - Hosts no longer trust the checksums on an artifact mirror, because anybody who controlled it could
    install any program as root. Add the output of ``tools/artifacts pin`` to your inventory before you upgrade:
    `how <docs/closed-network.md>`__. If you do not trust your mirror, `install everything again
    <docs/security.md#the-mirror>`__.
minor_changes:
  - >-
    Mirrors - ``tools/artifacts fill`` adds kube-bench only on request (``--only kube-bench``).
security_fixes:
  - >-
    Artifacts - When ``tools/artifacts`` builds from source, it checks every Go module against Go's public checksum
    database.
  - >-
    Mirrors - A mirror that never stops sending can no longer fill the disk of a host. A download ends at 1 GiB.
