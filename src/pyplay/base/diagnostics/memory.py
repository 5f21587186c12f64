"""What is needed to report that memory has run out: some free memory, and the file that probably took the rest."""

from contextlib import suppress
lazy import mmap

_LARGE = 1 << 20  # bytes; a smaller file is not the cause
_RESERVE_SIZE = 16 << 20
_large_inputs: dict[str, int] = {}
_reserve: list[object] = []  # address space that is never touched, and given back before the error is reported


def note_input(path: str, size: int) -> None:
    """Record that this process has parsed the file `path`, which has `size` bytes."""
    if size >= _LARGE:
        _large_inputs[path] = size
        if not _reserve:
            with suppress(OSError):
                _reserve.append(mmap.mmap(-1, _RESERVE_SIZE, flags=mmap.MAP_PRIVATE))


def largest_input() -> str | None:
    """Return the largest file that this process has parsed, or None if all were small."""
    return max(_large_inputs, key=_large_inputs.__getitem__, default=None)


def is_out_of_memory(error: BaseException | None) -> bool:
    """Whether `error` means that memory has run out.

    CPython can lose a MemoryError while it unwinds the stack without memory, and then raises a SystemError.
    """
    return isinstance(error, MemoryError) or (isinstance(error, SystemError) and bool(_large_inputs))


def free_memory(error: BaseException | None) -> None:
    """Free the reserve, and the half-built values that the frames of `error` hold."""
    _reserve.clear()
    while error is not None:
        traceback = error.__traceback__
        while traceback is not None:
            try:  # noqa: SIM105  # `suppress` would need memory
                traceback.tb_frame.clear()
            except RuntimeError:  # the frame is still running
                pass
            traceback = traceback.tb_next
        error = error.__context__
