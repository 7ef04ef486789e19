"""Proxmox's API on both nodes. Paths name node1; a request for a guest goes to the guest's node."""

import contextlib
import json
import os
import re
import subprocess
import time
from collections.abc import Iterator
from typing import Any

from https import Login

TREE = "/etc/pve"
NODES = ("node1", "node2")
NODE = "/nodes/node1"
FW = "/cluster/firewall"
SDN = "/cluster/sdn"
NOTIFY = "/cluster/notifications"

Json = Any


class Rejected(Exception):
    """Proxmox has refused a request, or a step makes no sense in the present state."""


def require(condition: object, why: str) -> None:
    if not condition:
        raise Rejected(why)


def guest_list() -> dict[str, Json]:
    """Not from .vmlist, which pmxcfs shows unchanged for a second."""
    return {
        name.removesuffix(".conf"): dict(node=node, type=kind)
        for node in os.listdir(TREE + "/nodes")
        for kind, directory in (("qemu", "qemu-server"), ("lxc", "lxc"))
        for name in os.listdir(f"{TREE}/nodes/{node}/{directory}")
        if re.fullmatch(r"\d+\.conf", name)
    }


def guests(*types: str) -> list[str]:
    """The paths of the guests of some types, or of all."""
    return sorted(
        f"{NODE}/{guest['type']}/{vmid}" for vmid, guest in guest_list().items() if not types or guest["type"] in types
    )


def id_of(path: str) -> str:
    return path.rsplit("/", 1)[1]


def node_of(path: str) -> str:
    guest = re.match(NODE + r"/(?:qemu|lxc)/(\d+)", path)
    return guest_list().get(guest[1], {}).get("node", NODES[0]) if guest else NODES[0]


class Bridge:
    """The process of bridge.pl on one node."""

    def __init__(self, node: str, perl: str) -> None:
        script = os.path.join(os.path.dirname(os.path.abspath(__file__)), "bridge.pl")
        self.process = subprocess.Popen(
            ["ssh", f"root@{node}", f"{perl} {script}"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            text=True,
        )

    def exchange(self, *message: Json) -> Json:
        assert self.process.stdout
        print(json.dumps(message), file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        if not line or (message and line == "null\n"):
            raise OSError(f"Proxmox's API has ended at {message}")
        return json.loads(line)


class Api:
    def __init__(self, perl: str) -> None:
        self.bridges = {node: Bridge(node, perl) for node in NODES}
        self.open_nodes: set[str] = set()
        self.current_node = NODES[0]  # it has all writes so far
        self.warnings: list[str] = []
        self.login: Login | None = None

    @contextlib.contextmanager
    def session(self) -> Iterator[None]:
        """The requests in it come from one process for each node."""
        self.warnings = []
        try:
            yield
        finally:
            if self.current_node != NODES[0]:
                self.on(NODES[0])
            while self.open_nodes:
                self.bridges[self.open_nodes.pop()].exchange()

    @contextlib.contextmanager
    def logged_in(self, user: str) -> Iterator[None]:
        """Within a session: the requests in it go to pveproxy, as those of this user."""
        self.login = Login(*self.on(NODES[0]).exchange("log in", user))
        try:
            yield
        finally:
            self.login = None

    def on(self, node: str) -> Bridge:
        bridge = self.bridges[node]
        if node not in self.open_nodes:
            bridge.exchange("begin")
            self.open_nodes.add(node)
        if node != self.current_node:
            bridge.exchange("catch up")
            self.current_node = node
        return bridge

    def call(self, method: str, path: str, values: dict[str, Json]) -> Json:
        """Sends a request, and waits for its task."""
        node = node_of(path)
        require(node in NODES, "the guest is on no node")
        client = self.login or self.on(node)
        texts = {name: value if isinstance(value, list) else str(value) for name, value in values.items()}
        answer = client.exchange(method, path.replace(NODE, f"/nodes/{node}", 1), texts)
        self.warnings += answer["warnings"]
        require(not answer["error"], " ".join(answer["error"].split()))
        data = answer["data"]
        if isinstance(data, str) and data.startswith("UPID:"):
            route = f"/nodes/{data.split(':')[1]}/tasks/{data}/status"
            while (task := client.exchange("GET", route, {})["data"] or {}).get("status") == "running" and self.login:
                time.sleep(0.1)
            status = task.get("exitstatus", "still running")
            require(status.startswith(("OK", "WARN")), status)
        return data

    def get(self, path: str, /, **values: Json) -> Json:
        return self.call("GET", path, values)

    def names(self, path: str, key: str) -> list[str]:
        return sorted(str(entry[key]) for entry in self.get(path))
