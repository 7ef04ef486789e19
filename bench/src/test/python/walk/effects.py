"""What a configuration brings about: errors of the firewall, privileges, and snapshots that the disks lack or have."""

import contextlib
import functools
import json
import os
import re
import subprocess

from api import Api, Rejected, guests, id_of
from facts import ERROR, VOLUME, Facts

PRIVILEGES = "privileges of "


def effects(api: Api, storages: str, facts: Facts) -> Facts:
    return privileges(api, facts) | dict.fromkeys(snapshot_errors(api, storages), "exists")


def privileges(api: Api, facts: Facts) -> Facts:
    """Those of the users that steps choose, and of their tokens."""
    result = {}
    users = (id_of(key) for key in facts if re.fullmatch(r"/access/users/u\d@\w+", key))
    for user in users:
        with contextlib.suppress(Rejected):
            for owner in [user, *(f"{user}!{it}" for it in api.names(f"/access/users/{user}/token", "tokenid"))]:
                for path, granted in api.get("/access/permissions", userid=owner).items():
                    result[f"{PRIVILEGES}{owner} on {path}"] = " ".join(sorted(granted))
    return {key: value for key, value in result.items() if value}


@functools.cache
def snapshots_in(image: str, modified_nanos: int) -> frozenset[str]:
    info = json.loads(subprocess.check_output(["qemu-img", "info", "--output=json", image]))
    return frozenset(snapshot["name"] for snapshot in info.get("snapshots", []))


def snapshot_errors(api: Api, storages: str) -> list[str]:
    def images(path: str) -> list[frozenset[str]]:
        values = (value for name, value in api.get(path).items() if re.fullmatch(r"scsi\d", name))
        files = (f"{storages}/{it[1]}/images/{it[2]}" for it in map(VOLUME.match, values) if it and it[3] == "qcow2")
        return [snapshots_in(file, os.stat(file).st_mtime_ns) for file in files if os.path.exists(file)]

    errors = []
    for guest in guests("qemu"):
        with contextlib.suppress(Rejected):
            listed = set(api.names(guest + "/snapshot", "name")) - {"current"}
            for name in frozenset().union(*images(guest + "/config")) - listed:
                errors.append(f"{ERROR}{guest}: only its disk has the snapshot {name}")
            for name in listed:
                if any(name not in image for image in images(f"{guest}/snapshot/{name}/config")):
                    errors.append(f"{ERROR}{guest}: its disk lacks the snapshot {name}")
    return errors
