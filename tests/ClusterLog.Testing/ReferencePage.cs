using System.Text;

namespace ClusterLog.Testing;

/// <summary>Builds the generated part of a page in docs/reference: everything below its marker line.</summary>
public sealed class ReferencePage(string fileName)
{
    private const string Accept = "CLUSTERLOG_ACCEPT_DOCS";
    private const string Marker = $"<!-- Generated from the code below this line. To update, run the tests with {Accept}=1. -->\n";

    private readonly StringBuilder _generated = new();

    /// <summary>Appends a Markdown block, unless it is empty.</summary>
    public void Add(string? block)
    {
        if (!string.IsNullOrEmpty(block))
        {
            _generated.Append('\n').Append(block).Append('\n');
        }
    }

    /// <summary>Appends a table, unless it has no rows.</summary>
    public void AddTable(string[] header, IEnumerable<string?[]> rows)
    {
        var lines = rows.Select(Row).ToArray();
        if (lines.Length > 0)
        {
            Add(string.Join('\n', [Row(header), string.Concat(header.Select(_ => "|---")) + "|", .. lines]));
        }
    }

    /// <summary>Throws if the file is out of date, or rewrites it if CLUSTERLOG_ACCEPT_DOCS is 1.</summary>
    public void AssertCurrent() =>
        AssertText(fileName, File.ReadAllText(PathOf(fileName)).Split(Marker)[0] + Marker + _generated);

    /// <summary>Like <see cref="AssertCurrent"/>, for a page whose whole text the caller builds.</summary>
    public static void AssertText(string fileName, string expected)
    {
        var path = PathOf(fileName);
        var actual = File.ReadAllText(path);
        if (actual == expected)
        {
            return;
        }

        if (Environment.GetEnvironmentVariable(Accept) != "1")
        {
            var line = actual.AsSpan(0, actual.AsSpan().CommonPrefixLength(expected)).Count('\n') + 1;
            throw new InvalidDataException(
                $"docs/reference/{fileName} differs from the code at line {line}. Run this test with {Accept}=1 to rewrite it.");
        }

        File.WriteAllText(path, expected);
    }

    private static string PathOf(string fileName) => Path.Combine(RepositoryRoot.Path, "docs", "reference", fileName);

    private static string Row(string?[] cells) =>
        $"| {string.Join(" | ", cells.Select(cell => cell?.Replace("|", @"\|", StringComparison.Ordinal)))} |";
}
