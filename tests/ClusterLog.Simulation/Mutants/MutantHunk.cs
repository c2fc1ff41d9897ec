namespace ClusterLog.Simulation.Mutants;

/// <summary>
/// One edit of a mutant. It is located by code alone: file names, line numbers, indentation, blank lines and comment lines do not count.
/// </summary>
/// <param name="Project">The project's folder, relative to the repository.</param>
/// <param name="Lines">As in a unified diff: each starts with a space, a minus or a plus.</param>
internal sealed record MutantHunk(string Project, IReadOnlyList<string> Lines)
{
    /// <summary>Returns the one file that matches, with its edited lines.</summary>
    /// <param name="files">The lines of the project's source files, by path.</param>
    /// <exception cref="MutantException">The hunk matches nowhere, or more than once.</exception>
    public (string Path, string[] Lines) Apply(IReadOnlyDictionary<string, string[]> files)
    {
        string[] before = [.. Side('+').Select(static line => line.Trim())];
        var matches = files.SelectMany(file => Find(file.Value, before).Select(range => (file.Key, range))).ToList();
        if (matches is not [var (path, found)])
        {
            throw new MutantException($"This code occurs {matches.Count} times in {Project}, expected once:\n{string.Join('\n', before)}");
        }

        return (path, [.. files[path][..found.Start], .. Side('-'), .. files[path][found.End..]]);
    }

    private IEnumerable<string> Side(char without) => Lines.Where(line => line[0] != without).Select(static line => line[1..]).Where(IsCode);

    private static IEnumerable<Range> Find(string[] source, string[] wanted)
    {
        int[] code = [.. Enumerable.Range(0, source.Length).Where(number => IsCode(source[number]))];
        for (var start = 0; start + wanted.Length <= code.Length; start++)
        {
            var count = 0;
            while (count < wanted.Length && source[code[start + count]].AsSpan().Trim().SequenceEqual(wanted[count]))
            {
                count++;
            }

            if (count > 0 && count == wanted.Length)
            {
                yield return code[start]..(code[start + count - 1] + 1);
            }
        }
    }

    private static bool IsCode(string line) => line.AsSpan().TrimStart() is not ([] or ['/', '/', ..]);
}
