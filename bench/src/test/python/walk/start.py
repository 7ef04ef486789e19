"""The state that each history begins with."""

import json
import os
import subprocess

from administrator import ARCHIVE, DIRECTORY, ISO
from api import FW, NODE, NODES, SDN, TREE
from editor import MISSPELT_NODE, SECTIONS
from scripts import LEAVERS, SCRIPT_USER
from steps import Step, post, put

# What the stand-in for vma takes for a backup.
BACKUP = """\
memory: 768
name: restored
scsi0: nas:100/vm-100-disk-0.qcow2,size=1G
#qmdump#map:scsi0:drive-scsi0:nas:qcow2:
"""


def write(path: str, text: str) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w") as file:
        file.write(text)


def write_files(scratch: str, storages: str) -> None:
    nas = storages + "/nas"
    for directory in (
        f"{nas}/template/cache",
        *(f"{TREE}/nodes/{MISSPELT_NODE}/{it}" for it in ("qemu-server", "lxc")),
        *(f"{TREE}/{it}" for it in ("mapping", "virtual-guest")),
        *(f"{scratch}/root/{it}" for it in ("etc", "bin", "sbin")),
    ):
        os.makedirs(directory, exist_ok=True)
    template = f"cp /bin/dash bin/sh && touch sbin/init etc/passwd && tar czf {nas}/template/cache/t.tar.gz ."
    subprocess.check_call(template, shell=True, cwd=scratch + "/root")
    write(f"{nas}/dump/{ARCHIVE}", BACKUP)
    write(f"{nas}/template/iso/{ISO}", "an image")
    # HA rules are checked against the nodes that the manager knows.
    manager = dict(master_node=NODES[0], node_status=dict.fromkeys(NODES, "online"), service_status={})
    write(TREE + "/ha/manager_status", json.dumps(manager))
    for path, section in SECTIONS.items():
        # Proxmox edits no HA rule while there is a group.
        if path != "ha/groups.cfg":
            write(f"{TREE}/{path}", section.format(name="first", number=1) + "\n")


def first_steps(storages: str) -> list[Step]:
    return [*guests_and_storages(storages), *access(), *cluster_objects()]


def guests_and_storages(storages: str) -> list[Step]:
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
        put(NODE + "/qemu/102/config", ide0=f"nas:iso/{ISO},media=cdrom"),
        post(NODE + "/qemu/101/snapshot", snapname="base"),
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
    ]


def access() -> list[Step]:
    return [
        post("/access/users", userid=SCRIPT_USER),
        put("/access/acl", path="/", users=SCRIPT_USER, roles="Administrator"),
        post("/access/groups", groupid="g1"),
        *(post("/access/users", userid=user, password=f"Secret-{user}", groups="g1") for user in LEAVERS),
        post("/access/users/u1@pve/token/t1"),
        post("/access/roles", roleid="R1", privs="VM.Audit"),
        put("/access/acl", path="/vms/100", users="u1@pve", roles="R1"),
        put("/access/acl", path="/vms/100", tokens="u1@pve!t1", roles="PVEAuditor"),
        put("/access/acl", path="/pool/p1", groups="g1", roles="PVEVMUser"),
    ]


def cluster_objects() -> list[Step]:
    return [
        post("/cluster/backup", id="j1", schedule="02:00", storage="nas", vmid="100,101"),
        post("/cluster/ha/resources", sid="vm:101", state="ignored"),
        post("/cluster/ha/resources", sid="vm:102", state="ignored"),
        put("/cluster/options", keyboard="en-us"),
        post(FW + "/aliases", name="a1", cidr="192.0.2.1"),
        post(FW + "/ipset", name="set1"),
        post(FW + "/ipset/set1", cidr="198.51.100.9"),
        post(FW + "/groups", group="sg1"),
        post(FW + "/rules", type="in", action="DROP", source="+dc/set1", comment="rule1", enable=1),
        post(FW + "/rules", type="in", action="ACCEPT", source="dc/a1", comment="rule2", enable=1),
        post(SDN + "/zones", zone="z1", type="simple", ipam="pve"),
        post(SDN + "/vnets", vnet="v1", zone="z1"),
    ]
