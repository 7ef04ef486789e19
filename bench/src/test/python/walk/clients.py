"""The command line and the web UI's API, as ways to ask for an undo."""

import json
import subprocess
import urllib.error
import urllib.request
from typing import NamedTuple

from api import Json

WEB_ROUTE = "http://127.0.0.1:5411/api/v1/undo"


class Answer(NamedTuple):
    has_worked: bool
    lines: list[str]  # what a person reads
    changes: tuple[int, ...] = ()  # the numbers of those that it took back, or tried to


def run(*command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)


def numbers_in(report: Json) -> tuple[int, ...]:
    return tuple(change["number"] for change in report.get("changes", []))


def on_node(node: str, command: str) -> Answer:
    result = run("ssh", "root@" + node, command)
    said = (result.stderr + result.stdout).splitlines() if result.returncode else []
    return Answer(result.returncode == 0, [f"{node}$ {command}", *said])


class Shell:
    def __init__(self, program: str) -> None:
        self.program = program

    def undo(self, *arguments: str) -> Answer:
        result = run(self.program, "undo", *arguments, "--yes", "--json")
        report = json.loads(result.stdout) if result.stdout.startswith("{") else {}
        # A selection has the exit status 1 if some of its changes stay.
        has_worked = result.returncode == 0 or bool(report.get("done") and report.get("skipped"))
        return Answer(has_worked, ["$ undo " + " ".join(arguments), *result.stderr.splitlines()], numbers_in(report))


class Web:
    """It plans and writes as the command does, in a process that is running already."""

    def __init__(self, program: str) -> None:
        run(program, "web", "token", "remove", "walk")
        self.token = json.loads(subprocess.check_output([program, "web", "token", "add", "walk", "--json"]))["token"]
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def undo(self, change: Json) -> Answer:
        headers = {"Authorization": "Bearer " + self.token, "Content-Type": "application/json"}
        request = urllib.request.Request(WEB_ROUTE, json.dumps(dict(change=change["index"])).encode(), headers)
        heading = "web: undo " + change["changeName"]
        try:
            with self.opener.open(request) as response:
                report = json.load(response)
        except urllib.error.HTTPError as refusal:
            if refusal.code != 409:
                raise
            return Answer(False, [heading, json.load(refusal)["detail"]])
        lines = [
            heading,
            *(f"  {item['object']}    {item['what']}" for item in report["items"]),
            *("Note: " + note for note in report["notes"] + report["remarks"]),
            *filter(None, [report.get("trouble")]),
        ]
        return Answer(report["done"], lines, numbers_in(report))
