"""Makes self-signed certificates for loopback, with `openssl` from PATH."""
import pathlib
import subprocess


def write_self_signed(path: pathlib.Path, days: int) -> None:
    """Replaces the file, at once, with a new key and its certificate."""
    command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
               "-keyout", "-", "-days", str(days), "-subj", "/CN=localhost",
               "-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost"]
    draft = path.with_suffix(".draft")
    draft.write_bytes(subprocess.run(command, capture_output=True, check=True).stdout)
    draft.replace(path)
