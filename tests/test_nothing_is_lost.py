"""Every place that deletes or overwrites, held against one rule.

pyplay deletes or overwrites only what the user has named, or what pyplay has made and nobody has changed since.

A row of `PLACES` says what is lost there, why that is allowed, and what shows it: either a function here, which puts
somebody's work in the way, or the name of a test elsewhere. Every source file that deletes or overwrites needs a row.
"""

from __future__ import annotations

import ast
import os
import re
import runpy
from enum import StrEnum
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import pytest

from pyplay.base.source.json_cache import JsonCache
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.mirror.staging import lock_mirror, remove_downloads
from pyplay.galaxy.pack import pack_collection
from pyplay.galaxy.place import stage
from pyplay.galaxy.skeleton import new_collection, new_role
from pyplay.ledger.store import sqlite
from pyplay.playset.snapshots import remove_unused

if TYPE_CHECKING:
    from collections.abc import Callable

TOP, WORK = Path(__file__).parents[1], "somebody's work"


class Basis(StrEnum):
    NAMED = "the user has named it: in a task, on the command line or in a setting"
    SCRATCH = "the same command has made it, under a fresh name or in a private directory"
    OURS = "pyplay has made it, and can tell it from anything else"
    AS_ANSIBLE = "it belongs to what the user has named, and ansible-core treats it alike"


class Place(NamedTuple):
    what: str
    basis: Basis
    files: str
    shown_by: Callable[[Path], list[Path]] | str = ""


def work(path: Path) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(WORK)
    return path


def flush_the_fact_cache(top: Path) -> list[Path]:
    notes, older_form, cache_ = work(top / "web1"), top / "web2", JsonCache(str(top))
    older_form.write_text("{}")
    cache_.save("web1", {})
    for host in ("web1", "web2"):
        cache_.remove(host)
    assert list(top.iterdir()) == [notes]
    return [notes]


def clean_up_after_an_install(top: Path) -> list[Path]:
    left, kept = work(top / ".pyplay-install-1/file"), [work(top / ".pyplay-notes/file"), work(top / "role/file")]
    with stage(top):
        assert not left.exists()
    return kept


def clean_up_after_a_mirror_build(top: Path) -> list[Path]:
    left = [work(top / "a/.pyplay-stage-1"), work(top / ".pyplay-downloads-content/part")]
    kept = [work(top / "a/.htaccess"), work(top / "downloads/file")]
    with lock_mirror(top):
        remove_downloads(top, "content")
    assert not any(path.exists() for path in left)
    return kept


def remove_snapshots(top: Path) -> list[Path]:
    old, used, recent = (work(top / name / "site.yml") for name in ("old", "used", "recent"))
    for path in (old, used):
        os.utime(path.parent, (0, 0))
    remove_unused(top, ["used"], recent.stat().st_mtime)
    assert not old.exists()
    return [used, recent]


def write_a_skeleton(top: Path) -> list[Path]:
    tasks = work(top / "web/tasks/main.yml")
    with pytest.raises(ContentError, match="already exists"):
        new_role("web", top, force=False)
    return [tasks]


def build_a_collection(top: Path) -> list[Path]:
    source = new_collection("acme.app", top, force=False)
    archive = work(pack_collection(source, top))
    with pytest.raises(ContentError, match="already exists"):
        pack_collection(source, top)
    return [archive]


def create_a_ledger(top: Path) -> list[Path]:
    ignore = work(top / ".gitignore")
    sqlite._create(top / "ledger.db")
    return [ignore]


def keep_services_from_starting(top: Path) -> list[Path]:
    policy, script = runpy.run_path(str(TOP / "modules/apt.py"))["RcPolicy"], work(top / "script")
    link = top / "policy-rc.d"
    link.symlink_to(script)
    policy.PATH = str(link)
    policy(101).__enter__()  # and is killed
    with policy(101):
        assert ("exit 101" in link.read_text(), script.read_text()) == (True, WORK)
    assert (link.readlink(), sorted(top.iterdir())) == (script, [link, script])
    return [link]


