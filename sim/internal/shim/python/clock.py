"""Virtual clocks. They stand still during a step."""

import datetime
import sys
import time
from collections.abc import Callable
from typing import Any

from . import frames, link, templates

now = 0  # nanoseconds since the process began
wall = 946_684_800_000_000  # microseconds since 1970
skewed = False
read_wall = False  # the lock's own code has read a skewed wall clock in this step
readings = 0  # in this step
_loaded = 0  # nanoseconds that loading has waited in this step; only loading sees them
_origin = 10**12  # of the monotonic clock; it jumps ahead when a template becomes one machine

MAX_READINGS = 100_000


def advance(step: link.Message) -> None:
    global now, wall, skewed, read_wall, readings, _loaded
    now, wall, skewed, read_wall, readings, _loaded = step["now"], step["wall"], step["skewed"], False, 0, 0


def skip(seconds: float) -> None:
    """Lets time pass for an import, but not for the lock."""
    global _loaded
    _loaded += int(seconds * 1e9)


def _read() -> int:
    """Counts a reading, and returns what to add to the clock."""
    global readings, _loaded
    readings += 1
    if not _loaded and readings <= MAX_READINGS:
        return 0
    if not link.is_loading(sys._getframe()):
        if not _loaded:
            link.unsupported("a loop that waits for the clock without sleeping")
        readings = _loaded = 0
    elif readings > MAX_READINGS:
        skip(0.001)
    return _loaded


def monotonic_ns() -> int:
    if not templates.identity and _cannot_jump():
        link.before_individual_act()
    return _origin + _read() + now


def _cannot_jump() -> bool:
    """Reports whether a reading is the project's, or sets a timer of asyncio. A library only takes the jump for a long run."""
    callers = [f.f_code for f, _ in frames.outward(sys._getframe()) if not f.f_code.co_filename.startswith("<")][:2]
    names = [code.co_name for code in callers]
    return (names[:1] == ["time"] and "_run_once" not in names) or frames.is_project(_reader())


def monotonic() -> float:
    return monotonic_ns() / 1e9


def _reader() -> str:
    """Returns the file that reads the clock."""
    callers = (f.f_code.co_filename for f, _ in frames.outward(sys._getframe()))
    return next((file for file in callers if not file.startswith("<")), "<")


def time_ns() -> int:
    global read_wall
    if link.descriptor < 0 and frames.is_project(_reader()):  # the time of its start may become a token
        link.before_individual_act()
        if templates.identity and templates.identity.restarted:
            link.before_dependence()
    if skewed and not read_wall:  # a client reads it for its metrics, and a logger for its records
        read_wall = frames.is_own(_reader())
    return _read() + wall * 1000


def begin_at(identity: templates.Identity) -> None:
    """No two clients start in the same microsecond."""
    global wall, _origin
    _origin = identity.uptime
    wall += int.from_bytes(identity.client.encode(), "big") % 997


def seconds() -> float:
    return time_ns() / 1e9


def _clock_gettime_ns(clock: int) -> int:
    return time_ns() if clock == time.CLOCK_REALTIME else monotonic_ns()


def _defaulting_to_now(convert: Callable[[float], time.struct_time]) -> Callable[..., time.struct_time]:
    return lambda at=None: convert(seconds() if at is None else at)


_real_strftime = time.strftime
_RealDateTime = datetime.datetime


class _AnyDateTime(type):
    def __instancecheck__(cls, instance: object) -> bool:
        return isinstance(instance, _RealDateTime) if cls is DateTime else super().__instancecheck__(instance)

    def __subclasscheck__(cls, subclass: type) -> bool:
        return issubclass(subclass, _RealDateTime) if cls is DateTime else super().__subclasscheck__(subclass)


class DateTime(_RealDateTime, metaclass=_AnyDateTime):
    """The built-in class reads the real clock in C."""

    @classmethod
    def now(cls, tz: datetime.tzinfo | None = None) -> DateTime:
        return cls.fromtimestamp(seconds(), tz)

    @classmethod
    def utcnow(cls) -> DateTime:
        return cls.now(datetime.UTC).replace(tzinfo=None)

    @classmethod
    def today(cls) -> DateTime:
        return cls.now()


def replacements() -> list[tuple[object, str, Any]]:
    return [
        (time, "time", seconds),
        (time, "time_ns", time_ns),
        (time, "monotonic", monotonic),
        (time, "monotonic_ns", monotonic_ns),
        (time, "perf_counter", monotonic),
        (time, "perf_counter_ns", monotonic_ns),
        (time, "clock_gettime", lambda clock: _clock_gettime_ns(clock) / 1e9),
        (time, "clock_gettime_ns", _clock_gettime_ns),
        (time, "gmtime", _defaulting_to_now(time.gmtime)),
        (time, "localtime", _defaulting_to_now(time.localtime)),
        (time, "strftime", lambda pattern, at=None: _real_strftime(pattern, at or time.localtime())),
        (datetime, "datetime", DateTime),
    ]
