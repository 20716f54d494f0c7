# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A fake of the AWX 24.6.1 API (/api/v2) that supports creating objects. It runs no jobs.

It is stricter in one respect: it rejects unknown fields, which AWX ignores.
"""

from __future__ import annotations

import json
import re
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit

from jinja2 import StrictUndefined, UndefinedError
from jinja2.sandbox import ImmutableSandboxedEnvironment

Object = dict[str, Any]
TOKEN = "token-of-an-operator"
API = "/api/v2"
# Small, so that lists have several pages.
PAGE = 5
TEMPLATE_KINDS = {
    "projects": "project",
    "inventory_sources": "inventory_source",
    "job_templates": "job_template",
    "workflow_job_templates": "workflow_job_template",
    "workflow_approval_templates": "workflow_approval_template",
}
# Writable fields by kind. Every kind except workflow nodes also has name and description.
FIELDS = {
    "organizations": "",
    "execution_environments": "organization image credential pull",
    "credential_types": "kind inputs injectors managed",
    "credentials": "organization user team credential_type inputs",
    "projects": "organization scm_type scm_url scm_branch scm_update_on_launch default_environment credential",
    "inventories": "organization kind host_filter variables",
    "inventory_sources": "inventory source source_path source_project overwrite overwrite_vars update_on_launch",
    "job_templates": "organization job_type inventory project playbook execution_environment diff_mode job_slice_count"
    " allow_simultaneous survey_enabled extra_vars ask_limit_on_launch ask_job_type_on_launch",
    "workflow_job_templates": "organization allow_simultaneous survey_enabled extra_vars",
    "workflow_approval_templates": "timeout",
    "workflow_job_template_nodes": "workflow_job_template identifier unified_job_template type",
    "schedules": "unified_job_template rrule enabled extra_data",
}
# Fields that reference an object of another kind.
REFERENCES = {
    "organization": "organizations",
    "credential": "credentials",
    "credential_type": "credential_types",
    "execution_environment": "execution_environments",
    "project": "projects",
    "source_project": "projects",
    "inventory": "inventories",
    "workflow_job_template": "workflow_job_templates",
}
# Fields that together must be unique within a kind.
UNIQUE = {
    "credentials": ("name", "organization", "credential_type"),
    "credential_types": ("name", "kind"),
    "execution_environments": ("name",),
    "inventory_sources": ("name", "inventory"),
    "schedules": ("name", "unified_job_template"),
    "workflow_approval_templates": ("id",),
    "workflow_job_template_nodes": ("identifier", "workflow_job_template"),
}
# Some of AWX's own credential types: kind, inputs.
MANAGED = {
    "Machine": ("ssh", "username password ssh_key_data ssh_key_unlock become_method become_password"),
    "Source Control": ("scm", "username password ssh_key_data ssh_key_unlock"),
    "Container Registry": ("registry", "host username password verify_ssl"),
}
# A subset of what AWX supports: one start time with a time zone, and one rule with an interval.
RULE = re.compile(r"DTSTART:\d{8}T\d{6}Z RRULE:FREQ=(HOURLY|DAILY|WEEKLY);INTERVAL=\d+(;BYDAY=[A-Z,]+)?")
SURVEY_TYPES: dict[str, Any] = {
    **dict.fromkeys(("text", "textarea", "password", "multiplechoice", "multiselect"), str),
    "integer": int,
    "float": (int, float),
}


class Refused(Exception):
    """A request that AWX rejects with status 400. Its argument is a message, or the whole body of the answer."""


class Awx:
    """Stores objects by kind and id, and records every write request."""

    def __init__(self, playbooks: set[str]) -> None:
        self.playbooks = playbooks
        # The playbooks that each project had at its last update, and the status of each source's last import.
        self.fetched: dict[int, set[str]] = {}
        self.imports: dict[int, str] = {}
        self.objects: dict[str, dict[int, Object]] = {kind: {} for kind in FIELDS}
        self.links: dict[tuple[str, int, str], list[int]] = {}
        self.surveys: dict[tuple[str, int], Object] = {}
        self.writes: list[str] = []
        self.last_id = 0
        self.create("organizations", {"name": "Default"})
        for name, (kind, fields) in MANAGED.items():
            inputs = {"fields": [{"id": field} for field in fields.split()]}
            self.create(
                "credential_types", {"name": name, "kind": kind, "inputs": inputs, "injectors": {}, "managed": True}
            )

    def kind_of(self, credential: int) -> str:
        """Return the kind of a credential's type."""
        return str(self.objects["credential_types"][self.objects["credentials"][credential]["credential_type"]]["kind"])

    def create(self, kind: str, given: Object) -> Object:
        """Create an object and return it."""
        self.last_id += 1
        defaults = dict.fromkeys((*FIELDS[kind].split(), "description"), "")
        made = {**defaults, "type": kind.rstrip("s"), "id": self.last_id, "url": f"{API}/{kind}/{self.last_id}/"}
        self.change(kind, made, given)
        self.objects[kind][made["id"]] = made
        if kind == "projects":
            self.fetched[made["id"]] = set(self.playbooks)
        if kind == "inventory_sources":
            made["organization"] = self.objects["inventories"][made["inventory"]]["organization"]
        return made

    def change(self, kind: str, existing: Object, given: Object) -> Object:
        """Validate the given fields and update the object with them."""
        names = [] if kind == "workflow_job_template_nodes" else ["name", "description"]
        if unknown := set(given) - {*FIELDS[kind].split(), *names}:
            raise Refused(f"{kind} have no {', '.join(sorted(unknown))}")
        for name, target in REFERENCES.items():
            if given.get(name) and given[name] not in self.objects[target]:
                raise Refused(f"{name}: invalid pk {given[name]}, object does not exist")
        wanted = {**existing, **given}
        if len(wanted.get("name", "")) > 512:
            raise Refused({"name": ["Ensure this field has no more than 512 characters."]})
        if check := CHECKS.get(kind):
            check(self, wanted)
        keys = UNIQUE.get(kind, ("name", "organization"))
        for other in self.objects[kind].values():
            if other["id"] != wanted["id"] and all(other.get(key) == wanted.get(key) for key in keys):
                raise Refused(f"{kind} with this {', '.join(keys)} exists already")
        existing.update(wanted)
        return existing

    def shown(self, kind: str, made: Object) -> Object:
        """Serialize an object as AWX does: with links to related objects, and with secrets masked."""
        related = {name: f"{made['url']}{name}/" for name in ("survey_spec", "update", "credentials")}
        if kind == "workflow_job_template_nodes" and made["unified_job_template"]:
            related["unified_job_template"] = self.template(made["unified_job_template"])[1]["url"]
        answer = {**made, "related": related, "summary_fields": {}}
        if made.get("organization"):
            answer["summary_fields"]["organization"] = self.objects["organizations"][made["organization"]]
        if kind == "inventory_sources":
            answer["status"] = self.imports.get(made["id"], "never updated")
        if kind == "credentials":
            answer["inputs"] = dict.fromkeys(made["inputs"], "$encrypted$")
        if kind == "projects":
            answer |= {"scm_revision": "1" * 40, "summary_fields": {"current_update": {"id": made["id"]}}}
        return answer

    def template(self, number: int) -> tuple[str, Object]:
        """Return the kind and the object of a template that a workflow or schedule can launch."""
        for kind in TEMPLATE_KINDS:
            if number in self.objects[kind]:
                return kind, self.objects[kind][number]
        raise Refused(f"unified_job_template: invalid pk {number}, object does not exist")

    def found(self, kind: str, query: dict[str, str]) -> list[Object]:
        """Return the objects of a kind that match the query."""
        kinds = TEMPLATE_KINDS if kind == "unified_job_templates" else [kind]
        objects = [(kind, made) for kind in kinds for made in self.objects[kind].values()]
        for name, value in query.items():
            if name == "organization__isnull":
                name, value = "organization", ""
            elif name == "organization__name":
                name, value = "organization", str(self.found("organizations", {"name": value})[0]["id"])
            # No name consists of digits.
            elif name.startswith("or__"):
                name = "id"
            if objects and all(name not in made for _kind, made in objects):
                raise Refused(f"{kind} has no field named {name}")
            objects = [(kind, made) for kind, made in objects if str(made.get(name)) == value]
        return [self.shown(kind, made) for kind, made in objects]


