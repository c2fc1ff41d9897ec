namespace ClusterLog.Broker.State.Filters;

/// <summary>A text as the units that a pattern's wildcards stand for: words, or characters. The first unit is at 0.</summary>
internal interface IWildcardText<T>
{
    /// <summary>The position after the last unit; 0 where there is none.</summary>
    int End { get; }

    /// <summary>The position of the unit after this one.</summary>
    int Next(int at);

    /// <summary>Whether the unit at a position is this one.</summary>
    bool Is(int at, T unit);
}
