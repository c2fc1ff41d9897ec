#!/usr/bin/env python3
"""The CLI and the server get S3 credentials from each source of the AWS SDK, and renew them before they expire.

Runs against a mock, in a network namespace that has only loopback. To test the native CLI, set CLUSTERLOG_TOOLS to the
output of deploy/publish.
"""
import dataclasses
import hashlib
import json
import os
import pathlib
import subprocess
import tempfile

import cluster
from aws_mock import AwsMock
from deployments.sandbox import isolate

ROLE = "arn:aws:iam::000000000000:role/r"
START_URL = "https://sso.invalid/start"


@dataclasses.dataclass
class Source:
    """`key` starts the access keys that it yields. `refusal` is part of the error when the mock refuses them."""

    name: str
    key: str
    variables: dict[str, str]
    refusal: str = ""
    renews: bool = True


def write_home(home: pathlib.Path, url: str) -> None:
    cache = home / ".aws/sso/cache"
    cache.mkdir(parents=True)
    (home / "web").write_text("web")
    (home / "pod").write_text("pod")
    sso = "sso_account_id=000000000000\nsso_role_name=r"
    portal = f"sso_start_url={START_URL}\nsso_region=us-east-1"
    profiles = {
        "keys": "aws_access_key_id=static\naws_secret_access_key=dummy",
        "unknown": "aws_access_key_id=unknown\naws_secret_access_key=dummy",
        "role": f"role_arn={ROLE}\nsource_profile=keys",
        "chained": f"role_arn={ROLE}\nsource_profile=role",
        "web": f"role_arn={ROLE}\nweb_identity_token_file={home}/web",
        "process": f"credential_process=curl -fsS {url}/process",
        "sso": f"{sso}\n{portal}",
        "session": f"{sso}\nsso_session=company",
    }
    sections = [f"[profile {name}]\n{text}\n" for name, text in profiles.items()]
    (home / ".aws/config").write_text("".join(sections) + f"[sso-session company]\n{portal}\n")

    # As 'aws sso login' leaves them. The session's token has expired, so the SDK must renew it.
    valid = {"startUrl": START_URL, "region": "us-east-1", "accessToken": "cached", "expiresAt": "2099-01-01T00:00:00Z"}
    client = {"clientId": "dummy", "clientSecret": "dummy", "registrationExpiresAt": valid["expiresAt"]}
    expired = valid | client | {"refreshToken": "dummy", "expiresAt": "2020-01-01T00:00:00Z"}
    for name, token in (START_URL, valid), ("company", expired):
        (cache / f"{hashlib.sha1(name.encode()).hexdigest()}.json").write_text(json.dumps(token))


def sources(home: pathlib.Path, url: str) -> list[Source]:
    keys = {"AWS_ACCESS_KEY_ID": "static", "AWS_SECRET_ACCESS_KEY": "dummy"}
    web = {"AWS_ROLE_ARN": ROLE, "AWS_WEB_IDENTITY_TOKEN_FILE": f"{home}/web"}
    container = {"AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{url}/container"}
    pod = container | {"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": f"{home}/pod"}
    instance = {"AWS_EC2_METADATA_DISABLED": "false"}
    return [
        Source("variables", "static", keys, renews=False),
        Source("a profile", "static", {"AWS_PROFILE": "keys"}, renews=False),
        Source("role_arn", "sts.static", {"AWS_PROFILE": "role"}, "refused by the mock"),
        Source("a chain of roles", "sts.sts.static", {"AWS_PROFILE": "chained"}, "refused by the mock"),
        Source("web identity variables", "sts.web", web, "refused by the mock"),
        Source("a web identity profile", "sts.web", {"AWS_PROFILE": "web"}, "refused by the mock"),
        Source("credential_process", "process", {"AWS_PROFILE": "process"}, "credential_process"),
        Source("SSO", "sso.cached", {"AWS_PROFILE": "sso"}, "aws sso login"),
        Source("an SSO session", "sso.renewed", {"AWS_PROFILE": "session"}, "aws sso login"),
        Source("ECS", "ecs", container | {"AWS_CONTAINER_AUTHORIZATION_TOKEN": "ecs"}, "container's credentials"),
        Source("EKS Pod Identity", "pod", pod, "container's credentials"),
        # The SDK polls instance metadata every two minutes, which is too long to wait for.
        Source("instance metadata", "instance", instance, "no AWS credentials", renews=False),
    ]


def list_backups(variables: dict[str, str]) -> subprocess.CompletedProcess[str]:
    command = [*cluster.launcher(cluster.CLI), "backup", "list", "--from", "s3://bucket/prod"]
    return subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, timeout=120, check=False)


def require_error(variables: dict[str, str], expected: str) -> None:
    result = list_backups(variables)
    assert result.returncode == 1 and expected in result.stderr and "timed out" not in result.stderr, result
    cluster.say(f"  {result.stderr.strip()}")


def check_cli(mock: AwsMock, source: Source) -> None:
    mock.used.clear()
    result = list_backups(source.variables)
    assert result.returncode == 0, result
    assert {key.split("-")[0] for key in mock.used} == {source.key}, mock.used
    cluster.say(f"the CLI uses {source.name}")
    if source.refusal:
        mock.refuses = True
        require_error(source.variables, source.refusal)
        mock.refuses = False


def check_server(mock: AwsMock, source: Source) -> None:
    mock.used.clear()
    mock.objects.clear()
    extra = ["--tiered-storage", "s3://bucket/tiered", "--set", "TieredStorage.CollectInterval=1s"]
    with cluster.Cluster(1, extra, environment_of=lambda _: source.variables):
        cluster.wait_for(f"a write with {source.name}", lambda: mock.objects, 60)
        if source.renews:
            cluster.wait_for(f"the renewal of {source.name}", lambda: len(set(mock.used)) > 1, 180)
    assert {key.split("-")[0] for key in mock.used} == {source.key}, mock.used
    cluster.say(f"the server uses {source.name}{', and renews early' if source.renews else ''}")


def main() -> None:
    parser = cluster.parser(__doc__)
    parser.add_argument("--only", choices=["cli", "server"])
    only = parser.parse_args().only
    isolate()
    with AwsMock() as mock, tempfile.TemporaryDirectory() as folder:
        home = pathlib.Path(folder)
        write_home(home, mock.url)
        os.environ.update(
            HOME=folder,
            AWS_REGION="us-east-1",
            AWS_ENDPOINT_URL=mock.url,
            AWS_EC2_METADATA_SERVICE_ENDPOINT=mock.url,
            AWS_EC2_METADATA_DISABLED="true",
        )
        if only != "server":
            for source in sources(home, mock.url):
                check_cli(mock, source)
            cluster.say("missing and unknown credentials")
            require_error({}, "no AWS credentials were found")
            require_error({"AWS_PROFILE": "absent"}, "absent")
            require_error({"AWS_PROFILE": "unknown"}, "The key does not exist")
        if only != "cli":
            for source in sources(home, mock.url):
                check_server(mock, source)
        mock.shutdown()


if __name__ == "__main__":
    main()
