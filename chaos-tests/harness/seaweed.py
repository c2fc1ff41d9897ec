"""A SeaweedFS S3 server on loopback, started with `weed` from PATH."""
import os
import pathlib
import re
import subprocess
import time
import urllib.error
import urllib.request


class Seaweed:
    """Uses eight ports from `port`. Give `env` to the processes that use the store, at s3://`bucket`."""

    bucket = "clusterlog"
    location = f"s3://{bucket}"

    def __init__(self, directory, port):
        self.directory, self.port, self.process = pathlib.Path(directory).resolve(), port, None
        self.endpoint = f"http://127.0.0.1:{port}"
        self.env = {"AWS_ENDPOINT_URL": self.endpoint, "AWS_ENDPOINT_URL_S3": self.endpoint, "AWS_REGION": "us-east-1",
                    "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_EC2_METADATA_DISABLED": "true",
                    "no_proxy": "127.0.0.1", "NO_PROXY": "127.0.0.1"}

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.kill()

    def start(self):
        """Starts the server, with its earlier data if there is any, and waits until it accepts writes."""
        self.directory.mkdir(parents=True, exist_ok=True)
        config = self.directory / "s3.json"
        config.write_text("""{"identities": [{"name": "anonymous", "actions": ["Admin"]},
            {"name": "test", "actions": ["Admin"], "credentials": [{"accessKey": "test", "secretKey": "test"}]}]}""")
        names = [f"{service}.port{kind}" for service in ("s3", "master", "volume", "filer") for kind in ("", ".grpc")]
        usage = subprocess.run(["weed", "server", "-h"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False).stdout
        optional = [flag for flag in ("-master.telemetry=false", "-s3.port.iceberg=0", "-s3.port.lance=0") if flag.split("=")[0] in usage]
        with open(self.directory / "weed.log", "ab") as log:
            self.process = subprocess.Popen(
                ["weed", "-logtostderr", "server", "-s3", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", f"-dir={self.directory}", f"-s3.config={config}",
                 "-master.peers=none", "-master.volumeSizeLimitMB=1024", "-volume.max=100", *optional,
                 *(f"-{name}={self.port + i}" for i, name in enumerate(names))],
                cwd=self.directory, env={"PATH": os.environ["PATH"], "AWS_EC2_METADATA_DISABLED": "true"}, stdout=log, stderr=log)
        deadline = time.monotonic() + 90
        while not self._is_writable():
            if self.process.poll() is not None or time.monotonic() > deadline:
                self.kill()
                raise RuntimeError(f"SeaweedFS did not start:\n{(self.directory / 'weed.log').read_text()[-2000:]}")
            time.sleep(0.1)
        return self

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def request(self, path, method="GET", body=None):
        """Sends an unsigned request for a path in the bucket, and returns the open response."""
        request = urllib.request.Request(f"{self.endpoint}/{self.bucket}{path}", body, {"Content-Type": "application/octet-stream"}, method=method)
        return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30)

    def segment_bytes(self, prefix: str) -> int:
        with self.request(f"?list-type=2&prefix={prefix}") as listing:
            return sum(map(int, re.findall(rb"(?s)\.seg</Key>.*?<Size>(\d+)", listing.read())))

    def has_unfinished_uploads(self) -> bool:
        with self.request("?uploads") as listing:
            return b"<Upload>" in listing.read()

    def _is_writable(self):
        for path, method, body in ("", "PUT", None), ("/probe", "PUT", b"probe"), ("/probe", "DELETE", None):
            try:
                self.request(path, method, body).close()
            except urllib.error.HTTPError as error:
                if error.code != 409:  # The bucket exists.
                    return False
            except OSError:
                return False
        return True
