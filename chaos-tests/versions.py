"""An earlier version of the server and its clients, built from this repository's own history."""
import collections
import pathlib
import subprocess
import sys

from cluster import ROOT, say

# Named here until there are tags: the last released commit.
FILE = pathlib.Path(__file__).resolve().parent / "previous-version"
SKIPPED = 77

PROGRAMS = {
    "src/ClusterLog.Server": "clusterlog-server",
    "src/ClusterLog.Cli": "clusterlog",
    "chaos-tests/ClusterLog.Chaos": "ClusterLog.Chaos",
}
Release = collections.namedtuple("Release", "server cli chaos")


def git(*arguments, check=True, **options):
    return subprocess.run(["git", *arguments], cwd=ROOT, check=check, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, **options)


def previous():
    """The newest tag that this version comes from; where there is none, the commit that the file names."""
    tag = git("describe", "--tags", "--abbrev=0", check=False, text=True).stdout.strip()
    return tag or FILE.read_text().strip()


def build(commit, folder):
    """Builds the programs of a commit in the folder, with the packages that its lock files name, and returns their paths."""
    if git("cat-file", "-e", f"{commit}^{{commit}}", check=False).returncode != 0:
        say(f"SKIPPED: commit {commit} is not in this clone, which may be shallow: git fetch --unshallow brings it")
        sys.exit(SKIPPED)
    folder.mkdir()
    subprocess.run(["tar", "-x", "-C", folder], input=git("archive", commit).stdout, check=True)
    programs = []
    for project, name in PROGRAMS.items():
        subprocess.run(["dotnet", "build", "-c", "Release", "-p:RestoreLockedMode=true", "-p:RunAnalyzers=false", "--nologo",
                        "-v", "quiet", project], cwd=folder, check=True)
        programs.append(folder / project / f"bin/Release/net10.0/{name}.dll")
    return Release(*programs)
