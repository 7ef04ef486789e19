"""Reads the ways out that a refusal names."""

import re
import shlex
from typing import NamedTuple

from api import NODES, guest_list

OFFER = re.compile(
    r"'(?P<proxmox>(?:qm|pct) (?:migrate|delsnapshot|disk|move-volume|set|shutdown) [^']*)'(?: on (?P<node>node\d))?"
    r"|'jpmxcfs undo (?P<undo>[^']*)'(?P<stopped>[^']* while the guest is stopped)?"
)
RUNNING = re.compile(r"(vm|ct) (\d+)(?: is running|: Proxmox refuses: .*; stop the guest)")
# No plan stands behind these, so no refusal may name them.
UNPLANNED = re.compile(r"--without-api|'jpmxcfs restore [^']*--at=entry:\d+'")


class Command(NamedTuple):
    """One of Proxmox's, for a shell on a node."""

    node: str
    line: str


class Undo(NamedTuple):
    arguments: list[str]
    needs_stop: bool


Offer = Command | Undo


def stops_for(refusal: str) -> list[Command]:
    """What an administrator runs if the reason is a running guest."""
    return [
        Command(guest_list()[vmid]["node"], f"{'qm' if kind == 'vm' else 'pct'} shutdown {vmid}")
        for kind, vmid in RUNNING.findall(refusal)
    ]


def offers_in(refusal: str) -> list[Offer]:
    """In the order of the message."""
    offers: list[Offer] = []
    for offer in OFFER.finditer(refusal):
        if offer["proxmox"]:
            offers.append(Command(offer["node"] or NODES[0], offer["proxmox"]))
        else:
            offers.append(Undo(shlex.split(offer["undo"]), bool(offer["stopped"])))
    return offers or [*stops_for(refusal)]
