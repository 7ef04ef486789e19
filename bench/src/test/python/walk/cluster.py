"""The test cluster: its first state, histories on it, and their replay."""

import json
import os
import pickle
import subprocess
import time
from typing import NamedTuple

from administrator import ARCHIVE, DIRECTORY, Administrator
from api import FW, NODE, NODES, SDN, TREE, Api, Rejected, guests, require
from facts import Dump, Facts
from state import State, States, secrets
from steps import Step, post, put

STEP_COUNT = 12

# What the stand-in for vma takes for a backup.
BACKUP = """\
memory: 768
name: restored
scsi0: nas:100/vm-100-disk-0.qcow2,size=1G
#qmdump#map:scsi0:drive-scsi0:nas:qcow2:
"""


class Done(NamedTuple):
    """A step of a history."""

    kind: str
    step: Step
    before: State
    after: State
    end_millis: float


def now_millis() -> float:
    return time.time() * 1000


def first_steps(storages: str) -> list[Step]:
    return [
        *(post("/storage", storage=name, path=f"{storages}/{name}", **DIRECTORY) for name in ("nas", "fast", "s1")),
        *(
            post(
                NODE + "/qemu",
                vmid=100 + n,
                memory=1024,
                scsi0=f"nas:{n + 2},format=qcow2",
                net0=f"virtio=BC:24:11:01:00:0{n},bridge=vmbr0",
            )
            for n in range(3)
        ),
        post(
            NODE + "/lxc",
            vmid=200,
            ostemplate="nas:vztmpl/t.tar.gz",
            ostype="unmanaged",
            rootfs="nas:0",
            unprivileged=0,
        ),
        post("/pools", poolid="p1"),
        put("/pools", poolid="p1", vms=100),
        post("/access/groups", groupid="g1"),
        post("/access/users", userid="u1@pve", password="Secret-1", groups="g1"),
        post("/access/users/u1@pve/token/t1"),
        post("/access/roles", roleid="R1", privs="VM.Audit"),
        put("/access/acl", path="/vms/100", users="u1@pve", roles="R1"),
        post("/cluster/backup", id="j1", schedule="02:00", storage="nas", vmid="100,101"),
        post("/cluster/ha/resources", sid="vm:101", state="ignored"),
        post("/cluster/ha/resources", sid="vm:102", state="ignored"),
        post(FW + "/aliases", name="a1", cidr="192.0.2.1"),
        post(FW + "/ipset", name="set1"),
        post(FW + "/groups", group="sg1"),
        post(FW + "/rules", type="in", action="DROP", comment="rule1", enable=1),
        post(FW + "/rules", type="in", action="ACCEPT", source="dc/a1", comment="rule2", enable=1),
        post(SDN + "/zones", zone="z1", type="simple", ipam="pve"),
        post(SDN + "/vnets", vnet="v1", zone="z1"),
    ]


class Cluster:
    def __init__(self, api: Api, scratch: str) -> None:
        self.api, self.states = api, States(scratch)
        self.makers: dict[str, str] = {}  # the step that made each secret
        self.dumps: dict[State, Facts] = {}
        kept = scratch + "/start.pickle"
        if not os.path.exists(kept):
            self.set_up(scratch)
            with open(kept, "wb") as target:
                pickle.dump((self.states.save(), self.makers), target)
        with open(kept, "rb") as source:
            self.start, self.makers = pickle.load(source)

    def set_up(self, scratch: str) -> None:
        if guests():
            raise OSError("this cluster has guests, and the walk would overwrite them; use a fresh one")
        nas = self.states.storages + "/nas"
        for directory in (
            f"{nas}/template/cache",
            f"{nas}/dump",
            TREE + "/ha",
            *(f"{scratch}/root/{it}" for it in ("etc", "bin", "sbin")),
        ):
            os.makedirs(directory, exist_ok=True)
        template = f"cp /bin/dash bin/sh && touch sbin/init etc/passwd && tar czf {nas}/template/cache/t.tar.gz ."
        subprocess.check_call(template, shell=True, cwd=scratch + "/root")
        with open(f"{nas}/dump/{ARCHIVE}", "w") as file:
            file.write(BACKUP)
        # HA rules are checked against the nodes that the manager knows.
        with open(TREE + "/ha/manager_status", "w") as file:
            json.dump(dict(master_node=NODES[0], node_status=dict.fromkeys(NODES, "online"), service_status={}), file)
        for step in first_steps(self.states.storages):
            self.perform(step)

    def perform(self, step: Step) -> None:
        with self.api.session():
            step.do(self.api)
        for _, secret in secrets():
            self.makers.setdefault(secret, step.text)

    def facts(self, state: State) -> Facts:
        if state not in self.dumps:
            self.states.restore(state)
            self.dumps[state] = Dump(self.api, self.states.storages, self.makers).facts
        return self.dumps[state]

    def reset(self) -> None:
        self.dumps.clear()
        self.states.forget_all_but(self.start)
        self.states.restore(self.start)

    def make_history(self, administrator: Administrator) -> list[Done]:
        """Fails if a rejected step has left something behind, which no replay could repeat."""
        history: list[Done] = []
        state = self.start
        for _ in range(STEP_COUNT * 5):
            try:
                with self.api.session():
                    kind, step = administrator.choose()
                self.perform(step)
            except Rejected as why:
                if self.states.present() != state:
                    raise Rejected(f"a step failed halfway: {why}") from why
                continue
            after = self.states.save()
            if after != state:
                history.append(Done(kind, step, state, after, now_millis()))
                state = after
            if len(history) == STEP_COUNT:
                break
        return history

    def replay(self, history: list[Done], without: frozenset[int]) -> tuple[State, dict[int, str]]:
        """The state after the history without some steps, and why Proxmox then rejects others."""
        first = min(without, default=len(history))
        state = history[first].before if without else history[-1].after
        rejected = {}
        rest = [index for index in range(first, len(history)) if index not in without]
        if not rest:
            return state, {}
        self.states.restore(state)
        absent: set[str] = set()  # objects whose creation was rejected; an earlier one has their name
        for index in rest:
            step = history[index].step
            try:
                require(not any(path in step.text or path == step.ends for path in absent), "it was not created")
                self.perform(step)
            except Rejected as why:
                rejected[index] = str(why)
                absent = (absent | {step.begins}) - {step.ends, ""}
        return self.states.save(), rejected
