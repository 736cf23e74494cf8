"""Imports the adapter's libraries before any template stops, also those that the lock imports late.

A library is left to the templates if its import draws a token, waits or needs the project.

An import that is interrupted leaves state behind. Each attempt therefore runs in a fork, and only a
fork in which all imports were clean goes on.
"""

import builtins
import contextlib
import functools
import importlib
import importlib.metadata
import importlib.util
import itertools
import json
import os
import signal
import sys
import time
import types
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple, NoReturn, TextIO

from . import frames, identity, link, scheduler, templates

ATTEMPTS = 5

_fork, _exit, _kill, _sleep = os.fork, os._exit, os.kill, time.sleep


class Individual(BaseException):
    """An import does what each process must do for itself."""


class Setting(NamedTuple):
    """What an adapter commonly changes before an import."""

    environ: dict[str, str]
    path: list[str]

    @staticmethod
    def current() -> Setting:
        shared = {name: os.environ[name] for name in os.environ if name != identity.HOST_VARIABLE}
        return Setting(shared, [str(entry) for entry in sys.path])

    def apply(self) -> None:
        for name in os.environ.keys() - self.environ.keys() - {identity.HOST_VARIABLE}:
            del os.environ[name]
        os.environ.update(self.environ)
        sys.path[:] = self.path


def _importing() -> list[str]:
    """Returns the modules whose top level is running, or none if the innermost is trusted to survive a fork."""
    return [] if frames.is_trusted_import() else [frame.f_globals.get("__name__", "") for frame in frames.importing(sys._getframe())]


@contextlib.contextmanager
def _watching(on_import: Callable[[str], None], on_individual_act: Callable[[], None], on_dependence: Callable[[], None]) -> Iterator[None]:
    finder: Any = types.SimpleNamespace(find_spec=lambda name, *_: on_import(name))
    ordinary = link.before_individual_act, link.before_dependence
    link.before_individual_act, link.before_dependence = on_individual_act, on_dependence
    sys.meta_path.insert(0, finder)
    try:
        yield
    finally:
        sys.meta_path.remove(finder)
        link.before_individual_act, link.before_dependence = ordinary


def _in_fork(work: Callable[[Callable[..., None]], bool]) -> list[Any] | None:
    """Returns what work reports in a fork. If work returns True, the fork takes over, and gets None."""

    def report(pipe: TextIO, *fields: object) -> None:
        print(json.dumps(fields), file=pipe, flush=True)

    reader, writer = os.pipe()
    if not _fork():
        templates.watch_simrun()
        os.close(reader)
        with open(writer, "w") as pipe:
            if not work(functools.partial(report, pipe)):
                _exit(0)
            report(pipe, "took over")
        return None
    os.close(writer)
    with open(reader) as pipe:
        reports = [json.loads(line) for line in pipe]
    if ["took over"] in reports:
        _exit(0)  # the fork ends when simrun closes its socket
    return reports


def _survey(rehearse: Callable[[], None], report: Callable[..., None]) -> bool:
    """Runs the adapter up to its first wait, and reports what it imports."""
    imports: dict[str, Setting] = {}
    individual: set[str] = set()
    needs: dict[str, set[str]] = {}
    real_import = builtins.__import__

    def note_import(name: str) -> None:
        imports.setdefault(name, Setting.current())

    def note_dependency(name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0) -> types.ModuleType:
        if (importer := sys._getframe(1)).f_code.co_name == "<module>":
            full = importlib.util.resolve_name("." * level + name, globals.get("__package__")) if level else name
            needs.setdefault(importer.f_globals.get("__name__", ""), set()).update([full], (f"{full}.{m}" for m in fromlist or ()))
        return real_import(name, globals, locals, fromlist, level)

    def note_act() -> None:
        individual.update(_importing())

    def finish() -> NoReturn:
        templates.watch_simrun()
        note_act()
        individual.update(name for name in imports if name in sys.modules and frames.is_project(_file_of(sys.modules[name])))
        while dependents := {name for name, needed in needs.items() if needed & individual} - individual:
            individual.update(dependents)
        for name, setting in list(imports.items()):
            if name not in sys.modules:
                report("absent", name, None)
            elif name not in individual:
                report("library", name, setting)
        for origin, run in list(scheduler.import_threads.items()):
            if _blocks(run):
                report("thread", origin, None)
        _exit(0)

    seconds_in_lock = itertools.count(1)

    def leave_stalled_lock() -> None:
        if not link.is_loading(sys._getframe()) and next(seconds_in_lock) > 1:
            finish()

    builtins.__import__ = note_dependency
    templates.watch_simrun(leave_stalled_lock)
    with _watching(note_import, note_act, finish):
        with contextlib.suppress(BaseException):  # each process meets the same error, and reports it
            rehearse()
        finish()


