"""Gives the host of the fixture node_host a unit, processes and files."""

import os
from pathlib import Path

from support import NEW, OLD


def install_systemctl(command, state="disabled", pid=0):
    script = Path("bin/systemctl")
    script.parent.mkdir(exist_ok=True)
    line = f"ExecStart={{ path=/usr/bin/billet ; argv[]={command} ; ignore_errors=no ; pid=0 }}" if command else ""
    script.write_text(f"#!/bin/sh\necho '{line}'\necho UnitFileState={state}\necho MainPID={pid}\n")
    script.chmod(0o755)


def start(*words, root="/", environment=(), program="/bin/other"):
    process = Path("proc", str(len(os.listdir("proc"))))
    process.mkdir()
    (process / "cmdline").write_text("".join(f"{word}\0" for word in words))
    (process / "environ").write_text("\0".join(environment))
    (process / "exe").symlink_to(program)
    (process / "cwd").symlink_to(Path.cwd())
    (process / "root").symlink_to(Path(root).absolute())
    return process.name


def write(files):
    for name, content in files.items():
        path = Path(name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(str(content))
        path.chmod(0o600)
        if path.name == "node.crt":
            path.with_name("ca.crt").write_text(NEW.pem + OLD.pem)
