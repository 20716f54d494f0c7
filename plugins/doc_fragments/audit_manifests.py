# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Options for the audit of manifests."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  manifests:
    description:
      - Files and folders with manifests to audit instead of a cluster, on the host where the module runs. A file may be
        the saved output of Helm or kustomize.
      - In and below a folder, the files that end in C(.yaml), C(.yml) or C(.json) are read, except for hidden ones.
      - Rules that need a cluster are skipped, and the reports say so.
    type: list
    elements: path
    default: []
    version_added: 1.0.0
  manifests_namespace:
    description: The namespace of the objects in O(manifests) that name none.
    type: str
    default: default
    version_added: 1.0.0
"""
