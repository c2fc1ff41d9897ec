"""An earlier version of the server and its clients, built from this repository's own history.

With RELEASES_DIR, builds are kept in that directory and reused. Running this file builds releases there: the versions
that are its arguments, or else all.
"""
import collections
import os
import pathlib
import subprocess
import sys
from typing import Any

from cluster import ROOT, say

# One release a line, oldest first: its version, its commit and the upgrade scenarios that it supports.
FILE = pathlib.Path(__file__).resolve().parents[1] / "releases"
SKIPPED = 77

PROGRAMS = {
    "src/ClusterLog.Server": "clusterlog-server",
    "src/ClusterLog.Cli": "clusterlog",
    "chaos-tests/ClusterLog.Chaos": "ClusterLog.Chaos",
}
Release = collections.namedtuple("Release", "server cli chaos")


def git(*arguments: str, check: bool = True, **options: Any) -> subprocess.CompletedProcess:
    return subprocess.run(
        ["git", *arguments], cwd=ROOT, check=check, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, **options)


def commits() -> dict[str, str]:
    """The commit of each released version, oldest first."""
    return {version: commit for version, commit, *_ in map(str.split, FILE.read_text().splitlines())}


def releases() -> list[str]:
    """The released commits, oldest first."""
    return list(commits().values())


def previous() -> str:
    """The commit of the last release."""
    return releases()[-1]


def build(commit: str, folder: pathlib.Path) -> Release:
    """Builds the programs of a commit in the folder, with the packages that its lock files name, and returns their paths."""
    if git("cat-file", "-e", f"{commit}^{{commit}}", check=False).returncode != 0:
        say(f"SKIPPED: commit {commit} is not in this clone, which may be shallow: git fetch --unshallow brings it")
        sys.exit(SKIPPED)
    if "RELEASES_DIR" in os.environ:
        folder = pathlib.Path(os.environ["RELEASES_DIR"]) / git("rev-parse", commit, text=True).stdout.strip()
    if not (folder / "built").exists():
        compile_commit(commit, folder)
    return Release(*(folder / project / f"bin/Release/net10.0/{name}.dll" for project, name in PROGRAMS.items()))


def compile_commit(commit: str, folder: pathlib.Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-x", "-C", folder], input=git("archive", commit).stdout, check=True)
    for project in PROGRAMS:
        subprocess.run(["dotnet", "build", "-c", "Release", "-p:RestoreLockedMode=true", "-p:RunAnalyzers=false",
                        "-p:Features=run-nullable-analysis=never", "--nologo", "-v", "quiet", project],
                       cwd=folder, check=True)
    (folder / "built").touch()


def main(wanted: list[str]) -> None:
    known = commits()
    if unknown := [version for version in wanted if version not in known]:
        sys.exit(f"not released: {', '.join(unknown)}; the releases are {', '.join(known)}")
    for version in wanted or known:
        build(known[version], pathlib.Path(os.environ["RELEASES_DIR"]))


if __name__ == "__main__":
    main(sys.argv[1:])
