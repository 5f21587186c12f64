"""Remove a path that pyplay created, or restore a path that it changed.

An `item` describes one path to undo. `revert` lists its keys.
"""

import os
import stat

from pyplay.remote.module_utils import accounts, file_attributes, files, labels, modes, replacing, temporaries
from pyplay.remote.module_utils.readability import ACCESS, adds_readers
from pyplay.remote.module_utils.resources.contents import added_to, inventory_of
from pyplay.remote.module_utils.resources.described_parts import is_heading
from pyplay.remote.module_utils.resources.real_paths import type_of
from pyplay.remote.module_utils.undo import ownership, shipped, units
from pyplay.remote.module_utils.undo.context import DONE, GONE, Changed, LeftInPlace, Missing, OpenPath
from pyplay.remote.module_utils.undo.packing import decode, unpack
from pyplay.remote.module_utils.undo.snapshots import Snapshot, restore_metadata

_TABLES = (".db", ".lmdb", ".cdb")  # what postmap, makemap and the like compile a file into


def undo(context, item):
    """Remove or restore the path that `item` describes, and return DONE or GONE.

    In check mode, a directory that goes with its data returns its inventory instead of DONE. A path that is
    restored only in part returns the reason.
    Raises LeftInPlace, OSError or ModuleFailed.
    """
    if item["id"] in context.gone and item["applied"] and not item.get("returns"):  # as the top of a checkout
        return GONE
    with OpenPath(context, item["id"]) as target:
        snapshot = Snapshot(target, _observe(target)) if context.check and target.file_stat is not None else None
        outcome = _remove(target, item) if item["former"] is None else _restore_all(target, item)
        if item.get("has_handlers") and item["former"] is None and outcome == DONE:
            tables = [suffix for suffix in _TABLES if os.path.isfile(target.path + suffix)]
            context.reports.setdefault(item["id"], {})["tables"] = tables
        if snapshot is not None:
            snapshot.report(item)
            running = units.running(context.module, [target.path]) if item["former"] is None else []
            dangles = _would_dangle(target.path, item["former"] or {})
            context.reports.setdefault(item["id"], {}).update(units=running, dangles=dangles)
        return outcome


def _would_dangle(path: str, former: dict) -> bool:
    """Whether `path` leads somewhere now, but would not as the link `former`."""
    if former.get("type") != "link":
        return False
    return os.path.exists(path) and not os.path.exists(os.path.join(os.path.dirname(path), former["target"]))


def _restore_all(target: OpenPath, item: dict) -> str:
    former, lost = _within_reach(item["former"], item["applied"] or {})
    if _would_expose(target, item, former):
        former = {**former, **{name: item["applied"].get(name) for name in ACCESS}}
        access = " ".join("%s=%s" % (name, item["former"].get(name)) for name in ACCESS)
        lost.append("%s would let more users read content that may be newer" % access)
    label = ":".join(labels.read_context(target.handle.name) or ()) if target.handle else ""
    outcome = _restore(target, dict(item, former=former))
    if item["kept"].get("label", label) != label and labels.selinux_enabled():
        if label == item["kept"].get("new_label"):
            if not target.context.check:
                wanted = file_attributes.WantedAttributes(context=item["kept"]["label"].split(":", 3))
                file_attributes.apply(target.name, wanted, False, target.path, target.parent)
            outcome = DONE
        else:
            lost.append("its SELinux context was changed later")
    if item["kept"].get("recursive"):
        lost.append("recursive changes to the directory's contents are not recorded")
    reason = lost and "cannot be undone: " + "; ".join(lost)
    if reason and outcome == GONE:
        raise LeftInPlace(reason)
    return reason or outcome


def _would_expose(target: OpenPath, item: dict, former: dict) -> bool:
    """Whether the owner, group and mode in `former` would give new readers to the content that a file is left with."""
    if not (item["applied"] and target.file_stat and type_of(target.file_stat) == former.get("type") == "file"):
        return False
    now, found, saved = _observe(target), item.get("found"), item["kept"].get("content")
    changes = _changed_access(item["applied"], former)
    if not adds_readers({**now, **changes}, now):
        return False
    if not found:
        return not saved
    text = unpack(saved) if saved else target.context.texts.get(target.path)
    has_same_content = ownership.content_of(target.handle.name, text) == found.get("content")
    return not has_same_content or adds_readers({**found, **changes}, found)


def _within_reach(former: dict, applied: dict) -> tuple:
    """Return `former` without an owner or group that only root could give back, and a text for each of those."""
    lost = ownership.only_root_can_set({name: value for name, value in former.items() if value != applied.get(name)})
    reachable = {name: value for name, value in former.items() if name not in lost}
    if lost and "mode" in former:  # set-id bits would now grant another identity
        reachable["mode"] = modes.format_mode(int(former["mode"], 8) & ~ownership.SET_ID)
    return reachable, list(lost.values())


