"""Chooses random steps as an administrator would. Names come from small sets, so that they are used again."""

import os
import random
from collections.abc import Callable, Iterable, Mapping

from api import FW, NODE, NODES, NOTIFY, SDN, Api, Json, guests, id_of, node_of, require
from facts import APPLIED, CPU_MODELS
from service import URL
from state import MARKS
from steps import Step, add, delete, drop, needing, on_rule, on_unused, option, post, put, toggle, unused_disks

Action = tuple[str, Step]  # with its verb
Choices = str | Iterable[Json]  # a string holds words

# The methods that choose an action, with their estimated share of an ordinary day.
KINDS = dict(
    vm_setting=18,
    container_setting=5,
    tag=4,
    nic=5,
    vm_disk=8,
    snapshot=10,
    guest_life=7,
    migration=4,
    power=4,
    pool=3,
    user=3,
    token=1,
    group=1,
    role=1,
    realm=0.5,
    permission=4,
    storage=2,
    backup_job=3,
    replication_job=1,
    ha_resource=2,
    ha_rule=1,
    firewall_rule=6,
    firewall_alias=1,
    firewall_set=2,
    firewall_group=0.5,
    firewall_option=1,
    zone=0.5,
    vnet=1,
    subnet=0.5,
    sdn=0.5,
    notification=1,
    metric_server=0.5,
    mapping=1,
    cpu_model=0.5,
    sdn_service=1,
    datacenter_option=2,
)
# Kinds whose objects refer to each other.
CROWDS = (
    "vm_setting nic vm_disk snapshot power tag",
    "user token group role realm permission",
    "guest_life pool permission backup_job replication_job",
    "firewall_rule firewall_rule firewall_alias firewall_set firewall_group",
    "storage vm_disk backup_job pool guest_life",
    "ha_resource ha_rule ha_rule guest_life",
    "zone vnet subnet nic sdn",
    "notification metric_server mapping datacenter_option vm_setting",
    "migration snapshot vm_disk guest_life power vm_setting",
    "mapping mapping cpu_model sdn_service sdn_service",
    "storage zone firewall_alias firewall_set token role",
)
LDAP = dict(
    type="ldap", server1="ldap.example.org", base_dn="dc=example", user_attr="uid", bind_dn="cn=reader,dc=example"
)
DIRECTORY = dict(type="dir", shared=1, content="images,rootdir,backup,vztmpl,iso", preallocation="off")
ARCHIVE = "vzdump-qemu-100-2026_01_01-00_00_00.vma"
ISO = "old.iso"


