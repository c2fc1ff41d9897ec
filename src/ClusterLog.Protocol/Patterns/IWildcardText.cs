namespace ClusterLog.Protocol.Patterns;

/// <summary>A text as the units that a pattern's wildcards stand for: words, or characters. The first unit is at 0.</summary>
internal interface IWildcardText<T>
{
    /// <summary>The position after the last unit; 0 where there is none.</summary>
    int End { get; }

    /// <summary>The position of the unit after this one.</summary>
    int Next(int at);

    /// <summary>The position after a literal that starts at <paramref name="at"/>; -1 if it is not there.</summary>
    int Skip(int at, T literal);
}
