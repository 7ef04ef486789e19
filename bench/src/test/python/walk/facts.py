"""All that Proxmox's API shows, as a flat dictionary. Keys that begin with "~" count only for the last change."""

import json
import os
import re
import struct

from api import FW, NODE, NODES, NOTIFY, SDN, Api, Json, Rejected, guests, id_of, node_of
from state import secrets, tree_files

Facts = dict[str, str]

APPLIED = "/applied"
ERROR, WARNING = "error: ", "warning: "
CPU_MODELS = "/cluster/qemu/custom-cpu-models"
# Files that no request shows.
SECRET_FILE = re.compile("priv/(storage|realm|metricserver|notif)")
RAW_FILE = re.compile(r"(multipath|site|sdn/fabrics|ha/groups)\.cfg|notes\.txt|.*\.old|nodes/(?!node\d/).*")
VOLUME = re.compile(r"(\w+):(\d+/(?:vm|base|subvol)-\d+-disk-\d+\.(\w+))")
RANDOM_MAC = re.compile(r"BC:24:11:(?!0[01]:00)..:..:..")  # that of a clone
VOLATILE = {"digest", "next-run", "vmgenid", "parent", "snaptime", "pos", "order", "lock", "allowed-tags"}
RANDOM = {"smbios1", "meta"}
SETS = {"tags", "content", "nodes", "users", "groups", "vmid", "exclude", "privs", "resources"}
LISTS = {
    "/access/groups": "groupid",
    "/storage": "storage",
    "/cluster/backup": "id",
    "/cluster/replication": "id",
    "/cluster/ha/resources": "sid",
    "/cluster/ha/rules": "rule",
    SDN + "/zones": "zone",
    NOTIFY + "/endpoints/gotify": "name",
    NOTIFY + "/matchers": "name",
    "/cluster/mapping/dir": "id",
    "/cluster/mapping/usb": "id",
    "/cluster/mapping/pci": "id",
    CPU_MODELS: "cputype",
    SDN + "/controllers": "controller",
    SDN + "/ipams": "ipam",
    SDN + "/dns": "dns",
}


def differing(one: Facts, other: Facts) -> set[str]:
    return {key for key in one.keys() | other.keys() if one.get(key) != other.get(key)}


def by_data(text: str, storages: str) -> str:
    """Names each volume by its size, which is unique: a history without one disk numbers the others differently."""

    def name(volume: re.Match[str]) -> str:
        path = f"{storages}/{volume[1]}/images/{volume[2]}"
        if not os.path.exists(path):
            return f"{volume[1]}:[gone]"
        if volume[3] != "qcow2":
            return f"{volume[1]}:[{'directory' if os.path.isdir(path) else os.path.getsize(path)}]"
        with open(path, "rb") as file:
            return f"{volume[1]}:[qcow2 of {struct.unpack('>24xQ', file.read(32))[0]}]"

    return VOLUME.sub(name, text)


