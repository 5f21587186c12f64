"""Which module calls a reading covers in full. Drift repeats every other call in check mode.

A module's trait `observed` has the options whose effect shows in the attributes of its resources. A reading covers
more: it has the files of a tree, and it does not ask whether a source has changed.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.language.playbook.action_table import traits_of

if TYPE_CHECKING:
    from pyplay.base.source.shapes import ModuleOptions

_OF_FILES = "owner group mode unsafe_writes"
_ALSO_READ = {
    "assemble": f"{_OF_FILES} src dest remote_src delimiter regexp ignore_hidden backup validate decrypt",
    "authorized_key": "user key state path manage_dir key_options comment validate_certs follow",
    "copy": "remote_src",
    "cron": "name job value state user cron_file minute hour day dom month weekday dow special_time disabled env "
    "insertafter insertbefore backup",
    "file": "recurse",
    "git": "repo name dest version remote refspec clone update force depth single_branch bare recursive "
    "track_submodules reference umask executable key_file ssh_opts accept_hostkey accept_newhostkey verify_commit "
    "gpg_allowlist separate_git_dir",
    "lineinfile": f"{_OF_FILES} path dest destfile name regexp regex search_string line value state backrefs "
    "insertafter insertbefore firstmatch create backup validate encoding",
    "mount": "path name src fstype opts opts_no_log dump passno state fstab boot backup",
    "subversion": "repo name repository dest revision rev version force in_place username password executable "
    "checkout update export switch validate_certs",
    "synchronize": "src dest mode archive recursive links perms times owner group copy_links dirs checksum compress "
    "existing_only delete partial delay_updates rsync_path rsync_timeout rsync_opts link_dest quiet",
    "sysctl": "name key value val state sysctl_file sysctl_set reload ignoreerrors",
    "unarchive": f"{_OF_FILES} src dest remote_src copy creates exclude include extra_opts keep_newer list_files "
    "io_buffer_size validate_certs decrypt",
    "user": "name user state uid non_unique comment group groups append home create_home createhome move_home "
    "skeleton umask shell system password update_password password_lock password_expire_max password_expire_min "
    "password_expire_warn password_expire_account_disable expires force remove uid_min uid_max",
}


def is_read_in_full(module: str, args: ModuleOptions) -> bool:
    """Whether a reading shows all that a call of `module` with `args` manages."""
    traits = traits_of(module)
    covered = f"{traits.observed} {_ALSO_READ.get(traits.name, '')}"
    return replace(traits, observed=covered.strip()).is_observed(args)
