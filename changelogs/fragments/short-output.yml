---
minor_changes:
  - >-
    Output - The summary lists hosts with the same change or warning together, and has one line for each stage of an upgrade or a key
    rotation. The file of ``PLAINKUBE_SUMMARY`` still has every change of every host.
  - >-
    Output - ``--diff`` has one line for programs, files and API objects that no variable changes.
bugfixes:
  - >-
    Ingress audit - The audit was slow if many paths of one host needed an additional Ingress. Its time now grows about linearly.
