"""Writes the C# examples of the manual and the READMEs as source files of one project.

Usage: examples.py REPOSITORY PROJECT_DIRECTORY

The examples of a page form one program, in reading order. Each page gets its own file and namespace, and #line
directives make the compiler report the page and its line.
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

PAGES = ("README.md", "docs/**/*.md", "src/*/README.md")

# tutorial.py builds and runs this page.
TUTORIAL = "docs/getting-started/tutorial.md"

# These pages continue the program that starts in guides/queues/workers.md, and use its imports and variables.
CONTINUATIONS = ("docs/guides/queues/", "docs/guides/message-ids.md")
CONTINUED_USINGS = "using System.Text; using ClusterLog.Client;"
CONTINUED_VARIABLES = "ClusterLogClient client, Producer producer, CancellationTokenSource stopping"

EXAMPLE = re.compile(r"^( *)```(?:csharp|cs|c#)\n(.*?)^\1```", re.DOTALL | re.MULTILINE | re.IGNORECASE)
USING = re.compile(r"using (static )?[\w.]+;")
TYPE = re.compile(r"((public|internal|sealed|static|abstract|readonly|partial) )*(class|record|struct|interface|enum) ")
ATTRIBUTE = re.compile(r"\[[A-Z]\w*(\(.*\))?\]$")


def main() -> None:
    root, project = Path(sys.argv[1]).resolve(), Path(sys.argv[2])
    pages = sorted(page for pattern in PAGES for page in root.glob(pattern) if any(lines_of(page)))
    pages.remove(root / TUTORIAL)
    if not pages:
        sys.exit(f"No C# examples in {root}")

    for number, page in enumerate(pages):
        is_continuation = page.relative_to(root).as_posix().startswith(CONTINUATIONS)
        source = program_of(page, f"Page{number}", is_continuation)
        (project / f"Page{number}.cs").write_text(source, encoding="utf-8")
    print(f"C# examples of {len(pages)} pages")


def program_of(page: Path, namespace: str, is_continuation: bool) -> str:
    parts: dict[str, list[str]] = {"usings": [], "statements": [], "types": []}
    for part, number, line in lines_of(page):
        parts[part].append(f'#line {number} "{page}"\n{line}\n')

    usings, statements, types = ("".join(lines) + "#line default" for lines in parts.values())
    return f"""{CONTINUED_USINGS if is_continuation else ""}
{usings}
namespace {namespace};
class Example({CONTINUED_VARIABLES if is_continuation else ""})
{{
    async Task RunAsync(string[] args)
    {{
{statements}
    }}
}}
{types}
"""


def lines_of(page: Path) -> Iterator[tuple[str, int, str]]:
    """Each line of the page's examples, with the part of the program that it belongs to and its line number."""
    text = page.read_text(encoding="utf-8")
    for example in EXAMPLE.finditer(text):
        part = "statements"
        for number, line in enumerate(example[2].splitlines(), text.count("\n", 0, example.start(2)) + 1):
            code = line.removeprefix(example[1])
            # As in any top-level program, no statement follows a type declaration.
            if TYPE.match(code) or ATTRIBUTE.match(code):
                part = "types"
            yield "usings" if USING.match(code) else part, number, line


if __name__ == "__main__":
    main()
