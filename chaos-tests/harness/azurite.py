"""Azurite, the emulator of Azure Blob Storage, on loopback. Needs `npm ci` in tests/azurite, and `openssl`."""
import base64
import http.server
import json
import os
import pathlib
import re
import ssl
import subprocess
import threading
import time
import urllib.parse
import urllib.request
from typing import Self

import cluster as harness
from certificates import write_self_signed

PROGRAM = harness.ROOT / "tests/azurite/node_modules/azurite/dist/src/blob/main.js"
ACCOUNT, CONTAINER = "acme", "clusterlog"
KEY = base64.b64encode(b"a key for tests").decode()
IDENTITY_SECRET = "a header for tests"
TOKEN_SECONDS = 86_400


def new_token() -> str:
    """Azurite checks a token's issuer, audience and times, but not its signature."""
    now = int(time.time())
    claims = {"iss": "https://sts.windows.net/test/", "aud": "https://storage.azure.com",
              "iat": now - 60, "nbf": now - 60, "exp": now + TOKEN_SECONDS}
    parts = [json.dumps({"alg": "RS256", "typ": "JWT"}), json.dumps(claims), "unsigned"]
    return ".".join(base64.urlsafe_b64encode(part.encode()).decode().rstrip("=") for part in parts)


class IdentityEndpoint(http.server.BaseHTTPRequestHandler):
    """Hands out the tokens of a managed identity, as App Service and Container Apps do."""

    def do_GET(self) -> None:
        if self.headers["X-IDENTITY-HEADER"] != IDENTITY_SECRET:
            self.send_error(401)
            return

        body = json.dumps({"access_token": new_token(), "token_type": "Bearer", "resource": "https://storage.azure.com",
                           "expires_on": str(int(time.time()) + TOKEN_SECONDS)}).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        """Keeps the requests out of the scenario's output."""


class Azurite:
    """Uses two ports from `port`. Give `env` to the processes that use the store, at `location`.

    They log in with `credential`: "key" or "identity".
    """

    location = f"azure://{ACCOUNT}/{CONTAINER}"

    def __init__(self, directory: str | pathlib.Path, port: int, credential: str) -> None:
        self.directory = pathlib.Path(directory).resolve()
        self.port = port
        self.certificate = self.directory / "azurite.pem"
        self.endpoint = f"https://127.0.0.1:{port}/{ACCOUNT}"
        self.identity = http.server.ThreadingHTTPServer(("127.0.0.1", port + 1), IdentityEndpoint)
        self.process: subprocess.Popen[bytes]
        logins = {
            "key": {"AZURE_STORAGE_KEY": KEY},
            "identity": {"AZURE_STORAGE_KEY": "", "IDENTITY_ENDPOINT": f"http://127.0.0.1:{port + 1}/token",
                         "IDENTITY_HEADER": IDENTITY_SECRET},
        }
        self.env = {"AZURE_STORAGE_SERVICE_ENDPOINT": self.endpoint, "AZURE_STORAGE_CONNECTION_STRING": "",
                    "SSL_CERT_FILE": str(self.certificate), "no_proxy": "127.0.0.1", "NO_PROXY": "127.0.0.1",
                    **logins[credential]}

    def __enter__(self) -> Self:
        self.directory.mkdir(parents=True, exist_ok=True)
        write_self_signed(self.certificate, days=2)
        threading.Thread(target=self.identity.serve_forever, daemon=True).start()
        self.start()
        self._request("PUT", restype="container")
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        self.identity.shutdown()
        self.identity.server_close()

    def start(self) -> None:
        """Starts the server, with its earlier data if there is any."""
        command = ["node", str(PROGRAM), "--blobHost", "127.0.0.1", "--blobPort", str(self.port), "--silent",
                   "--disableTelemetry", "--location", str(self.directory), "--oauth", "basic",
                   "--cert", str(self.certificate), "--key", str(self.certificate)]
        environment = {"PATH": os.environ["PATH"], "AZURITE_ACCOUNTS": f"{ACCOUNT}:{KEY}"}
        self.process = subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL)
        harness.wait_for("the start of Azurite", lambda: harness.listens(self.port), 120, 0.2)

    def kill(self) -> None:
        """Unlike Azure, Azurite keeps its last writes only if it is stopped gracefully."""
        self.process.terminate()
        self.process.wait(120)

    def segment_bytes(self, prefix: str) -> int:
        listing = self._request("GET", restype="container", comp="list", prefix=prefix)
        return sum(map(int, re.findall(rb"(?s)\.seg</Name>.*?<Content-Length>(\d+)", listing)))

    def has_unfinished_uploads(self) -> bool:
        """Azure discards their blocks by itself."""
        return False

    def _request(self, method: str, **query: str) -> bytes:
        headers = {"Authorization": f"Bearer {new_token()}", "x-ms-version": "2023-11-03"}
        url = f"{self.endpoint}/{CONTAINER}?{urllib.parse.urlencode(query)}"
        trust = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.certificate))
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), trust)
        with opener.open(urllib.request.Request(url, headers=headers, method=method), timeout=60) as response:
            return response.read()
