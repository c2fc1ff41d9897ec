"""Finds and runs the named entries of chaos-tests/run and benchmarks/run."""
import ast
import os
import sys
import textwrap

import cluster


def scripts(folder):
    """The Python programs in the subfolders of a folder, by name: their summary and their command."""
    found = {}
    for path in sorted(folder.glob("*/*.py")):
        text = path.read_text()
        if text.startswith("#!"):
            found[path.stem.replace("_", "-")] = (ast.get_docstring(ast.parse(text)).split("\n\n")[0], [sys.executable, str(path)])
    return found


def project(path):
    """The command that builds and runs a .NET project."""
    skip = ["--no-build"] if "NO_BUILD" in os.environ else []
    return ["dotnet", "run", "-c", "Release", *skip, "--project", str(cluster.ROOT / path), "--"]


def show(entries):
    for name, (summary, _) in sorted(entries.items()):
        print(f"{name:<20}{textwrap.shorten(summary, 110, placeholder=' ...')}", flush=True)


def module_path() -> list[str]:
    """The folders that scripts import from: chaos-tests, and each subject folder there and in benchmarks."""
    roots = [cluster.ROOT / "chaos-tests", cluster.ROOT / "benchmarks"]
    subjects = {script.parent for root in roots for script in root.glob("*/*.py")}
    return [str(folder) for folder in (roots[0], *sorted(subjects))]


def execute(command):
    os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, [*module_path(), os.environ.get("PYTHONPATH")]))
    os.execvp(command[0], command)