def _restore(target: OpenPath, item: dict) -> str:
    applied, former = item["applied"], item["former"]
    if item.get("returns") and (target.parent if applied is None else target.file_stat) is None:
        raise Missing
    if applied is None and item["kept"].get("directory") == "empty":
        return _make_directory(target, item)
    if applied is None or "content" in item["kept"] or _type_and_target(former) != _type_and_target(applied):
        return _replace(target, item)
    if target.file_stat is None or type_of(target.file_stat) != applied.get("type"):
        raise Changed
    return _restore_attributes(target, applied, former)


def _make_directory(target: OpenPath, item: dict) -> str:
    """Recreate a directory. If a reinstalled package has done that, it only gets its attributes."""
    if target.file_stat is not None:
        if not stat.S_ISDIR(target.file_stat.st_mode):
            raise Changed
        return _restore_attributes(target, _observe(target), item["former"])
    if not target.context.check:
        if file_attributes.unknown_names(
            file_attributes.WantedAttributes(item["former"].get("owner"), item["former"].get("group"))
        ):
            raise LeftInPlace("its owner or group is missing")
        os.mkdir(target.name, 0o700, dir_fd=target.parent)
        with OpenPath(target.context, target.path) as made:
            if made.file_stat is None or made.file_stat.st_uid != os.geteuid():
                raise Changed
            _make_directory(made, item)
            restore_metadata(made.handle.name, item["kept"])
    return DONE


def _type_and_target(attributes):
    return attributes.get("type"), attributes.get("target")


def _observe(target):
    file_stat = target.file_stat
    return {
        "type": type_of(file_stat),
        "target": os.readlink(target.name, dir_fd=target.parent) if stat.S_ISLNK(file_stat.st_mode) else None,
        "owner": files.user_name(file_stat.st_uid),
        "group": files.group_name(file_stat.st_gid),
        "mode": modes.format_mode(file_stat.st_mode),
    }


def _check_is_as_applied(target, item):
    """Raise LeftInPlace unless `target` is still the file, link or empty directory that pyplay put there."""
    applied, now = item["applied"] or {}, _observe(target)
    if item.get("unpacked") and now["type"] in ("file", "link"):
        digest = target.digest() if now["type"] == "file" else files.digest_of(os.fsencode(now["target"]))
        if digest.startswith(item["unpacked"]):
            return
    if _type_and_target(now) != _type_and_target(applied) and not item.get("force"):
        raise Changed
    if now["type"] == "file" and not item.get("force"):
        written_digest = item["kept"].get("written", applied.get("content"))
        if written_digest != target.digest() and not _has_only_headings(target, item):
            raise Changed() if written_digest else LeftInPlace("pyplay cannot confirm that it wrote the content")
    members = target.members() if now["type"] == "directory" else []
    if members:
        more = " and %d more" % (len(members) - 3) if len(members) > 3 else ""
        raise LeftInPlace("it is not empty", quote=", ".join(members[:3]) + more, obstacle="data")


def _has_only_headings(target: OpenPath, item: dict) -> bool:
    """Whether `ini_file` has created the file, and nothing is left in it but the headings of empty sections."""
    if not (item.get("implied") and item["former"] is None and item["module"].endswith("ini_file")):
        return False
    text = decode(target.context.texts.get(target.path, target.original().data))
    return all(is_heading(line.strip()) for line in text.splitlines() if line.strip())


def _remove(target, item):
    if target.file_stat is None:
        return GONE
    if item.get("creator") and item["creator"] not in (_observe(target)["owner"], str(target.file_stat.st_uid)):
        raise LeftInPlace(
            "cannot be undone: part of the undo data comes from a task run as another user, and is not trusted"
        )
    objection = units.needed_by_service(item, [target.path])
    if objection:
        raise objection
    # After `ledger own`, nothing shows that pyplay wrote the file.
    is_unproven = stat.S_ISREG(target.file_stat.st_mode) and "written" not in item["kept"] and not item.get("force")
    if item.get("existing") or is_unproven:
        shipped.check(target.context.module, item)
    lost = None
    if item.get("with_data") and stat.S_ISDIR(target.file_stat.st_mode):
        if not item.get("force") and not _has_owner(target, item["applied"].get("owner", "")):
            raise LeftInPlace("its owner has changed")
        # Only names count: earlier removals, such as that of an authorized key, edit files in a home.
        added = added_to(target.path, dict(item["inventory"], versions=None)) if item.get("inventory") else []
        if added:
            raise LeftInPlace("it contains new files", quote=", ".join(added))
        lost = inventory_of(target.path) if target.context.check else None
        target.clear()
    # In check mode, a file system that a real run would have unmounted still hides the directory, so skip the checks.
    if "mount " + target.path not in target.context.gone:
        if os.path.ismount(target.path):
            raise LeftInPlace("a file system is mounted on it")
        _check_is_as_applied(target, item)
    target.show(b"")
    target.remove()
    return DONE if lost is None else lost


