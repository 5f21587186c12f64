"""Remove a path that pyplay created, or restore one that it changed."""

import os
import stat

from pyplay.remote.module_utils import files, modes
from pyplay.remote.module_utils.resources.real_paths import type_of
from pyplay.remote.module_utils.undo import units
from pyplay.remote.module_utils.undo.host_state import CHANGED, DONE, GONE, LeftError, Place
from pyplay.remote.module_utils.undo.packing import unpack

_ATTRIBUTES = ("owner", "group", "mode")


def take_back(world, item):
    """Return DONE or GONE. Raises LeftError, OSError and ModuleFailed."""
    applied, former, kept = item["applied"], item["former"], item["kept"]
    with Place(world, item["id"]) as place:
        if former is None:
            return _remove(place, item)
        if applied is None or "content" in kept or _shape(former) != _shape(applied):
            return _replace(place, item)
        if place.status is None or type_of(place.status) != applied.get("type"):
            raise LeftError(CHANGED)
        return _restore_attributes(place, applied, former)


def _shape(attributes):
    return attributes.get("type"), attributes.get("target")


def _observe(place):
    status = place.status
    return {
        "type": type_of(status),
        "target": os.readlink(place.name, dir_fd=place.parent) if stat.S_ISLNK(status.st_mode) else None,
        "owner": files.user_name(status.st_uid),
        "group": files.group_name(status.st_gid),
        "mode": modes.format_mode(status.st_mode),
    }


def _check_is_ours(place, item):
    """Raise LeftError unless pyplay created everything at `place`."""
    applied, now = item["applied"] or {}, _observe(place)
    if _shape(now) != _shape(applied):
        raise LeftError(CHANGED)
    if now["type"] == "file":
        written = item["kept"].get("written", applied.get("content"))
        if written != place.digest():
            raise LeftError(CHANGED if written else "pyplay cannot confirm that it wrote the content")
    members = place.members() if now["type"] == "directory" else []
    if members:
        more = " and %d more" % (len(members) - 3) if len(members) > 3 else ""
        raise LeftError("it is not empty: %s%s" % (", ".join(members[:3]), more))


def _remove(place, item):
    if place.status is None:
        return GONE
    objection = units.objection(item, [place.path])
    if objection:
        raise objection
    if item.get("with_data") and stat.S_ISDIR(place.status.st_mode):
        if _observe(place)["owner"] != item["applied"].get("owner"):
            raise LeftError("its owner has changed")
        place.clear()
    if "mount " + place.path not in place.world.gone:  # what is below a mount cannot be seen beforehand
        if os.path.ismount(place.path):
            raise LeftError("a file system is mounted on it")
        _check_is_ours(place, item)
    place.remove()
    return DONE


def _replace(place, item):
    """Restore the former file or link."""
    former, packed = item["former"], item["kept"].get("content")
    if former.get("type") != "link" and not (packed and former.get("type") == "file"):
        raise LeftError("cannot be undone: its previous content was not saved")
    data = unpack(packed) if former["type"] == "file" else None
    if place.status is not None:
        if _shape(_observe(place)) == _shape(former) and (data is None or place.digest() == files.digest_of(data)):
            return _restore_attributes(place, item["applied"] or former, former)
        _check_is_ours(place, item)
    elif item["applied"] is not None or place.parent is None:
        raise LeftError(CHANGED)
    if place.world.check:
        place.world.texts[place.path] = data or b""
    else:
        _write(place, former, data)
    return DONE


def _write(place, former, data):
    wanted = files.WantedAttributes(*map(former.get, _ATTRIBUTES))
    if place.status is not None:
        place.check_unchanged()
        if stat.S_ISDIR(place.status.st_mode):
            place.remove()
    if data is not None:
        with files.Replacement(place.path, wanted, follow=False, directory=place.parent) as new:
            new.write(data)
            new.commit()
        return
    beside = files.temporary_prefix(place.name) + os.urandom(6).hex()
    os.symlink(former["target"], beside, dir_fd=place.parent)
    os.rename(beside, place.name, src_dir_fd=place.parent, dst_dir_fd=place.parent)
    with files.FileHandle(place.name, place.parent, place.path) as link:
        if stat.S_ISLNK(link.status.st_mode):
            _chown(link, wanted, place.path)


def _restore_attributes(place, applied, former):
    now = _observe(place)
    back = {name: former[name] for name in _ATTRIBUTES if former.get(name) not in (None, applied.get(name), now[name])}
    if not back:
        return GONE
    if any(now[name] != applied.get(name) for name in ["owner", *back]):
        raise LeftError(CHANGED)
    mode = int(back.get("mode", now["mode"]), 8)
    if now["type"] == "file" and mode & 0o6000 and place.status.st_uid not in (0, os.geteuid()):
        raise LeftError("set-id bits are not restored on a file that another user could write")
    if not place.world.check:
        _chown(place.held, files.WantedAttributes(back.get("owner"), back.get("group")), place.path)
        if now["type"] != "link":
            os.chmod(place.held.name, mode)
    return DONE


def _chown(held, wanted, path):
    uid = -1 if wanted.owner is None else files.user_id(wanted.owner, path, False)
    gid = -1 if wanted.group is None else files.group_id(wanted.group, path, False)
    if uid not in (-1, held.status.st_uid) or gid not in (-1, held.status.st_gid):
        os.chown(held.name, uid, gid, follow_symlinks=held.name != path)