class Dump:
    """Reads the facts of the present state. Errors and warnings are facts, too."""

    def __init__(self, api: Api, storages: str, makers: dict[str, str]) -> None:
        """Needs a new session. Secrets are random, so `makers` names each by the step that made it."""
        self.api, self.storages = api, storages
        self.facts: Facts = {}
        for guest in guests():
            self.add_guest(guest)
        self.add_cluster()
        self.add_access()
        self.add_names(*(WARNING + re.sub(r"line \d+", "line", " ".join(it.split())) for it in api.warnings))
        self.facts.update(("secret of " + owner, makers.get(secret, secret)) for owner, secret in secrets())
        self.add_hidden_files()

    def add_guest(self, guest: str) -> None:
        self.facts[guest + "/node"] = node_of(guest)
        if node_of(guest) not in NODES:
            return
        # The route "config" still shows a value 0 whose deletion is pending.
        deleted = {it["key"] for it in self.get(guest + "/pending") if it.get("delete")}
        settings = dict(self.get(guest + "/config"))
        self.add(guest + "/config", {name: settings[name] for name in settings.keys() - deleted})
        self.add(f"~{guest}/active", self.get(guest + "/config", current=1) or {})
        for name in (it["name"] for it in self.get(guest + "/snapshot") if it["name"] != "current"):
            self.add_one(f"{guest}/snapshot/{name}/config")
        self.add_firewall(guest + "/firewall")

    def add_cluster(self) -> None:
        self.add_firewall(FW)
        self.add_rules(NODE + "/firewall/rules")
        for group in self.add_each(FW + "/groups", "group"):
            self.add_rules(group)
        for path, key in LISTS.items():
            self.add_each(path, key)
        for vnet in self.add_each(SDN + "/vnets", "vnet"):
            self.add_each(vnet + "/subnets", "subnet")
        for part in ("/zones", "/vnets"):
            self.add(APPLIED + part, self.get(SDN + part, running=1))
        for path in self.add_each("/cluster/metrics/server", "id"):
            self.add_one(path)
        for path in ("/cluster/options", NODE + "/config", NODE + "/firewall/options"):
            self.add_one(path)

    def add_access(self) -> None:
        for path in self.add_each("/access/domains", "realm"):
            self.add_one(path)
        self.add_each("/access/users", "userid", full=1)
        self.facts.pop("/access/users/root@pam/expire", None)  # any save of an empty file adds it
        self.add("/access/acl", self.get("/access/acl"))
        for role in (it for it in self.get("/access/roles") if not it.get("special")):
            self.add("/access/roles/" + role["roleid"], role)
        for pool in self.add_each("/pools", "poolid"):
            for entry in self.get("/pools", poolid=pool.removeprefix("/pools/")):
                self.add(pool + "/members", [member["id"] for member in entry.get("members", [])])

    def add_hidden_files(self) -> None:
        """Adds what no request shows."""
        ids = {id_of(guest) for guest in guests()}
        for path, data in tree_files():
            firewall = re.fullmatch(r"firewall/(\d+)\.fw", path)
            is_orphan = firewall and firewall[1] not in ids
            if data.strip() and (is_orphan or SECRET_FILE.match(path)):
                self.facts["file " + path] = " ".join(data.decode().split())
            elif RAW_FILE.fullmatch(path):
                self.add_lines(path, data.decode())
            elif path == "sdn/pve-ipam-state.json":
                self.add_names(*("ipam " + it for it in re.findall(r'"(10\.[\d./]+)"', data.decode())))

    def add_lines(self, path: str, text: str) -> None:
        """An indented line is a setting of the section above it."""
        section = ""
        for line in filter(str.strip, text.splitlines()):
            if line.startswith("\t"):
                name, _, value = line.strip().partition(" ")
                self.facts[f"file {path}/{section}/{name}"] = value
            else:
                section = line
                self.add_names(f"file {path}/{section}")

    def add_firewall(self, path: str) -> None:
        self.add_rules(path + "/rules")
        self.add_one(path + "/options")
        self.add_each(path + "/aliases", "name")
        for ip_set in self.add_each(path + "/ipset", "name"):
            self.add_each(ip_set, "cidr")

    def add_rules(self, path: str) -> None:
        rules = []
        for rule in self.get(path):
            errors = rule.pop("errors", {})
            self.add_names(*(f"{ERROR}{path}: {rule.get('comment')}: {text.strip()}" for text in errors.values()))
            rules.append({key: str(value) for key, value in rule.items() if key not in VOLATILE})
        self.add(path + "/in order", " | ".join(json.dumps(rule, sort_keys=True) for rule in rules))

    def add_one(self, path: str) -> None:
        self.add(path, self.get(path) or {})

    def add_each(self, path: str, key: str, **values: Json) -> list[str]:
        entries = {f"{path}/{entry[key]}": entry for entry in self.get(path, **values)}
        for own, entry in entries.items():
            self.add(own, entry)
        return list(entries)

    def get(self, path: str, **values: Json) -> Json:
        try:
            return self.api.get(path, **values)
        except Rejected as error:
            self.add_names(f"{ERROR}{path}: {error}")
            return []

    def add_names(self, *keys: str) -> None:
        self.facts.update(dict.fromkeys(keys, "exists"))

    def add(self, key: str, value: Json) -> None:
        if isinstance(value, dict):
            self.add_names(key)
            for name in value.keys() - VOLATILE:
                self.add(f"{'~' * (name in RANDOM)}{key}/{name}", value[name])
        elif isinstance(value, list):
            for entry in value:
                stable = {k: v for k, v in entry.items() if k not in VOLATILE} if isinstance(entry, dict) else entry
                self.add_names(f"{key}/{json.dumps(stable, sort_keys=True)}")
        elif value not in (None, ""):
            self.add_text(key, RANDOM_MAC.sub("[random]", by_data(str(value), self.storages)).strip())

    def add_text(self, key: str, text: str) -> None:
        owner, _, name = key.rpartition("/")
        if re.fullmatch(r"unused\d+", name):
            self.add_names(f"{owner}/unused/{text}")
        elif name in SETS:
            self.add_names(*(f"{key}/{item}" for item in re.split("[,; ]+", text)))
        elif re.fullmatch(r"[a-z]+\d+|rootfs|agent|cpu|startup|features", name):
            for option in text.split(","):
                self.facts[f"{key}/{option.split('=')[0] if '=' in option else ''}"] = option
        else:
            self.facts[key] = text