class Administrator:
    """Even seeds mix all kinds like an ordinary day; odd seeds crowd a few related objects."""

    def __init__(self, api: Api, storages: str, seed: int) -> None:
        self.api, self.storages = api, storages
        self.random = random.Random(seed)
        self.crowd = CROWDS[seed // 2 % len(CROWDS)] if seed % 2 else ""
        self.count = 10
        self.successor: tuple[str, Step] | None = None  # the kind and the creation of an object with a used name
        self.kind = ""

    def choose(self) -> tuple[str, Step]:
        """The next step, with its kind and verb."""
        if self.random.random() < 0.12:
            return self.of_kind("mistake")
        return self.of_kind(
            self.pick(self.crowd) if self.crowd else self.random.choices(list(KINDS), list(KINDS.values()))[0]
        )

    def of_kind(self, kind: str) -> tuple[str, Step]:
        self.kind, self.successor = kind, None
        verb, step = getattr(self, self.kind)()
        return f"{self.kind} {verb}", step

    def pick(self, choices: Choices) -> Json:
        values = choices.split() if isinstance(choices, str) else list(choices)
        require(values, "nothing to choose from")
        return self.random.choice(values)

    def fresh(self) -> int:
        self.count += 1
        return self.count

    def secret(self) -> str:
        return f"Secret-{self.fresh()}"

    def guest(self, *types: str) -> str:
        return self.pick(guests(*types)[:2] if self.crowd else guests(*types))

    def name(self, path: str, key: str) -> str:
        return self.pick(self.api.names(path, key))

    def mac(self) -> str:
        return "BC:24:11:00:%02X:%02X" % divmod(self.fresh(), 256)

    def disk(self) -> str:
        return f"{self.pick('nas nas fast s1')}:{self.fresh()},format=qcow2"

    def life(
        self,
        path: str,
        key: str,
        names: Choices,
        create: Callable[[str], Step],
        change: Callable[[str], Step],
        **removal: Json,
    ) -> Action:
        """Creates one of these objects if it is missing; otherwise changes or removes it."""
        name = self.pick(names)
        own = f"{path}/{name}"
        if name not in self.api.names(path, key):
            return "create", create(name)._replace(begins=own, uses=own)
        if self.random.random() < 0.6:
            return "change", change(own)._replace(uses=own)
        return self.removal(own, delete(own, **removal), create(name))

    def removal(self, path: str, step: Step, creation: Step) -> Action:
        """Often another object gets the name at once."""
        if self.random.random() < (0.8 if creation.restores else 0.3):
            self.successor = f"{self.kind} reuse", creation._replace(begins=path)
        return "delete", step._replace(ends=path)

    def setting(self, path: str, choices: Mapping[str, Choices], **more: Json) -> Step:
        name = self.pick(choices.keys())
        present, value = self.api.get(path).get(name), self.pick(choices[name])
        if present is not None and self.random.random() < 0.25:
            return put(path, delete=name, **more)
        require(str(present).strip() != value, "a repeated value leaves no trace")
        return put(path, **{name: value}, **more)

    def mistake(self) -> Action:
        """Removes or edits an object that the first state uses."""
        removed = self.pick(
            [FW + "/ipset/set1", FW + "/aliases/a1", "/access/users/u1@pve/token/t1", "/access/roles/R1"]
        )
        if self.random.random() < 0.5:
            return "delete", delete(removed, **({"force": 1} if "ipset" in removed else {}))._replace(ends=removed)
        path, values = self.pick(
            [("/storage/" + name, {"prune-backups": f"keep-last={self.fresh()}"}) for name in ("nas", "fast")]
            + [(SDN + "/zones/z1", dict(mtu=1000 + self.fresh())), (FW + "/aliases/a1", dict(cidr="192.0.2.99"))]
        )
        return "change", put(path, **values)._replace(uses=path)

    def vm_setting(self) -> Action:
        return "change", self.setting(
            self.guest("qemu") + "/config",
            dict(
                memory="512 1024 4096",
                balloon="0 512 2048",
                cores="1 2 4",
                sockets="1 2",
                vcpus="1 2",
                cpu="host kvm64",
                onboot="0 1",
                name="web db app",
                agent="1 1,fstrim_cloned_disks=1",
                startup="order=1 order=2,up=30",
                protection="0 1",
                ostype="l26 win11",
                description=["one", "two\nlines"],
                ide2=["none,media=cdrom"],
                boot="order=scsi0 order=net0;scsi0 order=ide2;scsi0",
                ciuser="admin debian",
                ipconfig0="ip=dhcp ip=10.1.0.5/24,gw=10.1.0.1",
                usb0="mapping=m1 spice",
            ),
        )

    def container_setting(self) -> Action:
        return "change", self.setting(
            self.guest("lxc") + "/config",
            dict(
                memory="256 1024",
                swap="0 512",
                cores="1 2",
                hostname="dns proxy",
                onboot="0 1",
                features="nesting=1",
                nameserver="192.0.2.53",
            ),
        )

    def tag(self) -> Action:
        return "change", toggle(self.api, self.guest() + "/config", "tags", self.pick("prod web old"))

    def nic(self) -> Action:
        guest, n = self.guest(), self.pick("0 1")
        path, bridge = guest + "/config", self.pick(["vmbr0", "vmbr1"] + self.api.names(SDN + "/vnets", "vnet"))
        if "net" + n not in self.api.get(path):
            card = "virtio=" if "/qemu/" in guest else f"name=eth{n},hwaddr="
            return "create", add(path, "net" + n, f"{card}{self.mac()},bridge={bridge}")
        changes = [("tag", 10), ("tag", 20), ("tag", None), ("firewall", 1), ("rate", 5), ("bridge", bridge)]
        return self.pick(
            [("change", option(path, "net" + n, *self.pick(changes)))] * 3 + [("delete", drop(path, "net" + n))]
        )

    def vm_disk(self) -> Action:
        guest, slot = self.guest("qemu"), self.pick("scsi0 scsi1")
        path, spare = guest + "/config", sorted(unused_disks(self.api, guest, self.storages))
        if slot not in self.api.get(path):
            return (
                ("attach", on_unused(guest, self.pick(spare), slot, self.storages))
                if spare
                else ("create", add(path, slot, self.disk()))
            )
        return self.pick(
            [("change", option(path, slot, *self.pick([("discard", "on"), ("backup", 0), ("cache", "writeback")])))] * 3
            + [
                ("detach", drop(path, slot)),
                ("detach", drop(path, slot)),
                ("resize", put(guest + "/resize", disk=slot, size="+1M")),
                ("move", post(guest + "/move_disk", disk=slot, storage=self.pick("nas fast"), delete=self.pick("0 1"))),
                (
                    "reassign",
                    post(
                        guest + "/move_disk",
                        disk=slot,
                        **{"target-vmid": id_of(self.guest("qemu")), "target-disk": "scsi1"},
                    ),
                ),
            ]
            + [("destroy", on_unused(guest, data, "", self.storages)) for data in spare[:1]]
        )

    def snapshot(self) -> Action:
        guest, name = self.guest("qemu"), self.pick("snap1 snap2")
        path = guest + "/snapshot"
        if name not in self.api.names(path, "name"):
            return "create", post(path, snapname=name)._replace(copy=path)
        return self.pick([("delete", delete(path + "/" + name)), ("rollback", post(f"{path}/{name}/rollback"))])

    def guest_life(self) -> Action:
        vmid = self.pick("100 101 103")
        guest = f"{NODE}/qemu/{vmid}"
        restore = post(NODE + "/qemu", vmid=vmid, archive="nas:backup/" + ARCHIVE, force=1)
        creations = [("clone", post(self.guest("qemu") + "/clone", newid=vmid, full=1)._replace(copy=guest))] + [
            ("restore", restore._replace(restores=guest)),
            ("create", self.new_guest(vmid)),
        ] * 2
        verb, creation = self.pick(creations)
        if guest not in guests():
            return verb, creation._replace(begins=guest)
        if self.random.random() < 0.2:
            return "overwrite", needing(guest + "/config", restore)._replace(overwrites=guest)
        return self.removal(guest, delete(guest, purge=self.pick("0 1 1")), creation)

    def new_guest(self, vmid: str) -> Step:
        card = f"virtio={self.mac()},bridge=vmbr0"
        return post(NODE + "/qemu", vmid=vmid, name="new", memory=512, scsi0=self.disk(), net0=card)

    def migration(self) -> Action:
        guest = self.guest("qemu")
        target = self.pick(node for node in NODES if node != node_of(guest))
        return "migrate", post(guest + "/migrate", target=target, online=1)

    def power(self) -> Action:
        guest = self.guest("qemu")
        verb = "stop" if os.path.exists(f"{MARKS}/{id_of(guest)}.runs") else "start"
        return verb, post(guest + "/status/" + verb)

    def pool(self) -> Action:
        name = self.pick("p1 p2 p1/sub")
        creation = post("/pools", poolid=name)._replace(begins="/pools/" + name)
        if name not in self.api.names("/pools", "poolid"):
            return "create", creation._replace(uses=creation.begins)
        if self.random.random() < 0.25:
            return self.removal(creation.begins, delete("/pools", poolid=name), creation)
        member = self.pick([{"vms": id_of(self.guest())}] * 3 + [{"storage": self.name("/storage", "storage")}])
        return self.pick(
            [
                ("change", put("/pools", poolid=name, **member, **{"allow-move": 1})),
                ("change", put("/pools", poolid=name, delete=1, **member)),
                ("change", put("/pools", poolid=name, comment=self.fresh())),
            ]
        )

    def user(self) -> Action:
        secret = self.secret()
        return self.life(
            "/access/users",
            "userid",
            "u1@pve u2@pve u3@r1",
            lambda it: post("/access/users", userid=it, **({"password": secret} if it.endswith("@pve") else {})),
            lambda it: self.pick(
                [
                    toggle(self.api, it, "groups", self.pick("g1 g2")),
                    put(it, enable=self.pick("0 1")),
                    put(it, comment=self.fresh()),
                    put("/access/password", userid=id_of(it), password=secret),
                ]
            ),
        )

    def token(self) -> Action:
        path = f"/access/users/{self.pick('u1@pve u2@pve')}/token"
        return self.life(
            path, "tokenid", "t1 t2", lambda it: post(path + "/" + it), lambda it: put(it, privsep=self.pick("0 1"))
        )

    def group(self) -> Action:
        return self.life(
            "/access/groups",
            "groupid",
            "g1 g2",
            lambda it: post("/access/groups", groupid=it),
            lambda it: put(it, comment=self.fresh()),
        )

    def role(self) -> Action:
        return self.life(
            "/access/roles",
            "roleid",
            "R1 R2",
            lambda it: post("/access/roles", roleid=it, privs="VM.Audit"),
            lambda it: put(it, privs=self.pick("VM.Console Sys.Audit VM.Backup"), append=1),
        )

    def realm(self) -> Action:
        return self.life(
            "/access/domains",
            "realm",
            "r1 r2",
            lambda it: post("/access/domains", realm=it, password=self.secret(), **LDAP),
            lambda it: self.pick([put(it, default=1), put(it, comment=self.fresh())]),
        )

    def permission(self) -> Action:
        granted = sorted(
            (it["path"], it["type"], it["ugid"], it["roleid"])
            for it in self.api.get("/access/acl")
            if it["path"] != "/"
        )
        if granted and self.random.random() < 0.4:
            path, kind, owner, role = self.pick(granted)
            return "delete", put("/access/acl", path=path, roles=role, delete=1, **{kind + "s": owner})
        owner = self.pick(
            [{"users": "u1@pve"}, {"users": "u2@pve"}, {"groups": "g1"}, {"groups": "g2"}, {"tokens": "u1@pve!t1"}]
        )
        path = self.pick(
            [
                "/vms/" + id_of(self.guest()),
                "/pool/" + self.name("/pools", "poolid"),
                "/storage/" + self.name("/storage", "storage"),
            ]
        )
        return "create", put("/access/acl", path=path, roles=self.pick("PVEAuditor PVEVMAdmin R1 R2"), **owner)

    def storage(self) -> Action:
        return self.life(
            "/storage",
            "storage",
            "s1 s2",
            lambda it: post("/storage", storage=it, path=self.storages + "/" + it, **DIRECTORY),
            lambda it: self.pick(
                [
                    toggle(self.api, it, "content", self.pick("images backup iso")),
                    self.setting(
                        it,
                        {
                            "disable": "1",
                            "nodes": "node1 node1,node2 node2",
                            "prune-backups": "keep-last=3 keep-daily=7",
                        },
                    ),
                ]
            ),
        )

    def backup_job(self) -> Action:
        guest, storage = id_of(self.guest()), self.pick("nas s1 s2")
        return self.life(
            "/cluster/backup",
            "id",
            "j1 j2",
            lambda it: post("/cluster/backup", id=it, schedule="02:00", storage=storage, vmid=guest),
            lambda it: self.pick(
                [toggle(self.api, it, "vmid", guest)] * 2
                + [
                    put(it, all=1),
                    put(it, pool=self.pick("p1 p2")),
                    put(it, storage=storage),
                    put(it, enabled=self.pick("0 1")),
                    put(it, schedule=self.pick("03:00 daily")),
                ]
            ),
        )

    def replication_job(self) -> Action:
        path = "/cluster/replication"
        verb, step = self.life(
            path,
            "id",
            [id_of(self.guest("qemu")) + "-0"],
            lambda it: post(path, id=it, type="local", target="node2"),
            lambda it: self.setting(it, dict(schedule="*/5 */30", rate="10 50", disable="1")),
        )
        # No service finishes a removal here.
        return verb, delete(step.ends, force=1)._replace(ends=step.ends) if step.ends else step

    def ha_resource(self) -> Action:
        path = "/cluster/ha/resources"
        return self.life(
            path,
            "sid",
            ["vm:" + id_of(self.guest("qemu"))],
            lambda it: post(path, sid=it, state="ignored"),
            lambda it: self.setting(it, dict(max_restart="2 3", comment="a b", failback="0 1")),
        )

    def ha_rule(self) -> Action:
        path, resource = "/cluster/ha/rules", self.name("/cluster/ha/resources", "sid")
        both = ",".join(self.api.names("/cluster/ha/resources", "sid")[:2])
        forms = [
            dict(type="node-affinity", resources=resource, nodes=self.pick("node1 node1:2,node2:1")),
            dict(type="resource-affinity", resources=both, affinity=self.pick("positive negative")),
        ]

        def change(rule: str) -> Step:
            kind = self.api.get(rule)["type"]
            return self.pick(
                [
                    toggle(self.api, rule, "resources", resource, type=kind),
                    self.setting(rule, dict(disable="1", comment="a b"), type=kind),
                ]
            )

        return self.life(path, "rule", "h1 h2", lambda it: post(path, rule=it, **self.pick(forms)), change)

    def on_firewall(self, action: Callable[[str], Action], *others: str) -> Action:
        guest = self.guest()
        path = self.pick([FW, FW, guest + "/firewall", guest + "/firewall", *others])
        verb, step = action(path)
        return verb, needing(guest + "/config", step) if path.startswith(guest) else step

    def firewall_rule(self) -> Action:
        def action(path: str) -> Action:
            rules = path if "/groups/" in path else path + "/rules"
            known = [it["comment"] for it in self.api.get(rules) if "comment" in it]
            if not known or self.random.random() < 0.45:
                source = self.pick([{}, {}, {"source": self.pick("dc/a1 dc/a2 guest/a1 +dc/set1 +guest/set1")}])
                plain = dict(
                    type="in", action=self.pick("ACCEPT DROP"), proto="tcp", dport=self.pick("22 80 443"), **source
                )
                form = self.pick([plain] * 5 + [dict(type="group", action=self.name(FW + "/groups", "group"))])
                return "create", post(rules, enable=1, comment=f"rule{self.fresh()}", **form)
            rule = self.pick(known)
            return self.pick(
                [
                    ("delete", on_rule("DELETE", rules, rule)),
                    ("move", on_rule("PUT", rules, rule, above=self.pick(known))),
                    ("change", on_rule("PUT", rules, rule, enable=self.pick("0 1"))),
                    ("change", on_rule("PUT", rules, rule, log="info")),
                ]
            )

        return self.on_firewall(action, NODE + "/firewall", FW + "/groups/sg1")

    def firewall_alias(self) -> Action:
        cidr = f"192.0.2.{self.fresh() % 250}"
        return self.on_firewall(
            lambda path: self.life(
                path + "/aliases",
                "name",
                "a1 a2",
                lambda it: post(path + "/aliases", name=it, cidr=cidr),
                lambda it: put(it, cidr=cidr),
            )
        )

    def firewall_set(self) -> Action:
        cidr = self.pick("198.51.100.1 198.51.100.2")
        return self.on_firewall(
            lambda path: self.life(
                path + "/ipset",
                "name",
                "set1 set1 set2",
                lambda it: post(path + "/ipset", name=it),
                lambda it: delete(it + "/" + cidr) if cidr in self.api.names(it, "cidr") else post(it, cidr=cidr),
                force=1,
            )
        )

    def firewall_group(self) -> Action:
        path, name = FW + "/groups", self.pick("sg1 sg2")
        return self.life(
            path,
            "group",
            "sg1 sg2",
            lambda it: post(path, group=it),
            lambda it: post(path, group=name, rename=id_of(it), comment=self.fresh()),
        )

    def firewall_option(self) -> Action:
        return self.on_firewall(
            lambda path: (
                "change",
                self.setting(path + "/options", dict(policy_in="ACCEPT DROP", policy_out="ACCEPT REJECT")),
            )
        )

    def zone(self) -> Action:
        form = self.pick([dict(type="simple", ipam="pve"), dict(type="vlan", bridge="vmbr0", ipam="pve")])
        return self.life(
            SDN + "/zones",
            "zone",
            "z1 z2",
            lambda it: post(SDN + "/zones", zone=it, **form),
            lambda it: put(it, mtu=self.pick("1400 9000")),
        )

    def vnet(self) -> Action:
        form = dict(zone=self.pick("z1 z2"), **self.pick([{}, {"tag": self.pick("10 20")}]))
        return self.life(
            SDN + "/vnets",
            "vnet",
            "v1 v2",
            lambda it: post(SDN + "/vnets", vnet=it, **form),
            lambda it: self.pick([put(it, **form), self.setting(it, dict(alias="Office Lab", vlanaware="1"))]),
        )

    def subnet(self) -> Action:
        path, net = f"{SDN}/vnets/{self.name(SDN + '/vnets', 'vnet')}/subnets", self.pick("10.7.0. 10.8.0.")
        known = [it for it in self.api.names(path, "subnet") if net in it]
        return self.life(
            path,
            "subnet",
            known or ["new"],
            lambda it: post(path, subnet=net + "0/24", type="subnet", gateway=net + "1"),
            lambda it: self.setting(it, dict(gateway=[net + "1", net + "254"], snat="0 1")),
        )

    def sdn(self) -> Action:
        return "apply", put(SDN)._replace(copy=APPLIED)

    def notification(self) -> Action:
        targets, matchers = NOTIFY + "/endpoints/gotify", NOTIFY + "/matchers"
        if self.random.random() < 0.5:
            return self.life(
                targets,
                "name",
                "n1 n2",
                lambda it: post(targets, name=it, server="https://example.org", token=self.secret()),
                lambda it: put(it, comment=self.fresh(), token=self.secret()),
            )
        return self.life(
            matchers,
            "name",
            "all1 all2",
            lambda it: post(matchers, name=it, target=[self.name(targets, "name")]),
            lambda it: put(it, comment=self.fresh()),
        )

    def metric_server(self) -> Action:
        path, off = "/cluster/metrics/server", dict(server="127.0.0.1", disable=1)  # disabled, so nothing is contacted
        return self.life(
            path,
            "id",
            "flux1 flux2",
            lambda it: post(path + "/" + it, type="influxdb", port=8086, token=self.secret(), **off),
            lambda it: put(it, port=self.pick("8087 8088"), **off),
        )

    def mapping(self) -> Action:
        path, places = self.pick(
            [
                ("/cluster/mapping/usb", "id=1234:0001 id=1234:0002"),
                ("/cluster/mapping/dir", "path=/srv path=/mnt"),
                ("/cluster/mapping/pci", "id=1234:0001,path=0000:01:00.0 id=1234:0002,path=0000:02:00.0"),
            ]
        )
        place = ["node=node1," + self.pick(places)]
        return self.life(path, "id", "m1 m1 m2", lambda it: post(path, id=it, map=place), lambda it: put(it, map=place))

    def cpu_model(self) -> Action:
        return self.life(
            CPU_MODELS,
            "cputype",
            "custom-c1",
            lambda it: post(CPU_MODELS, cputype=it, **{"reported-model": "kvm64"}),
            lambda it: self.setting(it, dict(flags="+aes +aes;-pcid", hidden="1")),
        )

    def sdn_service(self) -> Action:
        """What a zone can use."""
        path, key, form, edit = self.pick(
            [
                ("/controllers", "controller", dict(type="evpn", asn=65000, peers="192.0.2.7"), dict(asn=self.fresh())),
                ("/ipams", "ipam", dict(type="netbox", url=URL, token=self.secret()), dict(token=self.secret())),
                ("/dns", "dns", dict(type="powerdns", url=URL, key=self.secret()), dict(ttl=self.fresh())),
            ]
        )
        return self.life(
            SDN + path, key, [key + "1"], lambda it: post(SDN + path, **{key: it}, **form), lambda it: put(it, **edit)
        )

    def datacenter_option(self) -> Action:
        return "change", self.pick(
            [self.setting(NODE + "/config", {"description": "a b", "ballooning-target": "70 90"})]
            + [
                self.setting(
                    "/cluster/options",
                    dict(
                        keyboard="de fr",
                        console="html5 xtermjs",
                        migration="type=secure type=insecure",
                        max_workers="2 8",
                    ),
                )
            ]
            * 2
        )
