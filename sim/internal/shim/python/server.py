"""Starts the interpreter's first process."""

import _thread
import gc
import os
import signal
import sys
from typing import Any, NoReturn

from . import adapter, clock, exceptions, files, guards, identity, link, network, polling, preload, scheduler, templates, threads


def patch() -> None:
    """Replaces clocks, threads, randomness and sockets, also where a module has imported them by name."""
    originals: dict[int, tuple[object, Any]] = {}
    replacements = [each for module in (clock, threads, identity, network, polling, guards, files, exceptions) for each in module.replacements()]
    for owner, name, replacement in replacements:
        original = getattr(owner, name)
        if getattr(original, "__module__", None) in ("time", "posix") and name != "_exit":
            originals.setdefault(id(original), (original, replacement))
    for name, loaded in list(sys.modules.items()):
        if name.partition(".")[0] not in ("_simrun", "posix", "subprocess"):
            for attribute, value in list(getattr(loaded, "__dict__", {}).items()):
                if id(value) in originals:
                    setattr(loaded, attribute, originals[id(value)][1])
    for owner, name, replacement in replacements:
        setattr(owner, name, replacement)


def serve(control: int, greeting: link.Message) -> NoReturn:
    path, guards.offline, adapter.thread_prefix = greeting["adapter"], greeting["offline"], greeting["thread"]
    files.greeting = greeting
    os.set_inheritable(control, False)
    os.write(control, b"\n")
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # simrun decides when to stop
    sys.path[:0] = [os.path.dirname(path), os.getcwd()]
    sys.argv[:] = [path]
    start_thread = _thread.start_new_thread
    patch()
    sys.addaudithook(guards.audit)
    gc.disable()  # loading makes little garbage
    templates.begin(control)
    templates.on_identity += [identity.adopt, clock.begin_at]
    templates.on_start += [gc.enable, lambda: start_thread(guards.watch, ()), scheduler.start]  # type: ignore[list-item]
    preload.preload(lambda: adapter.rehearse(path), shares=not greeting["first"])
    scheduler.run_first(lambda: adapter.main(path))
