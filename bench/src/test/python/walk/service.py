"""Stands in for PowerDNS and NetBox, which Proxmox asks before it saves their settings."""

import http.server
import threading

PORT = 8053
URL = f"http://127.0.0.1:{PORT}/api"


class Agreeing(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"{}")

    def log_message(self, format: str, *arguments: object) -> None:
        pass


def start() -> None:
    server = http.server.HTTPServer(("127.0.0.1", PORT), Agreeing)
    threading.Thread(target=server.serve_forever, daemon=True).start()
