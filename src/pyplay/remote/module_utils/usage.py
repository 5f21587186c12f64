"""The size and free space of a file system."""

import os


def usage(path: str) -> dict:
    """Return the sizes, block counts and inode counts of the file system at `path`, or {} if it cannot be queried."""
    try:
        fs_stat = os.statvfs(path)
    except OSError:
        return {}
    return {
        "size_total": fs_stat.f_frsize * fs_stat.f_blocks,
        "size_available": fs_stat.f_frsize * fs_stat.f_bavail,
        "block_size": fs_stat.f_bsize,
        "block_total": fs_stat.f_blocks,
        "block_available": fs_stat.f_bavail,
        "block_used": fs_stat.f_blocks - fs_stat.f_bavail,
        "inode_total": fs_stat.f_files,
        "inode_available": fs_stat.f_favail,
        "inode_used": fs_stat.f_files - fs_stat.f_favail,
    }


def usage_in_time(path: str, timeout: float) -> object:
    """Like `usage`, but return None after `timeout` seconds, for file systems that may hang, such as NFS."""
    import threading  # noqa: PLC0415  # needed only for network file systems

    answer = []
    thread = threading.Thread(target=lambda: answer.append(usage(path)), daemon=True)
    thread.start()
    thread.join(timeout)
    return answer[0] if answer else None
