"""The program of a helper container, which HelperContainer.java controls through stdin and stdout.

The helper opens sockets and routes packets in its network namespace on behalf of the JVM. It makes
no decisions of its own, and it exits when its input ends. It imports only modules that a minimal
Python 3.7 has, because users may choose the image.

The anchor of a session outlives its input. With the arguments "anchor FOLDER SECONDS", the program
exits only when it has had no connection for that time. A later connection is another process in
the same container, with the arguments "contact FOLDER", which holds a lock on that folder.

A frame consists of a type (one byte), a channel (four bytes), a length (four bytes) and a payload.
"""

from __future__ import annotations

import _socket as socket  # The module socket takes 100 ms to import if an image has no bytecode.
import _thread
import errno
import fcntl
import os
import select
import struct
import sys
import time

REQUEST, ANSWER, FAILURE, CONNECT, ACCEPTED, DATA, END, RESET, CREDIT, PACKET = range(10)
HEADER = struct.Struct("!BII")
WINDOW = 256 * 1024  # The number of bytes that a stream may send before it needs more credit.
CHUNK = 64 * 1024
LOOKUP_SECONDS = 2
EXPIRED = 75  # The exit code of an anchor whose owner has not connected in time.
TUN_NAME = b"faults0"
NEW_ROUTE, DELETE_ROUTE, NEW_RULE, DELETE_RULE = 24, 25, 32, 33
INBOUND, OUTBOUND, MAIN, LOCAL = 241, 242, 254, 255  # The numbers of routing tables.
RULE_SOURCE, RULE_DEVICE = 2, 3
RULE_PROTOCOL, RULE_SOURCE_PORTS, RULE_DESTINATION_PORTS = 22, 23, 24

poller = select.poll()
handlers: dict[int, Stream | Listener | Tun] = {}
streams: dict[int, Stream] = {}
output = bytearray()


def send(kind: int, channel: int, payload: bytes = b"") -> None:
    output.extend(HEADER.pack(kind, channel, len(payload)) + payload)


def watch(fd: int, handler: Stream | Listener | Tun, events: int) -> None:
    if events:
        handlers[fd] = handler
        poller.register(fd, events)
    elif handlers.pop(fd, None):
        poller.unregister(fd)


class Stream:
    """A TCP connection or a UDP flow whose other end is in the JVM."""

    def __init__(self, channel: int, sock: socket.socket, connecting: bool) -> None:
        self.channel = channel
        self.sock = sock
        self.is_tcp = sock.type == socket.SOCK_STREAM
        self.connecting = connecting
        self.unsent = bytearray()
        self.credit = WINDOW
        self.input_ended = False
        self.end_wanted = False
        self.output_ended = False
        sock.setblocking(False)
        if self.is_tcp:
            sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        streams[channel] = self

    def receive(self, kind: int, payload: bytes) -> None:
        if kind == RESET:
            self.close(abort=True)
        elif self.is_tcp:
            if kind == DATA:
                self.unsent.extend(payload)
            elif kind == CREDIT:
                self.credit += int(payload)
            self.end_wanted |= kind == END
            self.ready(0)
        elif kind == DATA:
            try:
                self.sock.send(payload)
            except OSError:
                pass  # The datagram is lost, as on a network.

    def ready(self, events: int) -> None:
        try:
            if self.connecting and events:
                self.connecting = False  # A failed attempt raises its error below.
                if self.is_tcp and not events & select.POLLERR:
                    send(CREDIT, self.channel, b"0")  # This confirms the connection.
            if not self.connecting:
                if events:
                    self.read()
                self.write()
        except OSError:
            if self.is_tcp:
                self.fail()
                return
        if self.input_ended and self.output_ended:
            self.close(abort=False)
            return
        reading = select.POLLIN if self.credit > 0 and not self.input_ended else 0
        writing = select.POLLOUT if self.connecting or self.unsent else 0
        watch(self.sock.fileno(), self, reading | writing)

    def read(self) -> None:
        if self.input_ended or self.credit <= 0:
            return
        try:
            data = self.sock.recv(min(CHUNK, self.credit))
        except BlockingIOError:
            return
        if self.is_tcp:
            self.credit -= len(data)
            self.input_ended = not data
        send(END if self.input_ended else DATA, self.channel, data)

    def write(self) -> None:
        if self.unsent:
            try:
                count = self.sock.send(self.unsent)
            except BlockingIOError:
                return
            del self.unsent[:count]
            send(CREDIT, self.channel, b"%d" % count)
        if self.end_wanted and not self.unsent and not self.output_ended:
            self.output_ended = True
            self.sock.shutdown(socket.SHUT_WR)

    def fail(self) -> None:
        send(RESET, self.channel)
        self.close(abort=True)

    def close(self, abort: bool) -> None:
        watch(self.sock.fileno(), self, 0)
        if abort:
            self.sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.sock.close()
        del streams[self.channel]