NAMED, SCRATCH, OURS, AS_ANSIBLE = Basis
PLACES = [
    # On a host
    Place("the path, archive members or patched files of a task", NAMED,
          "modules/file.py modules/patch.py modules/unarchive.py remote/module_utils/trees.py remote/module_utils/staging.py "
          "remote/module_utils/links.py"),
    Place("what a third-party module asks to move or clean up", NAMED,
          "remote/ansible/module_utils/_attributes.py remote/ansible/module_utils/basic.py"),
    Place("a cron or repository file without entries, a source's key, an empty mount point, a job's status", AS_ANSIBLE,
          "modules/cron.py modules/apt_repository.py modules/yum_repository.py modules/deb822_repository.py "
          "modules/mount.py modules/async_status.py"),
    Place("policy-rc.d, during an apt task", OURS, "modules/apt.py", keep_services_from_starting),
    Place("temporary files of a killed module", OURS, "remote/module_utils/temporaries.py remote/module_utils/replacing.py",
          "test_the_next_run_removes_what_a_killed_one_left_but_not_what_is_in_use"),
    Place("the staging directory of a killed unarchive", OURS, "remote/module_utils/pinning.py",
          "test_leftovers_of_killed_runs_are_removed_even_if_nothing_is_unpacked"),
    Place("resources, by prune, undo and destroy", OURS,
          "remote/module_utils/undo/context.py remote/module_utils/undo/parts.py remote/module_utils/undo/paths.py "
          "remote/module_utils/undo/units.py remote/module_utils/resources/sysctl.py",
          "test_prune_undo_and_destroy"),
    Place("0.8.0's record of an account's files, once they are restored", OURS, "remote/module_utils/kept_files.py",
          "test_files_that_0_8_0_reassigned_are_restored"),
    Place("the resources of an application that leaves a playset", OURS, "playset/sync/jobs.py",
          "test_resources_follow_a_rename_and_are_listed_before_they_are_destroyed"),
    Place("a running command", NAMED, "remote/runner.py", "test_a_command_outlives_its_controller_and_nothing_follows_it"),
    Place("a call's programs, downloads, probes and locks", SCRATCH,
          "remote/watchdog.py remote/module_utils/scratch.py remote/async_job.py remote/child.py remote/module_utils/directories.py "
          "remote/module_utils/urls.py remote/module_utils/edit_lock.py remote/keep_files.py remote/module_utils/module.py "
          "remote/ansible/module_utils/embed.py "
          "remote/ansible/module_utils/common/respawn.py remote/module_utils/validation.py modules/git.py modules/user.py "
          "remote/module_utils/xattrs.py"),
    Place("the checkout of a pull, under --purge", NAMED, "commands/pull/flow.py", "test_purge_removes_only_a_checkout"),
    Place("the note that a pull could not update", OURS, "commands/pull/flow.py",
          "test_the_status_shows_a_pull_that_cannot_update_until_it_can"),
    Place("the oldest lines of the console's history", OURS, "commands/repl/shell.py",
          "test_completion_history_and_interrupts_on_a_terminal"),
    # On a host, as decided by a plan or the ledger
    Place("a resource that was edited after the plan", OURS, "",
          "test_a_difference_stops_only_its_host_and_before_any_task"),
    Place("what a saved plan chose by a read that is now stale", NAMED, "",
          "test_a_changed_read"),
    Place("what the commands of a plan overwrite when it is applied again", NAMED, "",
          "test_a_plan_is_applied_once_unless_its_apply_changed_nothing"),
    Place("the members of a directory that an apply removes", NAMED, "",
          "test_a_directory_shows_its_size_and_must_not_gain_files"),
    Place("the old resource of a replacement", OURS, "",
          "test_a_new_identity_removes_the_old_resource_first_and_only_if_it_is_ours"),
    Place("what another apply wrote during a suspension", OURS, "",
          "test_a_suspended_apply_checks_the_ledger_before_it_goes_on"),
    Place("a protected resource, in a plain run", NAMED, "",
          "test_a_plain_run_respects_prevent_destroy"),
    Place("orphans that other tasks rely on", OURS, "",
          "test_what_other_tasks_rely_on_is_not_pruned"),
    Place("packages, users and checkouts, by prune, undo and destroy", OURS, "",
          "test_undo_and_destroy_of_every_kind"),
    Place("a home directory, with --with-data", NAMED, "",
          "test_a_home_shows_its_size_and_must_not_gain_files"),
    Place("the changes of the run that `undo last` picks", OURS, "",
          "test_undo_last_never_takes_an_older_run"),
    Place("the resources of another project in a shared ledger", OURS, "",
          "test_a_second_project_cannot_use_the_stack"),
    # On the controller
    Place("the file of plan --output", NAMED, "state/plan/file/archive.py", "test_only_a_plan_is_replaced"),
    Place("the key file", OURS, "", "test_the_key_is_made_once_and_may_be_given_as_a_variable"),
    Place("entries, by ledger forget, own and mv", NAMED, "state/recording/edit/editing.py"),
    Place("the destination of a fetch, or the file of a password lookup", NAMED,
          "tasks/actions/fetch.py plugins/tasks/action_host.py plugins/api/connection_programs.py "
          "language/templating/lookups/password.py"),
    Place("a command's output: a listing, a packed module, a vault file, a report", NAMED,
          "cli/commands/inventory.py run/single_module.py base/source/vault_files.py "
          "report/atomic_files.py report/reporters/junit.py"),
    Place("PLAYBOOK.retry, the files of --tree, and a cache plugin's entries", AS_ANSIBLE,
          "run/retry_files.py report/reporters/tree.py plugins/api/ansible/plugins/cache/__init__.py "
          "plugins/api/ansible/plugins/inventory/__init__.py"),
    Place("cached facts", OURS, "base/source/json_cache.py", flush_the_fact_cache),
    Place("an installed role or collection, by install", OURS, "galaxy/install.py galaxy/roles.py",
          "test_work_is_kept_and_named_unless_forced"),
    Place("an installed role or collection, by remove", NAMED, "galaxy/installed.py", "test_work_is_removed_only_by_force"),
    Place("what a killed install left", OURS, "galaxy/place.py", clean_up_after_an_install),
    Place("pins in the lock", OURS, "galaxy/lock.py", "test_requirements_files_share_a_lock"),
    Place("the requirements.yml of a download", OURS, "cli/commands/galaxy.py",
          "test_a_download_replaces_only_its_own_requirements_file"),
    Place("a built collection", OURS, "galaxy/pack.py", build_a_collection),
    Place("the files of a skeleton", OURS, "galaxy/skeleton.py", write_a_skeleton),
    Place("the files of a new project", OURS, "galaxy/starter.py", "test_nothing_is_replaced_or_left_behind"),
    Place("links named after Ansible's commands", OURS, "cli/commands/links.py",
          "test_foreign_files_are_left_alone_unless_forced"),
    Place("old versions in a mirror", OURS, "galaxy/mirror/content.py galaxy/mirror/layout.py",
          "test_dependencies_stay_and_a_dry_run_changes_nothing"),
    Place("a mirror's generated files, and what a killed build left", OURS, "galaxy/mirror/staging.py galaxy/mirror/nginx.py",
          clean_up_after_a_mirror_build),
    Place("the file of a report", NAMED, "cli/tools/history_options.py"),
    Place("old runs and stored journals of the history", OURS, "history/database.py history/journal.py",
          "test_old_runs_are_dropped_by_age_and_size"),
    Place("checkpoints that are used, obsolete or expired, and pending handlers that have run", OURS,
          "resume/checkpoint.py resume/checkpoint_files.py run/pending_work/files.py resume/progress_log.py",
          "test_checkpoints_expire_and_yield_to_a_successful_run"),
    Place("the directories that a rollback without a checkout has made", SCRATCH, "commands/rollback.py"),
    Place("a playset's snapshots", OURS, "playset/snapshots.py", remove_snapshots),
    Place("a playset's old logs and git mirrors", OURS, "playset/sync/syncer.py", "test_only_old_and_unused_files_are_cleaned_up"),
    Place(".gitignore beside a new ledger", OURS, "ledger/store/sqlite.py", create_a_ledger),
    Place("the undo data of old runs, by undo_runs", NAMED, "ledger/store/trimming.py",
          "test_what_is_still_needed_survives_trimming"),
    Place("a workspace, by ledger push", NAMED, "ledger/store/dump.py", "test_push_takes_only_a_whole_and_current_pull"),
    Place("downloads, clones and unpacked archives", SCRATCH,
          "galaxy/context.py galaxy/server.py galaxy/metadata.py galaxy/network/download.py galaxy/repository.py "
          "galaxy/signatures.py galaxy/unpack.py galaxy/mirror/build.py galaxy/mirror/content_source.py galaxy/mirror/network.py "
          "galaxy/mirror/registry.py galaxy/mirror/zips.py galaxy/checkouts.py"),
    Place("the private directory of an ansible-core, and the files for its task", SCRATCH,
          "tasks/ansible_core/server.py tasks/ansible_core/action.py tasks/ansible_core/sources.py "
          "tasks/ansible_core/environment.py tasks/ansible_core/playbook/strategy_plugins/pyplay_requests.py"),
    Place("the copies of files that a cluster's worker keeps", SCRATCH,
          "executor/cluster/store.py"),
    Place("the working files of ssh, workers and playsets, and cached bytecode", SCRATCH,
          "transport/connection/openssh/askpass.py transport/connection/openssh/log.py transport/connection/openssh/transport.py language/variables/log.py "
          "executor/send_inputs.py playset/sync/commands.py playset/project.py transport/shipping/bytecode_cache.py commands/doc/editor_files.py"),
]  # fmt: skip


