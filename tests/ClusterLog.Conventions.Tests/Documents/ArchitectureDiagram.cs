using ClusterLog.Conventions.Tests.Sources;

namespace ClusterLog.Conventions.Tests.Documents;

/// <summary>Parses the source map, which is the first text block of docs/architecture.md.</summary>
internal static class ArchitectureDiagram
{
    private const string Prefix = "ClusterLog.";

    private static readonly string[][] Rows = Checkout.Read("docs/architecture.md")
        .Split("```text")[1].Split("```")[0]
        .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .Select(line => line.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries))
        .ToArray();

    /// <summary>Each project with the projects that its arrow points to.</summary>
    public static Dictionary<string, string[]> Projects() =>
        Rows.Where(IsProject).ToDictionary(row => row[0], row => row.Skip(2).Select(name => Prefix + name).ToArray());

    /// <summary>The folders drawn under a project, lowest first.</summary>
    public static string[] LayersOf(string project) =>
        [.. Rows.SkipWhile(row => row[0] != project).Skip(1).TakeWhile(row => !IsProject(row)).Select(row => row[1].TrimEnd('/')).Reverse()];

    private static bool IsProject(string[] row) => row[0].StartsWith(Prefix, StringComparison.Ordinal);
}