def check_credential_type(_awx: Awx, wanted: Object) -> None:
    """Reject injectors that reference undefined inputs."""
    if not wanted["managed"] and wanted["kind"] not in ("cloud", "net"):
        raise Refused({"kind": [f"Must be 'cloud' or 'net', not {wanted['kind']}"]})
    fields = wanted["inputs"].get("fields", [])
    for field in fields:
        if unknown := set(field) - {"id", "label", "type", "secret", "multiline", "help_text", "format", "default"}:
            raise Refused(f"inputs: additional properties {unknown}")
        field.setdefault("type", "string")
    known: dict[str, Any] = {field["id"]: "example" for field in fields}
    injectors = wanted["injectors"]
    known["tower"] = {"filename": "example"} if "template" in injectors.get("file", {}) else {}
    for texts in injectors.values():
        for name, text in texts.items():
            try:
                shown = ImmutableSandboxedEnvironment(undefined=StrictUndefined).from_string(text).render(known)
            except UndefinedError as error:
                raise Refused(f"{name} uses an undefined field ({error})") from error
            if "example" not in shown:
                raise Refused(f"{name} is the same for all credentials: {text}")


def check_credential(awx: Awx, wanted: Object) -> None:
    """Reject a credential without exactly one owner, or with inputs that its type does not have."""
    owners = [name for name in ("user", "team", "organization") if wanted[name]]
    if not owners:
        raise Refused({"detail": ["Missing 'user', 'team', or 'organization'."]})
    if len(owners) > 1 and wanted["id"] not in awx.objects["credentials"]:
        raise Refused({"detail": ["Only one of 'user', 'team', or 'organization' should be provided."]})
    fields = awx.objects["credential_types"][wanted["credential_type"]]["inputs"]["fields"]
    if unknown := set(wanted["inputs"]) - {field["id"] for field in fields}:
        raise Refused({"inputs": [f"Additional properties are not allowed ({unknown} was unexpected)"]})


