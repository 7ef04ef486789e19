"""Chooses what a script does: several requests of one user, without pauses."""

import contextlib

from administrator import ISO, Administrator
from api import Rejected, guests, id_of
from steps import Step, delete, drop, put

SCRIPT_USER = "ci@pve"
LEAVERS = ("u1@pve", "w1@pve", "w2@pve", "w3@pve")
# Those that need no stand-in of bridge.pl.
KINDS = "vm_setting tag nic pool user token group permission storage backup_job firewall_rule firewall_set guest_life"

Script = list[tuple[str, Step]]  # with the kinds and verbs


def choose_script(administrator: Administrator) -> Script:
    return administrator.pick([offboarding, replacement, rollout, rollout, medley, medley])(administrator)


def offboarding(administrator: Administrator) -> Script:
    users = ["/access/users/" + user for user in LEAVERS]
    return [("user delete", delete(user)._replace(ends=user)) for user in users]


def replacement(administrator: Administrator) -> Script:
    """Terraform replaces a guest for many edits."""
    guest = administrator.guest("qemu")
    return [
        ("vm_setting change", put(administrator.guest("qemu") + "/config", shares=administrator.fresh())),
        ("guest_life delete", delete(guest, purge=1)._replace(ends=guest)),
        ("guest_life reuse", administrator.new_guest(id_of(guest))._replace(begins=guest)),
    ]


def rollout(administrator: Administrator) -> Script:
    """Edits each VM, and ejects the ISO."""
    script = []
    for path in (guest + "/config" for guest in guests("qemu")):
        script.append(("vm_setting change", put(path, shares=administrator.fresh())))
        with contextlib.suppress(Rejected):
            if ISO in administrator.api.get(path).get("ide0", ""):
                script.append(("iso eject", drop(path, "ide0")))
    return script


def medley(administrator: Administrator) -> Script:
    script = []
    for _ in range(4):
        with contextlib.suppress(Rejected):
            script.append(administrator.of_kind(administrator.pick(KINDS)))
    return script
