"""Reports the files that the lock creates, and asks simrun before each change that may destroy one."""

import binascii
import builtins
import errno
import fcntl
import functools
import io
import os
import sys
import weakref
from collections.abc import Callable
from typing import Any

from . import frames, link

EVENTS = {"open", "os.mkdir", "os.remove", "os.rmdir", "os.rename", "os.truncate", "sqlite3.connect"}
WRITING_FLAGS = os.O_WRONLY | os.O_RDWR | os.O_TRUNC
MAX_PATH = 1024  # on macOS

_real_open, _real_os_open = io.open, os.open
_opened_by_loading: dict[str, int] = {}  # the flags of each file, by its real path, until simrun has allowed a write


def _is_loading() -> bool:
    return link.is_loading(sys._getframe())


def _path_of(descriptor: int) -> str:
    """Returns "" if the descriptor is not open."""
    try:
        if sys.platform == "darwin":
            return os.fsdecode(fcntl.fcntl(descriptor, fcntl.F_GETPATH, bytes(MAX_PATH)).rstrip(b"\0"))
        return os.readlink(f"/proc/self/fd/{descriptor}")
    except OSError:
        return ""


def _absolute(file: Any, folder: int = -1) -> str:
    """Takes a path or a descriptor, and the descriptor of the folder in which a relative path begins."""
    path = _path_of(file) if isinstance(file, int) else os.fsdecode(file)
    return path if os.path.isabs(path) else os.path.join(_path_of(folder) if folder >= 0 else os.getcwd(), path)


def _ask(do: str, path: str, flags: int = 0) -> None:
    if _is_loading():
        return
    encoded = binascii.b2a_base64(os.fsencode(path), newline=False).decode()
    if not link.allows({"do": do, "path": encoded, "flags": flags, "stack": frames.here() + link.started_at.get()}):
        raise PermissionError(errno.EPERM, os.strerror(errno.EPERM), path)


def _note_creation(path: str) -> None:
    if link.call.get() and not _is_loading():
        link.emit_request("file", file=os.path.abspath(path))


def _before_open(path: str, flags: int) -> None:
    if flags & (os.O_CREAT | os.O_APPEND) == os.O_CREAT:  # a log only appends
        _note_creation(path)
    if _is_loading():
        _opened_by_loading[os.path.realpath(path)] = flags
    _ask("open", path, flags)


def _before_write(descriptor: int) -> None:
    if _opened_by_loading and not _is_loading() and (path := _path_of(descriptor)) in _opened_by_loading:
        _ask("write", path, _opened_by_loading[path])
        del _opened_by_loading[path]


def _before_truncate(file: Any) -> None:
    _ask("overwrite", _absolute(file))


def _before_sqlite(database: str) -> None:
    """SQLite opens its file in native code."""
    path, _, parameters = database.removeprefix("file:").partition("?")
    if not {"mode=ro", "mode=memory", "immutable=1"}.intersection(parameters.split("&")):
        _ask("open", _absolute(path), os.O_RDWR)


def audit(event: str, args: tuple[Any, ...]) -> None:
    if event == "open":
        if args[2] & (WRITING_FLAGS | os.O_CREAT) and not isinstance(args[0], int):
            _before_open(_absolute(args[0]), args[2])
    elif event == "os.mkdir":
        _note_creation(_absolute(args[0], args[2]))
    elif event == "os.rename":
        _ask("rename", _absolute(args[0], args[2]))
        _ask("replace", _absolute(args[1], args[3]))
    elif event == "os.truncate":
        _before_truncate(args[0])
    elif event == "sqlite3.connect":
        _before_sqlite(os.fsdecode(args[0]))
    else:
        _ask("remove", _absolute(*args))


def _os_open(path: Any, flags: int, mode: int = 0o777, *, dir_fd: int | None = None) -> int:
    """The audit event lacks dir_fd."""
    if dir_fd is not None and flags & WRITING_FLAGS:
        return _real_os_open(_absolute(path, dir_fd), flags, mode)
    return _real_os_open(path, flags, mode, dir_fd=dir_fd)


def _guard_method(raw: io.FileIO, name: str, before: Callable[[int], None]) -> None:
    file: Any = weakref.ref(raw)  # a cycle would keep it open

    def guarded(*args: object) -> object:
        before(file().fileno())
        return getattr(io.FileIO, name)(file(), *args)

    setattr(raw, name, guarded)


def _open(*args: Any, **options: Any) -> object:
    """The methods of a file raise no audit events. Its buffers call those of the raw file."""
    file = _real_open(*args, **options)
    buffer = getattr(file, "buffer", file)
    raw = getattr(buffer, "raw", buffer)
    if raw.writable():
        _guard_method(raw, "truncate", _before_truncate)
        if _is_loading():
            _guard_method(raw, "write", _before_write)
    return file


def _guarded_write(write: Callable[..., int]) -> Callable[..., int]:
    def guarded(descriptor: int, *args: object) -> int:
        _before_write(descriptor)
        return write(descriptor, *args)

    return guarded


def _like(original: Callable[..., object], function: Callable[..., object]) -> object:
    """Returns a function that, like a built-in one, does not become a method in a class."""
    return staticmethod(functools.wraps(original)(function))


def replacements() -> list[tuple[object, str, Any]]:
    open_file, open_descriptor = _like(_real_open, _open), _like(_real_os_open, _os_open)
    writes = {name: getattr(os, name) for name in ("write", "pwrite", "writev")}
    return [
        (builtins, "open", open_file),
        (io, "open", open_file),
        (os, "open", open_descriptor),
        (os, "supports_dir_fd", os.supports_dir_fd | {open_descriptor}),
        *((os, name, _like(write, _guarded_write(write))) for name, write in writes.items()),
    ]
