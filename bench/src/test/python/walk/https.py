"""Proxmox's API as a script or a browser uses it: through pveproxy of this node, with a user's login."""

import http.client
import json
import ssl
import urllib.parse
from typing import Any

CERTIFICATE_AUTHORITY = "/etc/pve/pve-root-ca.pem"


class Login:
    def __init__(self, ticket: str, csrf_token: str) -> None:
        context = ssl.create_default_context(cafile=CERTIFICATE_AUTHORITY)
        self.connection = http.client.HTTPSConnection("localhost", 8006, context=context, timeout=120)
        self.headers = {
            "Cookie": "PVEAuthCookie=" + ticket,
            "CSRFPreventionToken": csrf_token,
            "Content-Type": "application/x-www-form-urlencoded",
        }

    def exchange(self, method: str, path: str, values: dict[str, Any]) -> dict[str, Any]:
        """Answers in the form of bridge.pl."""
        url, form = "/api2/json" + urllib.parse.quote(path), urllib.parse.urlencode(values, doseq=True)
        has_body = method in ("POST", "PUT")
        try:
            self.connection.request(method, url if has_body else f"{url}?{form}", form * has_body, self.headers)
            response = self.connection.getresponse()
            text = response.read()
        finally:
            # pveproxy would close it at a time that we cannot know.
            self.connection.close()
        body = json.loads(text) if text.startswith(b"{") else {}
        error = "" if response.status == 200 else f"{response.status} {response.reason} {body.get('errors') or ''}"
        return dict(data=body.get("data"), error=error, warnings=[])
