"""Calls the schema registry's REST API of a harness cluster."""
import contextlib
import http.client
import json
from typing import Any

import cluster as harness
import dev_server


def port(broker: int) -> int:
    return int(harness.Cluster.port(broker)) + dev_server.SCHEMA_REGISTRY


def arguments(broker: int) -> list[str]:
    """Turns the listener of a broker on."""
    return ["--schema-registry-listen", f"127.0.0.1:{port(broker)}"]


def call(broker: int, path: str, body: object = None, headers: dict[str, str] | None = None) -> tuple[int, Any]:
    """Sends a GET, or a POST if there is a body. Returns the status and the JSON, or status 0 without an answer."""
    method, content = ("GET", None) if body is None else ("POST", json.dumps(body))
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port(broker), timeout=60)) as connection:
        try:
            connection.request(method, path, content, headers or {})
            response = connection.getresponse()
            return response.status, json.loads(response.read())
        except (OSError, http.client.HTTPException) as error:
            return 0, str(error)


def is_unavailable(status: int) -> bool:
    """Whether a client would try again."""
    return status in (0, 429, 503)


def avro_schema(name: str, fields: int = 1) -> str:
    """A record as the registry prints it. Each field adds about 100 bytes."""
    declared = [{"name": f"{name}_{number}", "type": ["null", "string"], "doc": f"Part {number} of the record.",
                 "default": None} for number in range(fields)]
    return json.dumps({"type": "record", "name": name, "fields": declared}, separators=(",", ":"))
