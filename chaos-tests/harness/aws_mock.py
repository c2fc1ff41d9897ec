"""One loopback server that stands in for S3, STS, IAM Identity Center, a container agent and instance metadata."""
import contextlib
import http.server
import json
import re
import threading
import time
import urllib.parse

# The SDK renews credentials a minute before they expire at the latest.
LIFETIME_SECONDS = 70


class AwsMock(http.server.ThreadingHTTPServer):
    """Issues access keys named SOURCE-NUMBER, and records which keys sign requests to S3."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.refuses = False
        self.expiries: dict[str, float] = {}
        self.used: list[str] = []
        self.objects: dict[str, bytes] = {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def issue(self, source: str) -> dict[str, str]:
        key = f"{source}-{len(self.expiries)}"
        self.expiries[key] = time.time() + LIFETIME_SECONDS
        expiration = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.expiries[key]))
        return {"AccessKeyId": key, "SecretAccessKey": "dummy", "SessionToken": "dummy", "Expiration": expiration}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: AwsMock

    def log_message(self, *_: object) -> None:
        pass

    def handle(self) -> None:
        # Clients exit or are killed with their connections open.
        with contextlib.suppress(ConnectionError):
            super().handle()

    def serve(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        url = urllib.parse.urlsplit(self.path)
        signature = re.search("Credential=([^/]+)", self.headers.get("Authorization", ""))
        signer = signature[1] if signature else ""
        if url.path.startswith("/bucket"):
            status, answer = self.s3(url, signer, body)
        elif url.path == "/":
            status, answer = self.sts(dict(urllib.parse.parse_qsl(body.decode())), signer)
        elif self.server.refuses:
            status, answer = 403, json.dumps({"__type": "UnauthorizedException", "message": "refused by the mock"})
        else:
            status, answer = self.credentials(url.path, body)

        self.send_response(status)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        # A body that arrives after its headers makes the SDK block, which must not happen on a socket thread.
        time.sleep(0.02)
        self.wfile.write(answer.encode())

    do_GET = do_PUT = do_POST = serve

    def s3(self, url: urllib.parse.SplitResult, signer: str, body: bytes) -> tuple[int, str]:
        if signer != "static" and self.server.expiries.get(signer, 0) < time.time():
            return 403, "<Error><Code>InvalidAccessKeyId</Code><Message>The key does not exist.</Message></Error>"
        self.server.used.append(signer)
        if self.command == "PUT":
            self.server.objects[url.path] = body
            return 200, ""
        if url.query:
            root = "ListBucketResult" if "list-type" in url.query else "ListMultipartUploadsResult"
            return 200, f"<{root}><IsTruncated>false</IsTruncated></{root}>"
        if url.path in self.server.objects:
            return 200, self.server.objects[url.path].decode()
        return 404, "<Error><Code>NoSuchKey</Code></Error>"

    def sts(self, form: dict[str, str], signer: str) -> tuple[int, str]:
        action = form["Action"]
        caller = signer.split("-")[0] if action == "AssumeRole" else form["WebIdentityToken"]
        if self.server.refuses or not caller:
            error = "<Error><Code>AccessDenied</Code><Message>refused by the mock</Message></Error>"
            return 403, f"<ErrorResponse>{error}</ErrorResponse>"
        fields = "".join(f"<{name}>{value}</{name}>" for name, value in self.server.issue(f"sts.{caller}").items())
        user = "<AssumedRoleUser><Arn>arn:aws:sts::000000000000:assumed-role/r/s</Arn></AssumedRoleUser>"
        result = f"<{action}Result><Credentials>{fields}</Credentials>{user}</{action}Result>"
        return 200, f"<{action}Response>{result}</{action}Response>"

    def credentials(self, path: str, body: bytes) -> tuple[int, str]:
        if path == "/process":
            return 200, json.dumps(self.server.issue("process") | {"Version": 1})
        if path == "/container" and self.headers["Authorization"] in ("ecs", "pod"):
            return 200, json.dumps(self.server.issue(self.headers["Authorization"]) | {"Token": "dummy"})
        if path == "/token" and json.loads(body)["refreshToken"] == "dummy":
            return 200, json.dumps({"accessToken": "renewed", "expiresIn": 3600, "refreshToken": "dummy"})
        if path == "/federation/credentials":
            key = self.server.issue(f"sso.{self.headers['x-amz-sso_bearer_token']}")["AccessKeyId"]
            role = {"accessKeyId": key, "secretAccessKey": "dummy", "sessionToken": "dummy"}
            return 200, json.dumps({"roleCredentials": role | {"expiration": int(self.server.expiries[key] * 1000)}})
        if path == "/latest/api/token":
            return 200, "session"
        if "/iam/security-credentials" in path and self.headers["X-aws-ec2-metadata-token"] == "session":
            if not path.endswith("/role"):
                return 200, "role"
            return 200, json.dumps(self.server.issue("instance") | {"Token": "dummy", "Code": "Success"})
        return 404, ""
