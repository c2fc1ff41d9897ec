namespace ClusterLog.Protocol.Patterns;

/// <summary>A part of a pattern with wildcards.</summary>
/// <param name="Kind">What it stands for.</param>
/// <param name="Literal">The unit of text that it is, where it stands for itself.</param>
internal readonly record struct WildcardPart<T>(WildcardKind Kind, T Literal);

/// <summary>What a part of a pattern stands for.</summary>
internal enum WildcardKind
{
    /// <summary>Itself.</summary>
    Literal,

    /// <summary>Any one unit of text.</summary>
    One,

    /// <summary>Any number of units, or none.</summary>
    Many,
}