def _blocks(run: Callable[[], object]) -> bool:
    """Reports whether a thread waits in native code before it ends or waits in the simulation."""
    patience, busy, tick = 2, 0.1, 0.01  # seconds
    if not (pid := _fork()):
        link.before_dependence = lambda: _exit(0)
        with contextlib.suppress(BaseException):
            run()
        _exit(0)
    for _ in range(int(patience / tick)):
        if os.waitpid(pid, os.WNOHANG)[0]:
            return False
        _sleep(tick)
    _kill(pid, signal.SIGKILL)
    return os.wait4(pid, 0)[2].ru_utime < busy


def _file_of(module: types.ModuleType) -> str:
    attributes = getattr(module, "__dict__", {})  # a lazy module would import more for getattr
    return str(attributes.get("__file__") or next(iter(attributes.get("__path__", ())), "<"))


def _import_all(libraries: dict[str, Setting], absent: set[str], report: Callable[..., None]) -> bool:
    """Imports the libraries, and reports those that cannot be shared. Returns whether all can."""
    interrupted: list[str] = []

    def refuse_unshared(name: str) -> None:
        if name not in libraries and name not in absent and name.partition(".")[0] not in sys.stdlib_module_names:
            interrupted.append(name)
            raise Individual

    def refuse_act() -> None:
        if importing := _importing():
            interrupted.extend(importing)
            raise Individual

    def refuse_wait() -> None:
        interrupted.extend(_importing())
        raise Individual

    original, clean = Setting.current(), True
    with _watching(refuse_unshared, refuse_act, refuse_wait):
        for name, setting in libraries.items():
            if name in sys.modules:
                continue
            setting.apply()
            try:
                importlib.import_module(name)
            except BaseException:
                interrupted.append(name)
            if interrupted or Setting.current() != setting:
                clean = False
                report(name, *interrupted)
                interrupted.clear()
    original.apply()
    return clean


def _with_packages(libraries: dict[str, Setting]) -> dict[str, Setting]:
    """Leaves out the modules whose package is not shared."""

    def is_shared(name: str) -> bool:
        return not name or name in sys.modules or (name in libraries and is_shared(name.rpartition(".")[0]))

    return {name: setting for name, setting in libraries.items() if is_shared(name)}


def _remember_versions() -> None:
    """Each client of redis-py reads the package's version from disk, which would cost half of a short run."""
    importlib.metadata.version = functools.cache(importlib.metadata.version)
    with contextlib.suppress(importlib.metadata.PackageNotFoundError):
        importlib.metadata.version("redis")


def preload(rehearse: Callable[[], None], shares: bool) -> None:
    """Returns in a process that has imported the libraries, if several processes are to share them. That may be a fork."""
    _remember_versions()
    surveyed = _in_fork(functools.partial(_survey, rehearse)) or []
    scheduler.blocked_threads.update(name for kind, name, _ in surveyed if kind == "thread")
    absent = {name for kind, name, _ in surveyed if kind == "absent"}
    libraries = {name: Setting(*setting) for kind, name, setting in surveyed if kind == "library"}
    for _ in range(ATTEMPTS if shares else 0):
        libraries = _with_packages(libraries)
        if not (reports := _in_fork(functools.partial(_import_all, libraries, absent))):
            return
        unshared = {name for names in reports for name in names}
        libraries = {name: setting for name, setting in libraries.items() if name not in unshared}
