"""Undo changes to parts of text files: lines, blocks, keys, cron jobs, kernel parameters, mounts."""

import glob
import os

from pyplay.remote.module_utils import files, json_text
from pyplay.remote.module_utils.resources import mount, part, repository, schedule, ssh, sysctl
from pyplay.remote.module_utils.undo import crontab, edits
from pyplay.remote.module_utils.undo.host_state import CHANGED, DONE, GONE, LeftError, Place, mount_points
from pyplay.remote.module_utils.undo.packing import decode, encode, unpack

SELECTS = {
    "authorized_key": ssh.select_key,
    "cron": schedule.Cron.select,
    "known_host": None,
    "mount": mount.Mount.select,
    "part": part.select_text,
    "sysctl": sysctl.Parameter.select,
    "yum_repository": repository.YumRepository.select,
}
"""How each kind is found in the lines of its file; None if only the kept edits find it."""
_SYSCTL_FILES = ("/etc/sysctl.conf", "/etc/sysctl.d/*.conf")


def take_back(world, item):
    """Return DONE or GONE. Raises LeftError, OSError and ModuleFailed."""
    name, selector = part.split(item["id"])
    if item["kind"] == "cron" and not name.startswith("/"):
        return _in_crontab(world, item, name)
    if item["id"].startswith("~"):
        if name.startswith("~"):  # the user is gone
            return GONE
        home = os.path.expanduser(item["id"].partition("/")[0])
        name = os.path.join(os.path.realpath(home), os.path.relpath(name, home))
    with Place(world, name) as place:
        if place.status is None:
            return GONE
        original = place.original()
        old = world.texts.get(name, original.data)
        new = encode(former_text(decode(old), item))
        live = _LIVE[item["kind"]](world, item, selector) if item["kind"] in _LIVE else False
        if new != old and world.check:
            world.texts[name] = new
        elif new != old:
            files.replace_content(name, new, original=original)
            world.edited = [name, files.digest_of(old), files.digest_of(new)]
    return DONE if live or new != old else GONE


def _in_crontab(world, item, user):
    old = world.texts[user] if user in world.texts else crontab.read(world.module, user) or b""
    new = encode(former_text(decode(old), item))
    if new != old and world.check:
        world.texts[user] = new
    elif new != old:
        crontab.write(world.module, user, new)
    return GONE if new == old else DONE


def _mark(attributes):
    """Return the value that identifies a part's lines, or None if it has none."""
    return (attributes or {}).get("content", (attributes or {}).get("value"))


def former_text(text, item):
    """Return `text` with only the part restored. Raises LeftError."""
    reverted = _reverted(text, item)
    for kind, identity in item.get("neighbours", ()):
        before, after = (_find(kind, identity, edits.lines_of(each)) for each in (text, reverted))
        if before != after:
            raise LeftError("another task manages the same lines", [identity])
    return reverted


def _find(kind, identity, lines):
    select = SELECTS.get(kind)
    return select and _mark(select(part.split(identity)[1], lines))


def _reverted(text, item):
    def find(lines):
        return _find(item["kind"], item["id"], lines)

    calls = [json_text.read(decode(unpack(packed))) for packed in item["kept"].get("edits", ())]
    reverted = edits.take_all_back(text, calls)
    if SELECTS[item["kind"]] is None or part.split(item["id"])[1].startswith("edit:"):
        if reverted is None:
            raise LeftError(CHANGED if calls else "cannot be undone: its previous lines were not saved")
        return reverted
    lines, applied, former = edits.lines_of(text), _mark(item["applied"]), _mark(item["former"])
    if find(lines) == former:
        return text
    if find(lines) != applied:
        raise LeftError(CHANGED)
    if reverted is not None and find(edits.lines_of(reverted)) == former:
        return reverted
    if former is not None:
        raise LeftError("cannot be undone: its previous lines were not saved")
    return _without(lines, find)


def _without(lines, find):
    """Return the text without the shortest run of lines that is the whole part. Raises LeftError."""
    if sum(find([line]) is not None for line in lines) > 1:
        raise LeftError("several lines in the file could be the one that pyplay wrote")
    whole = find(lines)
    end = _least(len(lines), lambda count: find(lines[:count]) == whole)
    start = end - _least(end, lambda count: find(lines[end - count : end]) == whole)
    return "".join(line + "\n" for line in lines[:start] + lines[end:])


def _least(most, is_enough):
    least = 0
    while least < most:
        middle = (least + most) // 2
        least, most = (least, middle) if is_enough(middle) else (middle + 1, most)
    return most


def _kernel_value(world, item, name):
    """Restore the kernel's former value if it still has the applied one; return whether it changed."""
    path, former = "/proc/sys/" + name.translate(str.maketrans("./", "/.")), item["kept"].get("live")
    if former is None or not os.access(path, os.R_OK | os.W_OK):
        return False
    now = decode(files.read_bytes(path)).split()
    if now == former.split() or now != (item["applied"] or {}).get("value", "").split():
        return False
    if _is_set_elsewhere(world, item, name, now):
        return False
    if not world.check:
        with open(path, "wb") as stream:
            stream.write(encode(former) + b"\n")
    return True


def _is_set_elsewhere(world, item, name, words):
    """Whether another file that is read at boot gives a kernel parameter this value. Source: sysctl.d(5)."""
    paths = {os.path.realpath(path) for pattern in _SYSCTL_FILES for path in glob.glob(pattern)}
    others = [path for path in paths - {part.split(item["id"])[0]} - world.gone if os.path.isfile(path)]
    settings = (part.observe_with(sysctl.Parameter.select, part.identity_of(path, name)) for path in others)
    return any(each and each["value"].split() == words for each in settings)


def _unmount(world, item, point):
    """Unmount what pyplay mounted; return whether there is such a mount."""
    ours = (item["applied"] or {}).get("mounted") and not (item["former"] or {}).get("mounted")
    if not ours or point not in mount_points():
        return False
    if world.check:
        world.gone.add("mount " + point)
    else:
        world.module.run_command([world.module.find_program("umount", required=True), point], check=True)
    return True


_LIVE = {"sysctl": _kernel_value, "mount": _unmount}
