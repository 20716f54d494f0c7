# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An optional component that a contributor might add: its role, and all that changes outside of it."""

from __future__ import annotations

import shutil
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
PORT = 9871
SERVER = "/usr/bin/python3 -m http.server --directory /etc/greeter/pages"
HEADER = "# Managed by plainkube.cluster, role greeter.\n"
ROLE = {
    "component.yml": """
greeter:
  purpose: greets other nodes
  hosts: nodes
  phase: services
  when: "{{ greeter_enabled }}"
  option: "`greeter_enabled`"
  when_off: remove
  validators:
    inputs: roles.greeter.hooks.validate
  preflight:
    inspect: roles.greeter.hooks.inspect
    with: {path: "{{ greeter_ban_file }}"}
    check: roles.greeter.hooks.check
  drain: {before: _before_drain, after: _after_drain}
  verify: [greeting]
  ports:
    - {name: web, port: PORT, program: python3, from: [nodes], address: 0.0.0.0, purpose: greetings over HTTP}
  packages: {Debian: [hello]}
  users: [{name: greeter, purpose: greetings}]
  rights: [objects/greeter.yml.j2]
  certificates:
    - name: greeter
      purpose: greeter, as a client of the API
      certificate: /etc/greeter/client.crt
      key: /etc/greeter/client.key
      authority: cluster
      common_name: greeter
      usages: [client]
  files:
    - {template: etc/greeter/pages/index.html.j2, mode: "0644"}
    - {template: etc/systemd/system/greeter.service.j2, mode: "0600"}
  units:
    - {name: greeter.service, ready: [greeting], inputs: [/etc/systemd/system/greeter.service]}
  checks:
    greeting:
      type: http
      url: "http://127.0.0.1:{{ cluster_ports.greeter.web }}/"
      contains: "{{ greeter_text }}"
      unit: greeter.service
  cleanup:
    folders: [/etc/greeter]
""".replace("PORT", str(PORT)),
    "hooks.py": """
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import Fault, each


def validate(inputs):
    for hosts, text in each(inputs, "greeter_text"):
        if str(text).isupper():
            yield Fault(hosts, "greeter_text", text, "is shouted", "Use small letters too.")


def inspect(facts, path):
    return {"_greeter_ban": path if Path(path).exists() else ""}


def check(facts):
    if path := facts.get("_greeter_ban"):
        yield f"{path} forbids greetings", "Remove it."
""",
    "defaults/main.yml": "{greeter_enabled: false, greeter_text: Good morning, greeter_ban_file: /etc/no-greetings}",
    "meta/argument_specs.yml": """
argument_specs:
  main:
    short_description: Greets other nodes
    description: [Serves one page.]
    # +syntax: free
    options:
      greeter_enabled: {type: bool, description: Whether to greet., default: false}
      greeter_text: {type: str, description: The greeting., default: Good morning}
      greeter_ban_file: {type: str, description: A file that forbids greetings., default: /etc/no-greetings}
""",
    "tasks/main.yml": """
- ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _phase, rolespec_validate: false}
  vars: {__cluster_phase: services, __cluster_phase_roles: [greeter]}
""",
    "tasks/_before_drain.yml": "- ansible.builtin.shell: echo Goodbye > /run/greetings",
    "tasks/_after_drain.yml": "- ansible.builtin.shell: echo {{ greeter_text | quote }} >> /run/greetings",
    "templates/objects/greeter.yml.j2": "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, "
    "metadata: {name: greeter}}",
    "templates/etc/greeter/pages/index.html.j2": HEADER + "{{ greeter_text }}\n",
    "templates/etc/systemd/system/greeter.service.j2": f"""{HEADER}[Service]
User=greeter
ExecStart={SERVER} {{{{ cluster_ports.greeter.web }}}}
[Install]
WantedBy=multi-user.target
""",
}


def checkout_with_greeter(directory: Path) -> Path:
    """Return a copy of the checkout with the new role, which site.yml runs on all nodes."""
    ignored = shutil.ignore_patterns(".*", "tests", "inventories")
    shutil.copytree(CHECKOUT, directory, symlinks=True, ignore=ignored)
    for name, text in ROLE.items():
        path = directory / "roles/greeter" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    return directory
