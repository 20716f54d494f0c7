#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: artifacts
short_description: Install binaries, members of archives and images from the catalogue
version_added: 0.1.0
author:
  - Plainkube contributors (@plainkube)
description:
  - Installs binaries and images. The catalogue C(plugins/data/catalogue.yml) defines the address, the checksum and the
    links of each version.
  - Each version has its own folder C(<root>/<name>/<version>). Older versions are kept, and links such as
    C(/usr/local/bin/etcd) select the version in use. So a rollback only changes links.
  - The SHA-256 checksum is always verified. It comes from the catalogue, from O(checksums) or from O(folder) on the
    controller, and for downloads from the publisher also from the publisher. It never comes from a mirror.
  - Incomplete files are never visible. The next run removes what an interrupted run left.
  - An image is stored as an archive, and imported into containerd (namespace C(k8s.io)) if its reference is missing
    there.
  - Needs one round trip if nothing changes. Reports all problems at once, and changes no link if there is one.
options:
  items:
    description: The artifacts to install.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of an artifact in the catalogue.
        type: str
        required: true
      version:
        description: One of its versions.
        type: str
        required: true
  source:
    description:
      - With V(upstream), each host downloads from the publishers. Images are copied from the controller, because
        publishers do not offer them as files.
      - V(push) copies files from O(folder) on the controller.
      - With a URL V(http://...) or V(https://...), each host downloads from this mirror. V(file:///...) is a mirror
        folder on each host. The playbook C(fill_mirror) fills both kinds of mirrors.
      - By default, the variable C(plainkube_artifact_source) is used, or V(upstream) if it is not set.
    type: str
  folder:
    description:
      - Mirror folder on the controller from which files are copied.
      - By default, the variable C(plainkube_artifact_folder) is used.
    type: path
  checksums:
    description:
      - SHA-256 checksums by name, version and architecture. They take precedence over those in the catalogue, and can
        add patch releases to it.
      - By default, those of C(plainkube_artifact_checksums) and C(plainkube_checksums_file) are used.
    type: dict
  root:
    description: Folder on the host for all versions.
    type: path
    default: /opt/plainkube
  catalogue:
    description: Path of another catalogue on the controller. Meant for tests.
    type: path
  state:
    description:
      - V(installed) installs the items.
      - V(available) changes nothing, and fails if items are not installed and not available at their source.
    type: str
    choices: [installed, available]
    default: installed
notes:
  - Hosts download through the proxy in the variable C(plainkube_http_proxy), or without it through the one in the
    task's C(environment).
attributes:
  check_mode:
    description: Reports what would be installed. Checks the host, but not the source.
    support: full
  diff_mode:
    description: Shows the versions before and after, with one line for each artifact.
    support: full
"""

EXAMPLES = r"""
- name: Install the etcd binaries
  plainkube.cluster.artifacts:
    items:
      - {name: etcd, version: "3.7.3"}

- name: Install the container runtime from a mirror on the controller
  plainkube.cluster.artifacts:
    source: push
    folder: /home/operator/mirror
    items:
      - {name: containerd, version: "2.3.7"}
      - {name: runc, version: "1.4.3"}
      - {name: cni-plugins, version: "1.9.1"}
"""

RETURN = r"""
artifacts:
  description: The result for each item, in the order of O(items).
  type: list
  elements: dict
  returned: success
  contains:
    name:
      description: The artifact's name.
      type: str
    version:
      description: The version that is installed.
      type: str
    changed:
      description: Whether anything was done for it.
      type: bool
    before:
      description: The version that was in use, with what was wrong with it, or V(absent).
      type: str
      sample: 3.6.14
    after:
      description: The version that is in use.
      type: str
      sample: 3.7.3
architecture:
  description: The host's architecture, with the name that publishers use.
  type: str
  returned: success
  sample: amd64
faults:
  description: All errors, with one text for each.
  type: list
  elements: str
  returned: failure
"""
