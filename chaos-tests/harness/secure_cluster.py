"""A cluster with security features turned on, for scripted scenarios and benchmarks."""
import secrets
import subprocess

import cluster as harness


def settings(values):
    return [part for name, value in values.items() for part in ("--set", f"{name}={value}")]


class SecureCluster(harness.Cluster):
    """`tls` turns on TLS, SCRAM, ACLs and audit; commands then run as `app`, who is no admin. `encrypted` encrypts data at rest."""

    def __init__(self, port_offset, tls=False, encrypted=False, server=harness.SERVER):
        self.port_offset, self.tls = port_offset, tls
        super().__init__(server=server)
        self.ca = self.folder / "ca.crt"
        if encrypted:
            self.run_server("keygen", self.folder / "master.key")
            self.extra += settings({"Encryption.KeyFile": self.folder / "master.key"})
        if tls:
            self.run_server("certs", "--out", self.folder, "--broker", "broker=127.0.0.1")
            self.extra += settings({
                # The harness probes health and metrics in plaintext.
                "Tls.ClientMode": "required", "Tls.PeerMode": "required", "Tls.HttpMode": "optional", "Tls.CaFile": self.ca,
                "Tls.CertificateFile": self.folder / "broker.crt", "Tls.KeyFile": self.folder / "broker.key",
                "Authentication.Mode": "required", "Authentication.AdminPasswordFile": self.password_file("admin"),
                "Authorization.Mode": "enforce", "Audit.Enabled": "true"})

    def __enter__(self):
        try:
            super().__enter__()
            if self.tls:
                harness.wait_for("the first admin's login", lambda: "admin" in str(self.admin("user", "list", check=False)), 60, 0.5)
                self.add_user("app")
        except BaseException:
            self.kill_all()
            raise
        return self

    def port(self, broker):
        return super().port(broker) + self.port_offset

    def run_server(self, *arguments):
        subprocess.run([*harness.launcher(self.server), *arguments], check=True, stdout=subprocess.DEVNULL)

    def password_file(self, user):
        path = self.folder / f"{user}.password"
        if not path.exists():
            path.write_text(secrets.token_hex(16))
        return path

    def login(self, user):
        return ["--tls-ca", str(self.ca), "--user", user, "--password-file", str(self.password_file(user))]

    def command(self, *arguments):
        return super().command(*arguments, *(self.login("app") if self.tls and "--user" not in arguments else []))

    def admin(self, *arguments, check=True):
        return self.cli(*arguments, *self.login("admin"), check=check)

    def add_user(self, user):
        """Creates a user with all rights on the topics that start with its name and a dot."""
        self.admin("user", "create", user, "--new-password-file", str(self.password_file(user)))
        self.admin("acl", "add", user, "--operation", "all", "--topic", f"{user}.*")
        self.admin("acl", "add", user, "--operation", "describe", "--cluster")  # `bench` lists the brokers