def check_execution_environment(awx: Awx, wanted: Object) -> None:
    """Reject a credential that is not for a registry."""
    if wanted["credential"] and awx.kind_of(wanted["credential"]) != "registry":
        raise Refused({"credential": ["Only Container Registry credentials can be associated with it"]})


def check_project(awx: Awx, wanted: Object) -> None:
    """Reject a credential that is not for source control."""
    if wanted["credential"] and awx.kind_of(wanted["credential"]) != "scm":
        raise Refused({"credential": ["Credential kind must be 'scm'."]})


def check_job_template(awx: Awx, wanted: Object) -> None:
    """Reject a template that could not launch a job."""
    for name in ("project", "inventory"):
        if not wanted[name]:
            raise Refused(f"{name}: this field is required")
    if wanted["playbook"] not in awx.fetched[wanted["project"]]:
        raise Refused(f"playbook {wanted['playbook']} not found for project")
    wanted["organization"] = awx.objects["projects"][wanted["project"]]["organization"]


def check_schedule(awx: Awx, wanted: Object) -> None:
    """Reject unsupported recurrence rules, and templates that need user input to launch."""
    kind, template = awx.template(wanted["unified_job_template"])
    survey = awx.surveys.get((kind, template["id"]), {"spec": []})
    if missing := [question["variable"] for question in survey["spec"] if question["required"]]:
        raise Refused(f"variables_needed_to_start: {missing}")
    if unasked := set(wanted["extra_data"]) - {question["variable"] for question in survey["spec"]}:
        raise Refused(f"Variables {unasked} are not allowed on launch")
    if not RULE.fullmatch(wanted["rrule"]):
        raise Refused(f"rrule: {wanted['rrule']}")


def check_step(awx: Awx, wanted: Object) -> None:
    """Reject a workflow node that references a nonexistent template."""
    if wanted["unified_job_template"]:
        awx.template(wanted["unified_job_template"])


CHECKS: dict[str, Callable[[Awx, Object], None]] = {
    "credential_types": check_credential_type,
    "credentials": check_credential,
    "execution_environments": check_execution_environment,
    "projects": check_project,
    "job_templates": check_job_template,
    "schedules": check_schedule,
    "workflow_job_template_nodes": check_step,
}


def check_survey(survey: Object) -> None:
    """Validate a survey as AWX does."""
    if not isinstance(survey.get("name"), str) or not isinstance(survey.get("description"), str):
        raise Refused("name or description is missing from survey spec")
    if not survey.get("spec"):
        raise Refused("'spec' doesn't contain any items")
    asked = set()
    for question in survey["spec"]:
        for name, kind in {"type": str, "question_name": str, "variable": str, "required": bool}.items():
            if not isinstance(question.get(name), kind):
                raise Refused(f"{name} is missing or wrong in {question}")
        if question["variable"] in asked:
            raise Refused(f"{question['variable']} is asked twice")
        asked.add(question["variable"])
        if question["type"] not in SURVEY_TYPES:
            raise Refused(f"{question['type']} is not an allowed question type")
        if question.get("default", "") != "" and not isinstance(question["default"], SURVEY_TYPES[question["type"]]):
            raise Refused(f"default of {question['variable']} has another type")
        if question["type"].startswith("multi") and not question.get("choices"):
            raise Refused(f"{question['variable']} must specify choices")
        if question["type"] == "multiplechoice" and question.get("default", "") not in question["choices"]:
            raise Refused("Default choice must be answered from the choices listed.")


