"""The order of the steps of prunes, undos and destroys, and what a failed step holds up."""

from __future__ import annotations

import pytest

from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.order import Edge, RemovalOrder


def step(order: int, text: str) -> Removal:
    """Return the step for `SIGN KIND NAME [WORD…]`. The sign is - to remove, ~ to restore, and + to bring back."""
    sign, kind, name, *words = text.split()
    options = dict(word.partition("=")[::2] for word in words)
    needs, along = ([ResourceId(*options[key].split(":"))] if key in options else [] for key in ("needs", "along"))
    claim = Claim(
        stack="s",
        host="h",
        address=options.get("task", name),
        order=order,
        module="acme.db.database" if kind == "database" else "file",
        along=tuple(along),
        implied=bool(along),
        route={"ansible_become_user": options["as"]} if "as" in options else {},
    )
    applied = {"content": "new", "target": options.get("to"), "state": "stopped" if "start" in options else "started"}
    former = {"content": options.get("content", "new"), "state": "stopped" if "stop" in options else "started"}
    return Removal(
        entry=LedgerEntry(key=Key(options.get("at", "h"), kind, name), attributes=applied, needs=tuple(needs)),
        claims=(claim,),
        disposition=Disposition.REMOVE if sign == "-" else Disposition.RESTORE,
        former=None if sign == "-" else former,
        returns=sign == "+",
    )


def reversed_run(applied: str) -> list[Removal]:
    return [step(order, text) for order, text in enumerate(applied.split(", "))][::-1]


def names(steps) -> str:
    return " ".join(each.key.identity for each in steps)


ORDERS = {
    "the edits of one file, whatever their stages": ("- cron /f#job:a, ~ part /f#edit:b", "/f#edit:b /f#job:a"),
    "without an edge, the run is reversed": ("- path /a, ~ path /c, + path /b", "/b /c /a"),
    "a file goes before its directory": ("- path /d/f, - path /d", "/d/f /d"),
    "a file comes back after its directory": ("+ path /d, + path /d/f", "/d /d/f"),
    "the stages of removals": (
        "- service s, - cron c, - path /f, - mount /tab#/m, - package p, - user u, - group g",
        "s c /f /tab#/m p u g",
    ),
    "accounts come back first": ("+ group g, + user u, ~ path /f", "g u /f"),
    "a service starts when its files are back": ("~ path /f, - package p, ~ service s start", "/f p s"),
    "a service is stopped once its package is back": ("+ package p, ~ service s stop", "p s"),
    "a package brings its dependency": ("+ package p, + package lib along=package:p", "p lib"),
    "a database goes before its server, and after its client": (
        "- path /conf, - service db, - database shop, - service app, - path /a",
        "app /a shop db /conf",
    ),
    "a server starts after its files, and before its database": (
        "- database shop, ~ path /conf, ~ service db start, - package p",
        "/conf db shop p",
    ),
    "a link is switched before its release goes": ("~ path /now to=b, - path /b, - path /b/page", "/now /b/page /b"),
    "a link into its own directory is no cycle": ("- path /d, - path /d/up to=., - package p", "/d/up /d p"),
    "a line is reverted after its overwritten file": ("- part /f#line, ~ path /f content=old", "/f /f#line"),
    "a line is reverted after its removed file": ("+ path /f, - part /f#line", "/f /f#line"),
    "a later line goes before its file": ("~ path /f content=old, - part /f#line", "/f#line /f"),
    "a mount goes between its files and its directory": (
        "- path /m, - mount /tab#/m, - path /m/f, - package p",
        "/m/f /tab#/m /m p",
    ),
    "the mode of a mounted directory is restored first": ("- mount /tab#/m, ~ path /m", "/m /tab#/m"),
    "a home goes before its user": ("- user u, - path /home/u along=user:u, - group g", "/home/u u g"),
    "a server is used before the machine changes": ("- database shop at=db1, - service s", "shop s"),
    "a cycle of needs loses no step": ("- path /a needs=path:/b, - path /b needs=path:/a", "/b /a"),
}


@pytest.mark.parametrize(("applied", "expected"), ORDERS.values(), ids=ORDERS)
def test_order(applied: str, expected: str) -> None:
    ordered = RemovalOrder(reversed_run(applied)).sorted()
    assert names(ordered) == expected
    assert RemovalOrder(ordered).sorted(weakest=Edge.ENDPOINT) == ordered


def test_depends_on_overrules_the_stages_but_not_the_needs() -> None:
    steps = reversed_run("- package p task=App, - path /d task=App, - path /d/f task=Base")
    assert names(RemovalOrder(steps, [("App", "Base")]).sorted()) == "p /d/f /d"


HELD_UP = {
    "its directory and owner": ("- user u, - path /d, - path /e, - path /d/f needs=user:u", "/d/f", "/d u"),
    "the user that it runs as": ("- user u, - user v, - path /f as=u", "/f", "u"),
    "a unit and all packages": (
        "- package p, - path /etc/systemd/system/s.service, - path /f, - service s.service",
        "s.service",
        "/etc/systemd/system/s.service p",
    ),
    "the servers of a database": ("- package p, - service db, - path /f, - database shop", "shop", "db p"),
    "the release of a link": ("- path /a, - path /b, - path /b/page, ~ path /now to=b", "/now", "/b/page /b"),
    "what came with it": ("- package q, - package lib along=package:p, - package p", "p", "lib"),
    "nothing that is restored": ("~ path /d, - path /d/f", "/d/f", ""),
    "nothing of a later stage": ("- user u, - package p, - path /f", "/f", ""),
}


@pytest.mark.parametrize(("applied", "failing", "expected"), HELD_UP.values(), ids=HELD_UP)
def test_a_failure_holds_up_only_what_depends_on_it(applied: str, failing: str, expected: str) -> None:
    ordered = RemovalOrder(reversed_run(applied)).sorted()
    graph = RemovalOrder(ordered)
    graph.hold_up(next(each for each in ordered if each.key.identity == failing))
    assert names(filter(graph.waits_for, ordered)) == expected
