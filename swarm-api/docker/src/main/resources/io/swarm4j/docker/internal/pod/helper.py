"""The program of a helper container, which HelperContainer.java controls through stdin and stdout.

The helper opens sockets and routes packets in its network namespace on behalf of the JVM. It makes
no decisions of its own, and it exits when its input ends. It imports only modules that a minimal
Python 3.7 has, because users may choose the image.

A frame consists of a type (one byte), a channel (four bytes), a length (four bytes) and a payload.
"""

from __future__ import annotations

import _socket as socket  # The module socket takes 100 ms to import if an image has no bytecode.
import errno
import fcntl
import os
import select
import struct
import sys

REQUEST, ANSWER, FAILURE, CONNECT, ACCEPTED, DATA, END, RESET, CREDIT, PACKET = range(10)
HEADER = struct.Struct("!BII")
WINDOW = 256 * 1024  # The number of bytes that a stream may send before it needs more credit.
CHUNK = 64 * 1024
TUN_NAME = b"faults0"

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
        self.routes: set[tuple[str, str]] = set()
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

    def divert(self, wanted: set[tuple[str, str]]) -> None:
        new_route, delete_route, create_or_replace = 24, 25, 0x500
        for route in self.routes - wanted:
            self.change_route(delete_route, 0, *route)
            self.routes.remove(route)
        for route in wanted - self.routes:
            self.change_route(new_route, create_or_replace, *route)
            self.routes.add(route)

    def change_route(self, kind: int, flags: int, peer: str, source: str) -> None:
        """Sends the netlink message of `ip route replace|delete PEER dev TUN src SOURCE`."""
        main_table, static, link_scope, unicast, request_with_ack = 254, 4, 253, 1, 5
        destination, device, preferred_source = 1, 4, 7
        body = struct.pack(
            "8BI", socket.AF_INET, 32, 0, 0, main_table, static, link_scope, unicast, 0
        )
        body += struct.pack("HH4s", 8, destination, socket.inet_aton(peer))
        body += struct.pack("HHI", 8, device, self.index)
        body += struct.pack("HH4s", 8, preferred_source, socket.inet_aton(source))
        self.link.send(
            struct.pack("IHHII", 16 + len(body), kind, request_with_ack | flags, 0, 0) + body
        )
        error = -struct.unpack_from("i", self.link.recv(4096), 16)[0]
        if error:
            raise OSError(error, os.strerror(error))


def ipv4_endpoint(text: str) -> str:
    """Converts an endpoint of /proc/net to "ADDRESS PORT", or to "" if it is an IPv6 endpoint."""
    digits, port = text.split(":")
    raw = b"".join(struct.pack("I", int(digits[i : i + 8], 16)) for i in range(0, len(digits), 8))
    is_ipv4 = len(raw) == 4 or not any(raw) or raw.startswith(bytes(10) + b"\xff\xff")
    return f"{socket.inet_ntoa(raw[-4:])} {int(port, 16)}" if is_ipv4 else ""


def list_sockets(protocol: str, *states: str) -> str:
    """Returns a line "LOCAL PORT REMOTE PORT" for each socket that has one of the states."""
    lines = []
    for path in (f"/proc/net/{protocol}", f"/proc/net/{protocol}6"):
        if os.path.exists(path):
            with open(path, "rb") as table:
                for row in table.read().decode().splitlines()[1:]:
                    _, local, remote, state, _ = row.split(None, 4)
                    if state in states and ipv4_endpoint(local):
                        lines.append(f"{ipv4_endpoint(local)} {ipv4_endpoint(remote)}\n")
    return "".join(lines)


def erase(folder: str) -> None:
    for parent, folders, files in os.walk(folder, topdown=False):
        for name in files + folders:
            path = os.path.join(parent, name)
            (os.rmdir if name in folders and not os.path.islink(path) else os.unlink)(path)


def answer(command: str, *words: str) -> str:
    if command == "sockets":
        return list_sockets(*words)
    if command == "listen":
        Listener(*words)
    elif command == "divert":
        Tun.instance = Tun.instance or Tun()
        Tun.instance.divert(set(zip(words[::2], words[1::2])))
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


main()
