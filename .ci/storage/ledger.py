"""Usage: ledger.py FOLDER CONTROL_GROUP ADDRESS...

Inserts rows into every PostgreSQL server that answers at one of the addresses, and appends each
confirmed row to FOLDER/ledger. Also asks the kernel which containers of the control group run, and
appends each set of simultaneous containers to FOLDER/overlaps.
"""

import io
import itertools
import re
import socket
import struct
import sys
import threading
import time
from pathlib import Path

SIGKILL = 1 << 8
SERVER = "(extract(epoch from pg_postmaster_start_time()) * 1000)::bigint"

folder, group, *addresses = sys.argv[1:]
ledger = open(f"{folder}/ledger", "ab", buffering=0)
overlaps = open(f"{folder}/overlaps", "ab", buffering=0)
ids = itertools.count(1)


def exchange(stream: io.BufferedIOBase, kind: bytes, body: bytes) -> str:
    """Sends a message, waits until the server is ready again, and returns the selected value."""
    stream.write(kind + struct.pack("!i", len(body) + 4) + body)
    stream.flush()
    value = ""
    while kind != b"Z":
        kind, length = struct.unpack("!ci", stream.read(5))
        body = stream.read(length - 4)
        if kind == b"E":
            raise OSError(body)
        if kind == b"D":
            value = body[6:].decode()
    return value


def insert(host: int, address: str) -> None:
    while True:
        try:
            with socket.create_connection((address, 5432), 10) as line:
                stream = line.makefile("rwb")
                exchange(stream, b"", b"\0\3\0\0user\0nobody\0database\0postgres\0\0")
                for row in ids:
                    query = f"insert into ledger values ({row}) returning {SERVER}\0"
                    server = exchange(stream, b"Q", query.encode())
                    ledger.write(f"{row} {host} {server} {time.time_ns() // 10**6}\n".encode())
                    time.sleep(0.1)
        except (OSError, struct.error):
            time.sleep(0.2)


def runs(container: Path) -> bool:
    """Checks whether a container has a process that has not been killed.

    A killed process may still wait for unreachable storage, but never runs its code again.
    """
    try:
        statuses = (
            Path(f"/proc/{pid}/status").read_text() for pid in container.read_text().split()
        )
        return any(
            not int(re.findall(r"ShdPnd:\t(\w+)", text)[0], 16) & SIGKILL for text in statuses
        )
    except OSError:
        return False


for number, each in enumerate(addresses, 1):
    threading.Thread(target=insert, args=(number, each), daemon=True).start()

root = Path("/sys/fs/cgroup/pids" if Path("/sys/fs/cgroup/pids").is_dir() else "/sys/fs/cgroup")
seen: set[tuple[Path, ...]] = set()
while True:
    running = tuple(filter(runs, sorted((root / group).glob("*/cgroup.procs"))))
    # The second pass rules out that one container ended before the next was looked at.
    if len(running) > 1 and all(map(runs, running)) and running not in seen:
        seen.add(running)
        overlaps.write(f"at once: {[each.parent.name[:12] for each in running]}\n".encode())
    time.sleep(0.05)
