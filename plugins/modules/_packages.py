#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _packages
short_description: "[INTERNAL] Install missing packages of the distribution"
version_added: 1.0.0
description:
  - Only for the roles of this collection. It can change in any release.
  - Unlike M(ansible.builtin.apt), it needs no python3-apt, and sets no facts. It updates the package lists only if a
    package is missing.
  - If it installs haproxy or keepalived, it disables the package's own unit.
author:
  - Plainkube contributors (@plainkube)
attributes:
  check_mode:
    description: Reports the missing packages.
    support: full
  diff_mode:
    description: Shows the names of the missing packages.
    support: full
options:
  packages:
    description: Each entry maps families of distributions, as Ansible names them, to names of packages.
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Install the packages of this host's components
  plainkube.cluster._packages:
    packages: "{{ query('plainkube.cluster.components', 'packages') }}"
"""

RETURN = r"""
changes:
  description: The packages that were missing, for the summary of the run.
  returned: success
  type: list
  elements: dict
  sample: [{what: package haproxy, reasons: [new]}]
"""
