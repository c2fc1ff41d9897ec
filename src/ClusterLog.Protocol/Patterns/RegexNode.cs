using System.Text.RegularExpressions;

namespace ClusterLog.Protocol.Patterns;

/// <summary>A part of a regular expression. Only <see cref="RegexSyntax"/> changes it.</summary>
/// <param name="start">Its position in the pattern.</param>
/// <param name="options">The flags that apply at that position.</param>
internal sealed class RegexNode(RegexKind kind, int start, RegexOptions options)
{
    public const int Unlimited = int.MaxValue;

    public RegexKind Kind => kind;

    public int Start => start;

    public RegexOptions Options => options;

    /// <summary>The source of a character or an anchor.</summary>
    public string Text { get; init; } = "";

    /// <summary>The sequences between a group's bars.</summary>
    public List<List<RegexNode>> Branches { get; init; } = [];

    /// <summary>What a loop repeats, from <see cref="Min"/> to <see cref="Max"/> times.</summary>
    public RegexNode? Body { get; init; }

    public int Min { get; init; }

    public int Max { get; init; }

    /// <summary>False if every match consumes a character.</summary>
    public bool MayBeEmpty { get; set; }

    public RegexCost Cost { get; set; }
}
