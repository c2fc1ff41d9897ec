namespace ClusterLog.Chaos.Swarm.Ledgers;

/// <summary>A broken promise.</summary>
/// <param name="Kind">A word for the promise. A shrunk situation must break the same one.</param>
/// <param name="Entry">The record whose story shows it.</param>
internal sealed record Violation(string Kind, string Text, Entry? Entry = null)
{
    /// <summary>A confirmed record is not in the topic, and no rule has deleted it.</summary>
    public const string Lost = "lost";

    /// <summary>A reader has not got a record that it is entitled to.</summary>
    public const string Undelivered = "undelivered";

    public const string Changed = "changed";

    /// <summary>A reader got a record that was refused, aborted or filtered out.</summary>
    public const string Forbidden = "forbidden";

    public const string Early = "early";

    public const string Duplicated = "duplicated";

    public const string Reordered = "reordered";

    /// <summary>Something does not go on, although the faults have ended.</summary>
    public const string Stalled = "stalled";

    public const string Miscounted = "miscounted";

    /// <summary>A broker crashed, the cluster did not recover, or a nemesis's own check failed.</summary>
    public const string Unhealthy = "unhealthy";

    /// <summary>The same for violations that differ only in their records.</summary>
    public string Group => string.Concat(Text.Where(static character => !char.IsAsciiDigit(character)));

    /// <summary>The lane, or 0 for the cluster.</summary>
    public int Lane { get; init; }

    /// <summary>A second record whose story is needed, such as the one that was overtaken.</summary>
    public Entry? Other { get; init; }

    /// <summary>What happened to the record, line by line.</summary>
    public IReadOnlyList<string> Story { get; init; } = [];
}
