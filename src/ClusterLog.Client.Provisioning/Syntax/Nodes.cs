namespace ClusterLog.Client.Provisioning.Syntax;

/// <summary>A place in a file. Lines and columns start at 1; line 0 stands for the whole file.</summary>
internal readonly record struct Location(string File, int Line, int Column)
{
    public DefinitionError With(string message) =>
        File.Length == 0 ? new(File, 0, 0, message) : new(File, Line, Column, message);
}

/// <summary>The limits of a definition file. docs/operations/apply.md states them.</summary>
internal static class FileLimits
{
    public const int FileBytesMax = 8 << 20;
    public const int DepthMax = 32;

    /// <summary>Of all that the aliases in a file stand for. A value counts as its text and 16 more bytes.</summary>
    public const int ExpandedBytesMax = 32 << 20;

    public const int BytesPerValue = 16;
    public const int ErrorsMax = 100;
}

/// <summary>A value of a YAML or JSON document. An alias shares the node of its anchor.</summary>
/// <param name="at">Where it starts.</param>
/// <param name="size">Its size as <see cref="FileLimits.ExpandedBytesMax"/> counts it.</param>
/// <param name="depth">The number of nested lists and mappings, including itself.</param>
internal abstract class Node(Location at, long size, int depth)
{
    public Location At => at;

    public long Size => size + FileLimits.BytesPerValue;

    public int Depth => depth;
}

/// <summary>A scalar stays text until its key decides its type, so <c>no</c> and <c>007</c> are valid names.</summary>
internal sealed class ScalarNode(Location at, string text, bool isQuoted) : Node(at, text.Length, 0)
{
    public string Text => text;

    public bool IsQuoted => isQuoted;

    public bool IsNull => !isQuoted && text is "null" or "Null" or "NULL" or "~";

    /// <summary>Whether nothing follows the key, or only a comment.</summary>
    public bool IsMissing => !isQuoted && text.Length == 0;
}

internal sealed class ListNode(Location at, List<Node> items) : Node(
    at, items.Sum(static item => item.Size), 1 + items.Select(static item => item.Depth).DefaultIfEmpty().Max())
{
    public IReadOnlyList<Node> Items { get; } = items;
}

/// <summary>A mapping. It may repeat a key; whoever reads it reports that.</summary>
internal sealed class MapNode(Location at, List<(ScalarNode Key, Node Value)> entries) : Node(
    at,
    entries.Sum(static entry => entry.Key.Size + entry.Value.Size),
    1 + entries.Select(static entry => entry.Value.Depth).DefaultIfEmpty().Max())
{
    public IReadOnlyList<(ScalarNode Key, Node Value)> Entries { get; } = entries;
}

/// <summary>A mistake after which the rest of a file cannot be read.</summary>
internal sealed class SyntaxException(Location at, string message) : Exception(message)
{
    public Location At => at;

    public static SyntaxException TooDeep(Location at) =>
        new(at, $"lists and mappings are nested more than {FileLimits.DepthMax} deep");
}
