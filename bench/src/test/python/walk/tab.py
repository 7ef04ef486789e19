"""Undoes a change as the script of the History tab does: by its plan, with requests to pveproxy."""

import re
import time

from api import Api, Json, Rejected
from clients import Answer
from journal import wait_for

ROUTES = "/cluster/jpmxcfs"
METHODS = dict(create="POST", set="PUT", delete="DELETE")
TRIES_MAX = 15
IS_BUSY = re.compile(r"^429|not answer (in time|within)|cannot answer now")
RECORDING_SECONDS_MAX = 5


class Tab:
    def __init__(self, api: Api) -> None:
        self.api = api

    def undo(self, change: Json) -> Answer | None:
        """Nothing if the tab leaves all or a part of the change to the shell."""
        paths = {file["pathAfter"] or "" for file in change["files"]}
        guest = re.fullmatch(r"nodes/\w+/[\w-]+/(\d+)\.conf", min(paths)) if len(paths) == 1 else None
        route = f"/guests/{guest[1]}/undo" if guest else "/changes/plan"
        with self.api.session(), self.api.logged_in("root@pam"):
            try:
                plan = self.ask("GET", route, change=change["index"])
            except Rejected:
                return None
            if plan.get("forRoot") or not plan.get("requests", plan.get("steps")):
                return None
            lines = ["tab: undo " + change["changeName"], *("Note: " + note for note in plan.get("notes", []))]
            self.ask("POST", route, change=change["index"])
            try:
                (self.send_to_guest if guest else self.send_steps)(plan, lines)
                if not wait_for(lambda: self.is_undone(route, change), RECORDING_SECONDS_MAX):
                    raise Rejected("Proxmox has accepted the undo, but a second plan has requests")
            except Rejected as why:
                return Answer(False, [*lines, str(why)])
            finally:
                self.ask("DELETE", "/announcement")
        return Answer(True, lines, (change["index"],))

    def ask(self, method: str, route: str, **values: Json) -> Json:
        for _ in range(TRIES_MAX):
            try:
                return self.api.call(method, ROUTES + route, {**values, "source": "node1"})
            except Rejected as why:
                if not IS_BUSY.search(str(why)):
                    raise
            time.sleep(0.4)
        raise OSError("the tab's routes stay busy")

    def is_undone(self, route: str, change: Json) -> bool:
        """A refusal leaves the tab without a check, too; the judge has its own."""
        try:
            plan = self.ask("GET", route, change=change["index"])
        except Rejected:
            return True
        return not plan.get("settings", plan.get("steps"))

    def send_to_guest(self, plan: Json, lines: list[str]) -> None:
        path, method = plan["route"] + "/config", "POST" if "/qemu/" in plan["route"] else "PUT"
        for index, parameters in enumerate(plan["requests"]):
            lines.append(f"  {method} {path} {parameters}")
            digest = self.api.get(path)["digest"] if index else plan["digest"]
            self.api.call(method, path, {**parameters, "digest": digest})

    def send_steps(self, plan: Json, lines: list[str]) -> None:
        """Sets the finished steps back if Proxmox rejects one."""
        for index, step in enumerate(plan["steps"]):
            lines.append(f"  {step['text']}")
            try:
                self.send(step["call"])
            except Rejected:
                for call in (call for done in reversed(plan["steps"][:index]) for call in done["back"]):
                    self.send(call)
                raise

    def send(self, call: Json) -> None:
        request = call["request"]
        method, route = METHODS[request["method"].lower()], request["route"]
        values = {
            name: it.split("\n") if name in request["lists"] else it for name, it in request["parameters"].items()
        }
        if call.get("editsRules"):
            rules = self.api.get(route if method == "POST" else route.rpartition("/")[0])
            if list(map(settings_of, rules)) != list(map(settings_of, call["rules"])):
                raise Rejected("the rules of this firewall are not those of the plan")
            values.update({"digest": rules[0]["digest"]} if rules else {})
        if call.get("readsDigest"):
            values["digest"] = self.api.get(route)["digest"]
        self.api.call(method, route, values)


def settings_of(rule: Json) -> dict[str, str]:
    derived = ("pos", "digest", "ipversion", "errors")
    return {name: str(value) for name, value in rule.items() if name not in derived and value != ""}