def connect(channel: int, protocol: str, address: str, port: str) -> None:
    try:
        kind = socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM
        stream = Stream(channel, socket.socket(socket.AF_INET, kind), connecting=True)
    except OSError:
        send(RESET, channel)
        return
    if stream.sock.connect_ex((address, int(port))) in (0, errno.EINPROGRESS):
        stream.ready(0)
    else:
        stream.fail()


class Listener:
    """A TCP port whose connections are passed to the JVM."""

    last_channel = 0  # The helper uses even channels, and the JVM uses odd ones.

    def __init__(self, port: str) -> None:
        self.port = port
        self.sock = socket.socket()
        self.sock.bind(("", int(port)))
        self.sock.listen(1024)
        self.sock.setblocking(False)
        watch(self.sock.fileno(), self, select.POLLIN)

    def ready(self, events: int) -> None:
        try:
            fd, (address, _) = self.sock._accept()  # type: ignore[attr-defined]
        except OSError:
            return
        Listener.last_channel += 2
        send(ACCEPTED, Listener.last_channel, f"{address} {self.port}".encode())
        Stream(Listener.last_channel, socket.socket(fileno=fd), connecting=False).ready(0)


class Tun:
    """The network device through which the packets for chosen peers go to the JVM."""

    instance: Tun | None = None

    def __init__(self) -> None:
        tun_set_iff, tun_without_info, set_flags, up = 0x400454CA, 0x1001, 0x8914, 1
        self.fd = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        fcntl.ioctl(self.fd, tun_set_iff, struct.pack("16sH22x", TUN_NAME, tun_without_info))
        self.link = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
        fcntl.ioctl(self.link.fileno(), set_flags, struct.pack("16sH22x", TUN_NAME, up))
        self.index = socket.if_nametoindex(TUN_NAME.decode())
        self.routes: dict[int, set[tuple[str, str]]] = {}
        self.outside: set[str] = set()
        self.forwards = False
        watch(self.fd, self, select.POLLIN)

    def ready(self, events: int) -> None:
        try:
            for _ in range(64):
                send(PACKET, 0, os.read(self.fd, CHUNK))
        except BlockingIOError:
            pass

    def deliver(self, packet: bytes) -> None:
        try:
            os.write(self.fd, packet)
        except OSError:
            pass  # The packet is lost, as on a network.

    def divert(self, table: int, wanted: set[tuple[str, str]]) -> None:
        """Routes the packets for each peer to this device, with the given source address."""
        present = self.routes.setdefault(table, set())
        for route in present - wanted:
            self.change_route(DELETE_ROUTE, table, *route)
            present.remove(route)
        for route in wanted - present:
            self.change_route(NEW_ROUTE, table, *route)
            present.add(route)

    def divert_outside(self, spared_ports: str, *peers: str) -> None:
        """Diverts both directions of the traffic with peers that have no helper of their own.

        A packet that the JVM passes back through this device continues on its usual way.
        """
        if not self.forwards:
            self.begin_forwarding([each.split("-") for each in spared_ports.split(",")])
            self.forwards = True
        for peer in self.outside ^ set(peers):
            # The rules name the protocols, because they would otherwise catch ARP as well.
            for protocol in (socket.IPPROTO_TCP, socket.IPPROTO_UDP, socket.IPPROTO_ICMP):
                match = attribute(RULE_SOURCE, socket.inet_aton(peer))
                match += attribute(RULE_PROTOCOL, bytes([protocol]))
                self.change_rule(NEW_RULE if peer in peers else DELETE_RULE, 2, INBOUND, match, 32)
            self.outside ^= {peer}
        sources = {(peer, source_for(peer)) for peer in peers}
        self.divert(OUTBOUND, {(peer, source) for peer, source in sources if source})

    def begin_forwarding(self, spared_ports: list[list[str]]) -> None:
        # The settings are changed through netlink, because /proc/sys is read-only in a container.
        set_link, per_family, settings, forwarding, rp_filter, accept_local = 19, 26, 1, 1, 8, 23
        for index, name in socket.if_nameindex():
            values = {forwarding: 1, rp_filter: 0}
            if index == self.index:
                values[accept_local] = 1
            if name != "lo":
                data = b"".join(attribute(key, struct.pack("I", values[key])) for key in values)
                data = attribute(per_family, attribute(socket.AF_INET, attribute(settings, data)))
                self.request(set_link, 0, struct.pack("BxHiII", 0, 0, index, 0, 0) + data)
        self.change_route(NEW_ROUTE, INBOUND, "", "")
        self.change_rule(NEW_RULE, 1, LOCAL, attribute(RULE_DEVICE, TUN_NAME + b"\0"))
        for first, last in spared_ports:
            ports = struct.pack("HH", int(first), int(last))
            self.change_rule(NEW_RULE, 1, LOCAL, attribute(RULE_SOURCE_PORTS, ports))
            self.change_rule(NEW_RULE, 4, MAIN, attribute(RULE_DESTINATION_PORTS, ports))
        self.change_rule(NEW_RULE, 5, OUTBOUND, attribute(RULE_DEVICE, b"lo\0"))
        # The kernel's rule for local addresses moves behind the rules for the peers.
        self.change_rule(NEW_RULE, 3, LOCAL, b"")
        self.change_rule(DELETE_RULE, 0, LOCAL, b"")

    def change_route(self, kind: int, table: int, peer: str, source: str) -> None:
        """Acts as `ip route replace|delete PEER dev TUN src SOURCE`. No peer means `default`."""
        static, link_scope, unicast, create_or_replace = 4, 253, 1, 0x500
        destination, device, preferred_source = 1, 4, 7
        bits = 32 if peer else 0
        body = struct.pack("8BI", socket.AF_INET, bits, 0, 0, table, static, link_scope, unicast, 0)
        body += attribute(device, struct.pack("I", self.index))
        if peer:
            body += attribute(destination, socket.inet_aton(peer))
            body += attribute(preferred_source, socket.inet_aton(source))
        self.request(kind, create_or_replace if kind == NEW_ROUTE else 0, body)

    def change_rule(self, kind: int, order: int, table: int, match: bytes, bits: int = 0) -> None:
        """Acts as `ip rule add|delete priority ORDER MATCH lookup TABLE`."""
        look_up, priority, create = 1, 6, 0x400
        body = struct.pack("8BI", socket.AF_INET, 0, bits, 0, table, 0, 0, look_up, 0)
        body += attribute(priority, struct.pack("I", order)) + match
        self.request(kind, create if kind == NEW_RULE else 0, body)

    def request(self, kind: int, flags: int, body: bytes) -> None:
        with_ack = 5
        self.link.send(struct.pack("IHHII", 16 + len(body), kind, with_ack | flags, 0, 0) + body)
        error = -struct.unpack_from("i", self.link.recv(4096), 16)[0]
        if error:
            raise OSError(error, os.strerror(error))


