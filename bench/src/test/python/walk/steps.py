"""Steps are intentions, such as "add this tag", so that they mean the same in a history without another step."""

import re
from collections.abc import Callable
from typing import NamedTuple

from api import Api, Json, require
from facts import by_data


class Step(NamedTuple):
    text: str
    do: Callable[[Api], object]
    copy: str = ""  # the path of what it copies, such as a snapshot, and what therefore keeps earlier values
    begins: str = ""  # the path of the object that it creates
    ends: str = ""  # the path of the object that it removes
    overwrites: str = ""  # the path of the guest whose data it replaces
    restores: str = ""  # the path of the guest that it makes from a backup
    uses: str = ""  # the path of the object that it creates or edits, if others can then use that
    damages: bool = False  # whether it loses much of a file


def send(api: Api, method: str, path: str, values: dict[str, Json]) -> None:
    """Proxmox would fail halfway to edit a container that lacks a required setting."""
    if re.search(r"/lxc/\d+/config", path):
        require({"arch", "ostype", "rootfs"} <= api.get(path).keys(), "the container is damaged")
    api.call(method, path, values)


def call(method: str, path: str, /, **values: Json) -> Step:
    text = " ".join([method, path, *(f"{name}={value}" for name, value in values.items())])
    return Step(text, lambda api: send(api, method, path, values))


def post(path: str, /, **values: Json) -> Step:
    return call("POST", path, **values)


def put(path: str, /, **values: Json) -> Step:
    return call("PUT", path, **values)


def delete(path: str, /, **values: Json) -> Step:
    return call("DELETE", path, **values)


def needing(path: str, step: Step) -> Step:
    """Proxmox edits the firewall of a guest that does not exist; this step does not."""
    return step._replace(do=lambda api: (api.get(path), step.do(api)))


def edit(path: str, setting: str, text: str, change: Callable[[Json], str], **more: Json) -> Step:
    """Reads a setting, and writes what `change` makes of it. An empty value deletes it."""

    def do(api: Api) -> None:
        value = change(api.get(path).get(setting))
        send(api, "PUT", path, {**more, **({setting: value} if value or setting == "groups" else {"delete": setting})})

    return Step(f"PUT {path} {setting}: {text}", do)


def add(path: str, setting: str, value: str) -> Step:
    def change(old: Json) -> str:
        require(not old, "it is in use")
        return value

    return edit(path, setting, "new " + value, change)


def drop(path: str, setting: str) -> Step:
    def change(old: Json) -> str:
        require(old, "it is not there")
        return ""

    return edit(path, setting, "delete", change)


def option(path: str, setting: str, name: str, value: Json) -> Step:
    """Sets one option of a value, or deletes it for None."""

    def change(old: Json) -> str:
        require(old, "it is not there")
        others = [it for it in old.split(",") if not it.startswith(name + "=")]
        return ",".join(others + [f"{name}={value}"] * (value is not None))

    return edit(path, setting, f"{name}={value}", change)


def items(value: Json) -> set[str]:
    return set(value if isinstance(value, (list, dict)) else re.split("[,; ]+", str(value or ""))) - {""}


def toggle(api: Api, path: str, setting: str, item: str, **more: Json) -> Step:
    """Adds an item that a list lacks now, or removes one that it has."""
    if item in items(api.get(path).get(setting)):
        return edit(path, setting, "remove " + item, lambda old: ",".join(sorted(items(old) - {item})), **more)
    return edit(path, setting, "add " + item, lambda old: ",".join(sorted(items(old) | {item})), **more)


def on_rule(method: str, rules: str, comment: str, above: str = "", **values: Json) -> Step:
    """A request for the firewall rule with a comment, wherever that stands."""

    def position(api: Api, wanted: str) -> int:
        found = [rule["pos"] for rule in api.get(rules) if rule.get("comment") == wanted]
        require(found, "no rule " + wanted)
        return found[0]

    def do(api: Api) -> None:
        place = {"moveto": position(api, above)} if above else {}
        api.call(method, f"{rules}/{position(api, comment)}", {**values, **place})

    return Step(f"{method} {rules} rule {comment} {'above ' + above if above else values}", do)


def unused_disks(api: Api, guest: str, storages: str) -> dict[str, tuple[str, str]]:
    """The setting and the volume of each unused disk, by its data."""
    settings = api.get(guest + "/config")
    return {by_data(value, storages): (name, value) for name, value in settings.items() if name.startswith("unused")}


def on_unused(guest: str, data: str, slot: str, storages: str) -> Step:
    """Attaches an unused disk, or destroys it if no slot is given."""

    def do(api: Api) -> None:
        disks = unused_disks(api, guest, storages)
        require(data in disks, "no such unused disk")
        name, volume = disks[data]
        (add(guest + "/config", slot, volume) if slot else drop(guest + "/config", name)).do(api)

    return Step(f"{guest} unused disk {data}: {'attach as ' + slot if slot else 'destroy'}", do)
