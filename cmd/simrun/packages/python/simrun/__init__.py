"""The types of an adapter, and check() for a test. docs/python-node-java.md in this folder describes them."""

import os
import sys
from collections.abc import Callable, Sequence
from datetime import timedelta
from typing import Any, Protocol, TypedDict

__all__ = ["Env", "Lock", "Options", "Thresholds", "check"]


class Env(Protocol):
    """The settings from which an adapter builds its lock. Times are in seconds."""

    host: str
    port: int
    db: int
    url: str
    key: str
    owner: str
    lease: float
    renew: float
    ports: list[int]
    sentinel_port: int
    replica_port: int


class Thresholds(TypedDict, total=False):
    """What you need of the guarantee, each such as "10s"."""

    pause: str | timedelta
    outage: str | timedelta
    clock_jump: str | timedelta
    wait: str | timedelta
    hang: str | timedelta
    data: str | timedelta


class Options(TypedDict, total=False):
    """The type of an adapter's options. A time without a unit is in seconds."""

    accept: Sequence[str]
    lease: str | float | timedelta
    max_work: str | float | timedelta
    max_hold: str | float | timedelta
    thresholds: Thresholds
    quorum: bool
    sentinel_ports: Sequence[int]
    sentinel_group: str
    reentrant: bool
    permits: int
    claim: bool
    keeps: Sequence[str]
    watches: Sequence[str]
    by_sections: bool
    silent_release: bool
    allow_files: Sequence[str]


class Lock(TypedDict, total=False):
    """What make_lock returns. It needs run, or hold, or release with acquire or try_acquire."""

    run: Callable[[Callable[..., Any], float], object]
    hold: Callable[[float], object]
    acquire: Callable[[float], object]
    try_acquire: Callable[[], object]
    release: Callable[[], object]
    lost: Callable[[], bool]
    held: Callable[[], object]
    fence: Callable[[], object]
    extend: Callable[[float], object]
    close: Callable[[], object]


def check(adapter: str | os.PathLike[str], *flags: str) -> None:
    """Runs `simrun test` with this interpreter. The flags "-scenario", NAME run only that scenario.

    It raises AssertionError with the report if the lock fails, and RuntimeError if there is no verdict.
    """
    # Each simulated client imports this module, and needs neither of these.
    from importlib.metadata import files
    from subprocess import PIPE, STDOUT, Popen

    __tracebackhide__ = True  # for pytest
    programs = [os.path.normpath(str(file.locate())) for file in files("simrun") or [] if file.name == "simrun"]
    if not programs:
        raise RuntimeError("this wheel has no program; install the one for Linux or macOS, and on Windows use WSL")
    command = [programs[0], "__simrun-check", os.fspath(adapter), *flags]
    environment = {**os.environ, "SIMRUN_PYTHON": os.environ.get("SIMRUN_PYTHON") or sys.executable}
    # simrun ends when its input closes: at the end of this block, or of this process.
    with Popen(command, env=environment, stdin=PIPE, stdout=PIPE, stderr=STDOUT, start_new_session=True) as process:
        assert process.stdout
        report = process.stdout.read().decode(errors="replace")
        code = process.wait()
    if code != 0:
        raise (AssertionError if code == 1 else RuntimeError)(f"simrun ended with {code}:\n{report}")
    print(report)
