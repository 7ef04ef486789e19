"""Sends a line to the cluster log over IPC, as Proxmox's services do: send-log-line.py USER TAG TEXT."""

import ctypes
import struct
import sys

LOG_REQUEST = 7
PRIORITY_INFO = 6
BUFFER_BYTES = 1 << 20
TIMEOUT_MILLIS = 60_000

user, tag, text = (word.encode() + b"\0" for word in sys.argv[1:])
body = bytes([PRIORITY_INFO, len(user), len(tag)]) + user + tag + text
request = struct.pack("i4xi4x", LOG_REQUEST, 16 + len(body)) + body

qb = ctypes.CDLL("libqb.so.100")
qb.qb_ipcc_connect.restype = ctypes.c_void_p
connection = ctypes.c_void_p(qb.qb_ipcc_connect(b"pve2", ctypes.c_size_t(BUFFER_BYTES)))
if not connection:
    sys.exit("nothing serves IPC")
answer = ctypes.create_string_buffer(BUFFER_BYTES)
qb.qb_ipcc_send(connection, request, ctypes.c_size_t(len(request)))
received = qb.qb_ipcc_recv(connection, answer, ctypes.c_size_t(BUFFER_BYTES), TIMEOUT_MILLIS)
qb.qb_ipcc_disconnect(connection)
if received < 0:
    sys.exit("the line was not acknowledged")
