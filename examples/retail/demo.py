"""Runs a retail chain of two hubs and three shops on this machine, disrupts it, and checks each result."""

import argparse
import importlib.util
import os
import shutil
import subprocess
import sys
import sysconfig
import tempfile
import venv
from pathlib import Path

HERE = Path(__file__).resolve().parent
CLIENT = HERE.parent.parent / "client-python"


def create_environment(folder: Path) -> Path:
    """Returns the interpreter of a new virtual environment with the package sorcha_peer and what it needs."""
    if not CLIENT.is_dir() and not importlib.util.find_spec("sorcha_peer"):
        raise SystemExit(f"{CLIENT} is missing: install the package sorcha-peer with pip")
    is_complete = importlib.util.find_spec("aiohttp") is not None
    if not is_complete and not importlib.util.find_spec("ensurepip"):
        raise SystemExit(f"{sys.executable} needs aiohttp or pip (Debian: python3-aiohttp or python3-venv)")
    venv.create(folder, with_pip=not is_complete, symlinks=True)
    python = folder / "bin/python"

    # The environment also sees the installed packages, so that it needs no package index if they are enough.
    packages = Path(sysconfig.get_path("purelib", "venv", {"base": str(folder)}))
    (packages / "retail.pth").write_text("\n".join([str(CLIENT / "src"), *sys.path[1:]]))
    if not is_complete:
        command = [str(python), "-m", "pip", "install", "--quiet", "--disable-pip-version-check", str(CLIENT)]
        if subprocess.run(command, stdout=sys.stderr, check=False).returncode != 0:
            raise SystemExit("pip failed: without a package index, install aiohttp first (Debian: python3-aiohttp)")
    return python


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("database", nargs="?", help="a postgresql:// URL or an SQLite file (default: a temporary one)")
    database = parser.parse_args().database
    if database and "://" not in database:
        database = os.path.abspath(database)

    folder = Path(tempfile.mkdtemp(prefix="retail-"))
    try:
        python = create_environment(folder / "venv")
    except BaseException:
        shutil.rmtree(folder)
        raise
    arguments = [str(HERE / "steps.py"), str(folder), database or str(folder / "sales.db")]
    os.execv(python, [str(python), "-B", "-u", *arguments])


if __name__ == "__main__":
    main()
