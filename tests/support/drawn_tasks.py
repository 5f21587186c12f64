"""Random tasks that manage the files of one directory, and random edits of those tasks."""

import base64
import tarfile

KINDS = ("copy", "mode", "directory", "link", "line", "setting", "block", "replace", "key", "archive", "absent", "big")
THEIRS = {
    "old0": "zero\n", "old1": "one", "old2": "", "gone0": "x", "gone1": "y", "gone2": "z" * 1_100_000,
    "conf": "# top\na0=old\nword0 word1\nother\nword2\na1=old\n# end", "tool0": "a", "tool1": "b", "tool2": "c",
}  # fmt: skip


def task(kind, place, items, value, top="{{ playbook_dir }}/host/"):
    """Return a task that loops over `items`. `place` chooses between the host's own files and new ones."""
    file = top + ("old{{ item }}", "new{{ item }}")[place]
    text = {"path": top + ("conf", "made/for/lines")[place], "create": True}
    key = base64.b64encode(b"\0\0\0\x0bssh-ed25519\0\0\0 " + bytes(32)).decode()[:-1]
    arguments = {
        "copy": {"copy": {"dest": file, "content": f"text {value}\n", "mode": f"06{value}0"}},
        "mode": {"file": {"path": top + "tool{{ item }}", "mode": f"07{value}5"}},
        "directory": {"file": {"path": top + "made/in{{ item }}/deep", "state": "directory", "mode": f"07{value}0"}},
        "link": {"file": {"path": top + "link{{ item }}", "src": f"tool{value}", "state": "link", "follow": False}},
        "line": {"lineinfile": text | {"line": f"line {{{{ item }}}} {value}", "insertbefore": "other"}},
        "setting": {"lineinfile": text | {"regexp": "^a{{ item }}=", "line": f"a{{{{ item }}}}={value}"}},
        "block": {"blockinfile": text | {"marker": "# {mark} {{ item }}", "block": f"same\nblock {value}"}},
        "replace": {"replace": {"path": top + "conf", "regexp": "word{{ item }}", "replace": f"other{value}"}},
        "key": {
            "known_hosts": {
                "path": top + "known",
                "name": "h{{ item }}",
                "key": f"h{{{{ item }}}} ssh-ed25519 {key}{value}",
            }
        },
        "archive": {"unarchive": {"src": "tree{{ item }}.tar", "dest": top}},
        "release": {"unarchive": {"src": f"app{{{{ item }}}}.{value}.tar", "dest": top}},
        "rules": {
            "copy": {"dest": top + "rules{{ item }}", "content": f"{{{{ item }}}}: {value}\n"},
            "register": "rules",
        },
        "absent": {"file": {"path": top + ("gone{{ item }}", "empty{{ item }}")[place], "state": "absent"}},
        "big": {"copy": {"dest": top + "big{{ item }}", "content": f"{{{{ '{value}' * 600000 * item }}}}"}},
    }[kind]
    return arguments | {"loop": items, "notify": "Restart"}


def draw(rng):
    return {"place": rng.randrange(2), "items": rng.sample(range(3), rng.randint(1, 3)), "value": rng.randrange(3)}


def edited(rng, tasks):
    """Return `tasks`, of which some are deleted, renamed or changed, with new ones."""
    result = {}
    for name, options in tasks.items():
        edit = rng.choice(["keep", "delete", "delete", "rename", "empty", *options])
        changes = {"items": []} if edit == "empty" else {edit: draw(rng)[edit]} if edit in options else {}
        if edit != "delete":
            result[name + " again" * (edit == "rename")] = options | changes
    return result | {kind: draw(rng) for kind in rng.sample(KINDS, 2) if kind not in tasks}


def draw_renames(rng):
    """Return the edits that give all tasks new addresses, or their loop items new places."""
    return {name for name in ("play", "file", "parameter", "order") if rng.random() < 0.3}


def pack(root):
    """Write the archives. Each release of an application has a file of its own, and one that all of them have."""
    for number in range(3):
        with tarfile.open(root / f"tree{number}.tar", "w") as archive:
            archive.add(root / "tree", f"tree{number}")
        for value in range(3):
            with tarfile.open(root / f"app{number}.{value}.tar", "w") as archive:
                archive.add(root / f"release{value}", f"app{number}")


def state_of(directory):
    def describe(path):
        content = path.readlink() if path.is_symlink() else path.is_file() and hash(path.read_bytes())
        return path.lstat().st_mode, path.lstat().st_uid, content

    return {str(path.relative_to(directory)): describe(path) for path in directory.rglob("*")}