class Handler(BaseHTTPRequestHandler):
    """Handles AWX API requests."""

    protocol_version = "HTTP/1.1"
    awx: Awx

    def log_message(self, format: str, *args: Any) -> None:
        """Suppress request logging."""

    def do_GET(self) -> None:
        self.answer()

    def do_POST(self) -> None:
        self.answer()

    def do_PATCH(self) -> None:
        self.answer()

    def answer(self) -> None:
        """Handle one request."""
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length") or 0)) or "null")
        address = urlsplit(self.path)
        if self.headers.get("Authorization") != f"Bearer {TOKEN}":
            status, content = 401, {"detail": "Authentication credentials were not provided."}
        else:
            try:
                parts = address.path.removeprefix(API).strip("/").split("/")
                status, content = self.done(parts, dict(parse_qsl(address.query)), body)
            except Refused as error:
                status, content = 400, error.args[0] if isinstance(error.args[0], dict) else {"__all__": [str(error)]}
            except KeyError:
                status, content = 404, {"detail": "Not found."}
        if self.command != "GET" and status < 400:
            self.awx.writes.append(f"{self.command} {self.path}")
        sent = b"" if status == 204 else json.dumps(content).encode()
        self.send_response(status)
        self.send_header("X-API-Product-Name", "AWX")
        self.send_header("X-API-Product-Version", "24.6.1")
        self.send_header("Content-Length", str(len(sent)))
        self.end_headers()
        self.wfile.write(sent)

    def done(self, parts: list[str], query: dict[str, str], body: Any) -> tuple[int, Any]:
        """Execute the request and return the status and body."""
        awx, kind = self.awx, parts[0]
        if len(parts) == 1:
            if self.command == "GET":
                return 200, self.page(kind, query)
            return 201, awx.shown(kind, awx.create(kind, body))
        number = int(parts[1])
        if kind in ("project_updates", "updates"):
            status = awx.imports.get(number, "successful")
            return 200, {"status": status, "failed": status == "failed", "finished": "now", "scm_revision": "2" * 40}
        made = awx.objects[kind][number]
        if len(parts) == 2:
            return 200, awx.shown(kind, awx.change(kind, made, body) if self.command == "PATCH" else made)
        return self.done_with(kind, made, parts[2], query, body)

    def done_with(self, kind: str, made: Object, part: str, query: dict[str, str], body: Any) -> tuple[int, Any]:
        """Execute a request for a part of an object."""
        awx, number = self.awx, made["id"]
        if part == "playbooks":
            return 200, sorted(awx.fetched[number])
        if part == "hosts":
            return 200, {"results": [{"name": "a"}] if made["source_path"].endswith("/hosts.yml") else []}
        if part == "survey_spec":
            if self.command == "POST":
                check_survey(body)
                awx.surveys[kind, number] = body
            return 200, awx.surveys.get((kind, number), {})
        if part == "update":
            if kind == "projects":
                awx.fetched[number] = set(awx.playbooks)
            else:
                awx.imports[number] = "successful" if made["source_path"].startswith("inventories/") else "failed"
            return 202, {"id": number, "status": "pending", "url": f"{API}/updates/{number}/"}
        if part == "create_approval_template":
            approval = awx.create("workflow_approval_templates", body)
            made["unified_job_template"] = approval["id"]
            return 201, awx.shown("workflow_approval_templates", approval)
        return self.linked(awx.links.setdefault((kind, number, part), []), part, query, body)

    def linked(self, links: list[int], part: str, query: dict[str, str], body: Any) -> tuple[int, Any]:
        """List, associate or disassociate an object's related objects."""
        kind = "credentials" if part == "credentials" else "workflow_job_template_nodes"
        if part not in ("credentials", "success_nodes", "failure_nodes", "always_nodes"):
            raise KeyError(part)
        if self.command == "GET":
            return 200, self.page(kind, query, links)
        if body.get("disassociate"):
            links.remove(body["id"])
            return 204, None
        made = self.awx.objects[kind][body["id"]]
        if kind == "credentials" and any(
            self.awx.objects[kind][link]["credential_type"] == made["credential_type"] for link in links
        ):
            raise Refused("Cannot assign multiple credentials of one type.")
        if kind == "credentials" and self.awx.kind_of(made["id"]) not in ("ssh", "vault", "cloud", "net", "kubernetes"):
            raise Refused({"error": f"Cannot assign a Credential of kind `{self.awx.kind_of(made['id'])}`."})
        links.append(made["id"])
        return 204, None

    def page(self, kind: str, query: dict[str, str], only: list[int] | None = None) -> Object:
        """Return one page of a list."""
        number = int(query.pop("page", 1))
        found = [made for made in self.awx.found(kind, query) if only is None or made["id"] in only]
        more = f"{urlsplit(self.path).path}?{urlencode({**query, 'page': number + 1})}"
        results = found[(number - 1) * PAGE : number * PAGE]
        return {"count": len(found), "next": more if len(found) > number * PAGE else None, "results": results}


def serve(awx: Awx, port: int) -> ThreadingHTTPServer:
    """Serve on a loopback port until shutdown() is called."""
    server = ThreadingHTTPServer(("127.0.0.1", port), type("AwxHandler", (Handler,), {"awx": awx}))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server
