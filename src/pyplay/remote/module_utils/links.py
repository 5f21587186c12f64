"""Put a symbolic or hard link in place of whatever has its name."""

import os
import stat

from pyplay.remote.module_utils import files, temporaries

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any


def replace_with_link(path: str, make: "Any", source: str, follow: bool = True) -> None:
    """Create a link at `path` that points to `source`. `make` is `os.symlink` or `os.link`. Raises OSError.

    An existing file, link or empty directory is replaced. The link is created under a temporary name and then renamed,
    so that an existing file never goes missing. Without `follow`, a hard link to a symlink is a name of the symlink.
    """
    parent_path, base = os.path.split(path.rstrip("/"))
    directory_fd = files.open_directory(parent_path)
    prefix = temporaries.temporary_prefix(base)
    try:
        temporaries.remove_abandoned(directory_fd, prefix)
        for attempt in range(3):
            name = prefix + os.urandom(6).hex()
            if make is os.link:
                make(source, name, dst_dir_fd=directory_fd, follow_symlinks=follow)
            else:
                make(source, name, dir_fd=directory_fd)
            try:
                _rename_over(name, base, directory_fd)
            except FileNotFoundError:  # another run removed it as a leftover
                if attempt == 2:
                    raise
                continue
            break
    finally:
        os.close(directory_fd)


def _rename_over(name: str, base: str, directory_fd: int) -> None:
    """Rename `name` to `base` within a directory, replacing a file or an empty directory.

    If that fails, `name` is removed and OSError is raised.
    """
    try:
        if stat.S_ISDIR(os.lstat(base, dir_fd=directory_fd).st_mode):
            os.rmdir(base, dir_fd=directory_fd)
    except FileNotFoundError:
        pass
    except OSError:
        os.unlink(name, dir_fd=directory_fd)
        raise
    try:
        os.rename(name, base, src_dir_fd=directory_fd, dst_dir_fd=directory_fd)
    except FileNotFoundError:
        raise
    except OSError:
        os.unlink(name, dir_fd=directory_fd)
        raise
    try:
        os.unlink(name, dir_fd=directory_fd)  # rename does nothing if both names are hard links to the same file
    except FileNotFoundError:
        pass
