"""Sends a request over IPC, as Proxmox's services do: send-ipc.py log USER TAG TEXT | status KEY VALUE."""

import ctypes
import struct
import sys

STATUS_REQUEST = 4
LOG_REQUEST = 7
KEY_BYTES = 256
PRIORITY_INFO = 6
BUFFER_BYTES = 1 << 20
TIMEOUT_MILLIS = 60_000

words = [word.encode() + b"\0" for word in sys.argv[2:]]
if sys.argv[1] == "log":
    user, tag, text = words
    kind = LOG_REQUEST
    body = bytes([PRIORITY_INFO, len(user), len(tag)]) + user + tag + text
else:
    key, value = words
    kind = STATUS_REQUEST
    body = key.ljust(KEY_BYTES, b"\0") + value
request = struct.pack("i4xi4x", kind, 16 + len(body)) + body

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
    sys.exit("the request was not acknowledged")