def attribute(kind: int, value: bytes) -> bytes:
    """Returns an attribute of a netlink message."""
    return struct.pack("HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def source_for(peer: str) -> str:
    """Returns the address from which a peer is reached, or "" if there is no route to it."""
    probe = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    try:
        probe.connect((peer, 9))  # This sends nothing.
        return str(probe.getsockname()[0])
    except OSError:
        return ""
    finally:
        probe.close()


def ipv4_endpoint(text: str) -> str:
    """Converts an endpoint of /proc/net to "ADDRESS PORT", or to "" if it is an IPv6 endpoint."""
    digits, port = text.split(":")
    raw = b"".join(struct.pack("I", int(digits[i : i + 8], 16)) for i in range(0, len(digits), 8))
    is_ipv4 = len(raw) == 4 or not any(raw) or raw.startswith(bytes(10) + b"\xff\xff")
    return f"{socket.inet_ntoa(raw[-4:])} {int(port, 16)}" if is_ipv4 else ""


def list_sockets(process: str, protocol: str, *states: str) -> str:
    """Returns a line "LOCAL PORT REMOTE PORT" for each socket that has one of the states.

    The sockets are those in the network namespace of a process, which may be "self".
    """
    lines = []
    for name in (protocol, protocol + "6"):
        try:
            with open(f"/proc/{process}/net/{name}", "rb") as table:
                rows = table.read().decode().splitlines()[1:]
        except (FileNotFoundError, ProcessLookupError):
            continue  # The process has ended, or the kernel has no IPv6.
        for row in rows:
            _, local, remote, state, _ = row.split(None, 4)
            if state in states and ipv4_endpoint(local):
                lines.append(f"{ipv4_endpoint(local)} {ipv4_endpoint(remote)}\n")
    return "".join(lines)


class Lookup:
    """Resolves a name in a thread, because a silent name server must not stall the traffic."""

    begun: list[Lookup] = []

    def __init__(self, name: str) -> None:
        self.addresses: list[str] | None = None
        self.deadline = time.monotonic() + LOOKUP_SECONDS
        _thread.start_new_thread(self.run, (name,))

    def run(self, name: str) -> None:
        try:
            # A name in bytes needs no codec, which a minimal Python may lack.
            found = socket.getaddrinfo(name.encode(), None, socket.AF_INET)
            self.addresses = [str(each[4][0]) for each in found]
        except OSError:
            self.addresses = []

    def result(self) -> list[str]:
        while self.addresses is None and time.monotonic() < self.deadline:
            time.sleep(0.01)
        return self.addresses or []


def erase(folder: str) -> None:
    for parent, folders, files in os.walk(folder, topdown=False):
        for name in files + folders:
            path = os.path.join(parent, name)
            (os.rmdir if name in folders and not os.path.islink(path) else os.unlink)(path)


def answer(command: str, *words: str) -> str:
    if command == "sockets":
        return list_sockets(*words)
    if command == "pid":
        return str(os.getpid())
    if command == "resolved":
        return "\n".join(address for each in Lookup.begun for address in each.result())
    if command == "resolve":
        Lookup.begun = [Lookup(name) for name in words]
    elif command == "listen":
        Listener(*words)
    elif command == "divert":
        Tun.instance = Tun.instance or Tun()
        Tun.instance.divert(MAIN, set(zip(words[::2], words[1::2])))
    elif command == "divert-outside":
        Tun.instance = Tun.instance or Tun()
        Tun.instance.divert_outside(*words)
    elif command == "erase":
        erase(*words)
    return ""


def dispatch(kind: int, channel: int, payload: bytes) -> None:
    if kind == REQUEST:
        try:
            send(ANSWER, channel, answer(*payload.decode().split()).encode())
        except OSError as error:
            send(FAILURE, channel, str(error).encode())
    elif kind == CONNECT:
        connect(channel, *payload.decode().split())
    elif kind == PACKET:
        if Tun.instance:
            Tun.instance.deliver(payload)
    elif channel in streams:
        streams[channel].receive(kind, payload)


def main() -> None:
    received = bytearray()
    poller.register(0, select.POLLIN)
    send(ANSWER, 0)
    while True:
        sys.stdout.buffer.write(output)
        sys.stdout.buffer.flush()
        output.clear()
        for fd, events in poller.poll():
            if fd in handlers:
                handlers[fd].ready(events)
            elif fd == 0:
                data = os.read(0, WINDOW)
                if not data:
                    return
                received.extend(data)
        while len(received) >= HEADER.size:
            kind, channel, length = HEADER.unpack_from(received)
            if len(received) < HEADER.size + length:
                break
            dispatch(kind, channel, bytes(received[HEADER.size : HEADER.size + length]))
            del received[: HEADER.size + length]


def linger(folder: int, seconds: float) -> None:
    """Returns when no other process has locked the folder for the given time."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
            if time.monotonic() > deadline:
                return
            fcntl.flock(folder, fcntl.LOCK_UN)
        except BlockingIOError:
            deadline = time.monotonic() + seconds
        time.sleep(0.5)


def run(role: str = "helper", folder: str = "", seconds: str = "") -> None:
    if role == "contact":
        fcntl.flock(os.open(folder, os.O_RDONLY), fcntl.LOCK_SH)
    try:
        main()
    finally:
        if role == "anchor":
            linger(os.open(folder, os.O_RDONLY), float(seconds))
            os._exit(EXPIRED)


run(*sys.argv[1:])
