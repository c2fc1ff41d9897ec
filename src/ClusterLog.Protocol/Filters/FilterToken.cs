namespace ClusterLog.Protocol.Filters;

/// <summary>One word or sign of a filter.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Text">What it says, without its quotes.</param>
/// <param name="At">The index of its first character.</param>
/// <param name="End">The index after its last character.</param>
internal readonly record struct FilterToken(FilterTokenKind Kind, string Text, int At, int End);

/// <summary>What a word or sign of a filter is.</summary>
internal enum FilterTokenKind
{
    /// <summary>The filter's end.</summary>
    End,

    /// <summary>A word of the language, or a header's name.</summary>
    Word,

    /// <summary>A header's name in double quotes.</summary>
    Name,

    /// <summary>A text in single quotes.</summary>
    Text,

    /// <summary>What begins as a number does.</summary>
    Number,

    /// <summary>A comparison, a parenthesis, a comma, or a character that has no meaning here.</summary>
    Sign,
}