@cache
def names_of_tests() -> set[str]:
    texts = (path.read_text() for path in (TOP / "tests").rglob("test_*.py"))
    return {name for text in texts for name in re.findall(r"def (test_\w+)", text)}


def path_of(name: str) -> Path:
    return TOP / name if name.startswith("modules/") else TOP / "src/pyplay" / name


@pytest.mark.parametrize("place", PLACES, ids=lambda place: place.what)
def test_a_place_keeps_to_the_rule(place: Place, tmp_path: Path) -> None:
    assert [name for name in place.files.split() if not path_of(name).is_file()] == []
    if callable(place.shown_by):
        assert {path.read_text() for path in place.shown_by(tmp_path)} == {WORK}
    elif place.shown_by or place.basis is OURS:
        assert place.shown_by in names_of_tests()


LOSING = {"rmtree", "unlink", "rmdir", "remove_tree", "remove_files", "write_text", "write_bytes", "write_atomically",
          "copyfile", "truncate", "ftruncate", "O_TRUNC"}  # fmt: skip
HINT = re.compile("|".join(LOSING) + r'|remove\(|move\(|replace\(|rename\(|"wb?"')


def can_lose_data(node: ast.AST) -> bool:
    match node:
        case ast.Attribute(value=ast.Name("os" | "shutil" | "trees"), attr="remove" | "replace" | "rename" | "move"):
            return True
        case ast.Attribute(attr=name) | ast.Name(name):
            return name in LOSING
        case ast.Call(func=ast.Attribute(attr="replace" | "rename"), args=[_], keywords=[]):  # of a Path
            return True
        case ast.Call(func=ast.Attribute(attr="open") | ast.Name("open"), args=args):
            return any(isinstance(arg, ast.Constant) and arg.value in ("w", "wb") for arg in args)
    return False


@pytest.mark.long
def test_every_file_that_deletes_or_overwrites_has_a_row() -> None:
    listed = {path_of(name) for place in PLACES for name in place.files.split()}
    sources = {path: path.read_text() for top in ("src/pyplay", "modules") for path in (TOP / top).rglob("*.py")}
    suspects = {path: text for path, text in sources.items() if path not in listed and HINT.search(text)}
    assert [path for path, text in suspects.items() if any(map(can_lose_data, ast.walk(ast.parse(text))))] == []
