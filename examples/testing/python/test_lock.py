import os
import subprocess
import sys


def test_lock() -> None:
    env = {**os.environ, "SIMRUN_PYTHON": sys.executable}
    assert subprocess.run(["simrun", "all", "-strategy", "lock.py", "-q"], env=env, check=False).returncode == 0
