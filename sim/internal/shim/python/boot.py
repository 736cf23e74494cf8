"""Loads the other modules of the shim, whose source simrun sends, as the package _simrun."""

import sys

if sys.version_info < (3, 15):  # noqa: UP036 - this file also runs on older versions
    sys.exit("simrun needs Python 3.15 or later; set SIMRUN_PYTHON to a newer interpreter")


def boot():
    # type: () -> None
    sys.path[:] = [entry for entry in sys.path if entry]  # the user's files must not shadow the shim's imports
    import importlib.util
    import json
    import os
    from importlib.machinery import ModuleSpec  # noqa: F401 - for a type comment
    from types import ModuleType  # noqa: F401

    control = 3
    with os.fdopen(control, "rb", closefd=False) as lines:
        greeting = json.loads(lines.readline())

    class Importer:
        def find_spec(self, name, path=None, target=None):
            # type: (str, object, object) -> ModuleSpec | None
            if name.partition(".")[0] != "_simrun":
                return None
            return importlib.util.spec_from_loader(name, self, is_package=name == "_simrun")  # type: ignore[arg-type]

        def create_module(self, spec):
            # type: (ModuleSpec) -> None
            return None

        def exec_module(self, module):
            # type: (ModuleType) -> None
            name = module.__name__.partition(".")[2] + ".py"
            source = greeting["sources"].get(name, "")
            exec(compile(source, "<simrun>/" + name, "exec"), module.__dict__)

    sys.meta_path.insert(0, Importer())
    importlib.import_module("_simrun.server").serve(control, greeting)


boot()