def _has_owner(target: OpenPath, name: str) -> bool:
    """Whether `target` belongs to the user `name`, or has belonged to nobody since that account was removed."""
    owner = _observe(target)["owner"]
    return owner == name or (owner.isdigit() and accounts.find_user(name) is None)


def _replace(target, item):
    """Restore the former file or link."""
    former, packed = item["former"], item["kept"].get("content")
    if former.get("type") != "link" and not (packed and former.get("type") == "file"):
        raise LeftInPlace("cannot be undone: its previous content was not saved")
    data = unpack(packed) if former["type"] == "file" else None
    if target.file_stat is not None:
        only_holds_parts = item["applied"] is None and item.get("implied") and data == b""  # those return by themselves
        if _type_and_target(_observe(target)) == _type_and_target(former) and (
            data is None or only_holds_parts or target.digest() == files.digest_of(data)
        ):
            return _restore_attributes(target, item["applied"] or former, former)
        _check_is_as_applied(target, item)
        former = former if item.get("force") else _with_later_attributes(target, item["applied"], former)
    elif item["applied"] is not None or target.parent is None:
        raise Changed
    if target.context.check:
        target.show(data or b"")
        target.context.texts[target.path] = data or b""
        target.context.modes[target.path] = int(former.get("mode", "0"), 8)
    else:
        _write(target, former, data, item["kept"])
    return DONE


def _with_later_attributes(target: OpenPath, applied: dict, former: dict) -> dict:
    """Return `former` with the owner, group and mode that somebody has given the file since. Raises LeftInPlace."""
    now = _observe(target)
    if not now["type"] == former["type"] == "file":
        return former
    later = {name: now[name] for name in ACCESS if applied.get(name) not in (None, now[name])}
    return {**former, **later, **_attributes_to_restore(now, dict(now, **applied), former)}


def _write(target, former, data, kept):
    wanted = file_attributes.WantedAttributes(*map(former.get, ACCESS))
    if target.file_stat is not None:
        target.check_unchanged()
        if stat.S_ISDIR(target.file_stat.st_mode):
            target.remove()
    if data is not None:
        with replacing.Replacement(target.path, wanted, follow=False, directory=target.parent) as new:
            new.write(data)
            written = os.dup(new.fd)
            try:
                new.commit()
                restore_metadata(written, kept)  # last, since a new owner clears capabilities
            finally:
                os.close(written)
        return
    link_name = temporaries.temporary_prefix(target.name) + os.urandom(6).hex()
    os.symlink(former["target"], link_name, dir_fd=target.parent)
    os.rename(link_name, target.name, src_dir_fd=target.parent, dst_dir_fd=target.parent)
    with files.FileHandle(target.name, target.parent, target.path) as link:
        if stat.S_ISLNK(link.file_stat.st_mode):
            _chown(link, wanted, target.path)


def _changed_access(applied: dict, former: dict) -> dict:
    return {name: former[name] for name in ACCESS if former.get(name) not in (None, applied.get(name))}


def _attributes_to_restore(now: dict, applied: dict, former: dict) -> dict:
    """Return the former owner, group and mode that pyplay changed. Raises LeftInPlace if they were changed again."""
    to_restore = {name: value for name, value in _changed_access(applied, former).items() if value != now[name]}
    if to_restore and any(now[name] != applied.get(name) for name in ["owner", *to_restore]):
        raise Changed
    return to_restore


def _restore_attributes(target, applied, former):
    """Restore the owner, group and mode that pyplay changed. Raises LeftInPlace if they were changed again since."""
    now = _observe(target)
    to_restore = _attributes_to_restore(now, applied, former)
    if not to_restore:
        return GONE
    mode = int(to_restore.get("mode", now["mode"]), 8)
    if now["type"] == "file" and not ownership.may_get_mode(now["owner"], mode):
        raise LeftInPlace("setuid and setgid bits are not restored on a file that another user could write")
    if target.context.check:
        target.context.modes[target.path] = mode
    else:
        _chown(
            target.handle,
            file_attributes.WantedAttributes(to_restore.get("owner"), to_restore.get("group")),
            target.path,
        )
        if now["type"] != "link":
            os.chmod(target.handle.name, mode)
    return DONE


def _chown(handle, wanted, path):
    uid = -1 if wanted.owner is None else file_attributes.user_id(wanted.owner, path, False)
    gid = -1 if wanted.group is None else file_attributes.group_id(wanted.group, path, False)
    if uid not in (-1, handle.file_stat.st_uid) or gid not in (-1, handle.file_stat.st_gid):
        os.chown(handle.name, uid, gid, follow_symlinks=handle.name != path)
