"""Echoes on port 7000, and answers the byte "d" with an endless download.

With a host as its argument, the program instead prints the rate of a download from there in MB/s.
"""

import socket
import sys
import threading
import time


def serve(client: socket.socket) -> None:
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    block = bytes(1 << 18)
    with client:
        try:
            while request := client.recv(1):
                while request == b"d":
                    client.sendall(block)
                client.sendall(request)
        except OSError:
            pass


if len(sys.argv) > 1:
    with socket.socket() as server:
        server.connect((sys.argv[1].encode(), 7000))
        server.sendall(b"d")
        buffer, count, start = bytearray(1 << 16), 0, time.monotonic()
        while time.monotonic() - start < 1:
            count += server.recv_into(buffer)
        print(count / (time.monotonic() - start) / 1e6)
else:
    listener = socket.create_server(("", 7000))
    while True:
        threading.Thread(target=serve, args=(listener.accept()[0],)).start()
