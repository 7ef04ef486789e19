"""Chooses what somebody else does right after a step: a use of its object, or an unrelated save of its file."""

import os
import re

from administrator import ISO, Administrator
from api import FW, NODE, NOTIFY, SDN, Api, id_of, require
from facts import CPU_MODELS
from state import tree_files
from steps import Step, add, needing, post, put

RULE = dict(type="in", action="DROP", enable=1)


class Colleague:
    def __init__(self, administrator: Administrator) -> None:
        self.administrator = administrator
        self.pick, self.fresh = administrator.pick, administrator.fresh

    def use(self, path: str) -> Step:
        """Uses the object with this path."""
        collection, name = path.rsplit("/", 1)
        vm, number = self.administrator.guest("qemu") + "/config", self.fresh()
        firewall = collection.rpartition("/")[0]
        scoped = ("dc/" if firewall == FW else "guest/") + name
        zone = f"zone{number}"

        def rule(**values: str) -> Step:
            step = post(firewall + "/rules", **{**RULE, **values}, comment=f"rule{number}")
            return step if firewall == FW else needing(firewall.removesuffix("firewall") + "config", step)

        def grant(**values: str) -> Step:
            return put("/access/acl", **{"path": "/nodes/node1", "roles": "PVEAuditor", **values})

        uses = {
            "/storage": add(vm, f"scsi{self.pick('2 3')}", f"{name}:{number},format=qcow2"),
            "/pools": grant(path="/pool/" + name, users="u1@pve"),
            "/access/users": grant(users=name),
            "/access/users/.*/token": grant(tokens=f"{id_of(firewall or path)}!{name}"),
            "/access/groups": grant(groups=name),
            "/access/roles": grant(roles=name, users="u1@pve"),
            "/access/domains": creating("/access/users", "userid", f"u{number}@{name}"),
            ".*/aliases": rule(source=scoped),
            ".*/ipset": rule(source="+" + scoped),
            FW + "/groups": rule(type="group", action=name),
            SDN + "/zones": creating(SDN + "/vnets", "vnet", f"vnet{number}", zone=name),
            SDN + "/vnets": add(vm, "net2", f"virtio={self.administrator.mac()},bridge={name}"),
            SDN + "/ipams": creating(SDN + "/zones", "zone", zone, type="simple", ipam=name),
            SDN + "/dns": creating(SDN + "/zones", "zone", zone, type="simple", dns=name),
            SDN
            + "/controllers": creating(
                SDN + "/zones", "zone", zone, type="evpn", controller=name, **{"vrf-vxlan": str(number)}
            ),
            "/cluster/mapping/usb": add(vm, "usb1", "mapping=" + name),
            "/cluster/mapping/pci": add(vm, "hostpci0", "mapping=" + name),
            "/cluster/mapping/dir": add(vm, "virtiofs0", "dirid=" + name),
            CPU_MODELS: put(vm, cpu="custom-" + name.removeprefix("custom-")),
            "/cluster/ha/resources": creating(
                "/cluster/ha/rules", "rule", f"h{number}", type="node-affinity", resources=name, nodes="node1"
            ),
            NOTIFY + "/endpoints/gotify": creating(NOTIFY + "/matchers", "name", f"all{number}", target=[name]),
        }
        return self.pick(step for pattern, step in uses.items() if re.fullmatch(pattern, collection))

    def save(self, files: set[str]) -> Step:
        """Has Proxmox save one of these files, for something that no other step touches."""
        number = self.fresh()
        level = dict(log_level_in=self.pick("info debug notice warning err"))
        saves = []
        for path in sorted(files):
            guest = re.fullmatch(r"nodes/\w+/(qemu|lxc)\S*/(\d+)\.conf", path)
            firewall = re.fullmatch(r"firewall/(\d+)\.fw", path)
            if guest:
                setting = "migrate_speed" if guest[1] == "qemu" else "cpuunits"
                saves.append(put(f"{NODE}/{guest[1]}/{guest[2]}/config", **{setting: 100 + number}))
            elif firewall:
                vm = f"{NODE}/qemu/{firewall[1]}"
                saves.append(needing(vm + "/config", put(vm + "/firewall/options", **level)))
        others = {
            "user.cfg": creating("/access/users", "userid", f"new{number}@pve"),
            "firewall/cluster.fw": put(FW + "/options", log_ratelimit=f"enable=1,burst={number}"),
            "nodes/node1/host.fw": put(NODE + "/firewall/options", **level),
            "storage.cfg": put("/storage/local", bwlimit=f"default={number}"),
            "jobs.cfg": creating("/cluster/backup", "id", f"job{number}", schedule="sat", all="1"),
            "datacenter.cfg": put("/cluster/options", email_from=f"pve{number}@example.org"),
            "domains.cfg": put("/access/domains/pam", comment=number),
            "ha/resources.cfg": put("/cluster/ha/resources/vm:102", max_relocate=number % 10),
            "sdn/zones.cfg": creating(SDN + "/zones", "zone", f"zone{number}", type="simple"),
        }
        return self.pick(saves + [step for path, step in others.items() if path in files])

    def delete_iso(self) -> Step:
        file = f"{self.administrator.storages}/nas/template/iso/{ISO}"

        def do(api: Api) -> None:
            require(os.path.exists(file) and not any(ISO.encode() in it for _, it in tree_files()), "it is in use")
            os.remove(file)

        return Step("rm " + ISO, do)


def creating(path: str, key: str, name: str, /, **values: str | list[str]) -> Step:
    return post(path, **{key: name}, **values)._replace(begins=f"{path}/{name}")
