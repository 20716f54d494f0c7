---
bugfixes:
  - >-
    ``site.yml`` on an activated twin deleted the recovered objects of applications that the twin's inventory did not list. They now stay,
    and the run names their applications.
  - >-
    Removing an application, or refreshing a twin, could delete a volume claim that an object owned indirectly, for example through the
    StatefulSet of an operator.
  - >-
    The objects of a manifest were deleted if its file was empty or had moved into a subdirectory. The run now refuses. Remove files
    without objects from ``manifests``.
