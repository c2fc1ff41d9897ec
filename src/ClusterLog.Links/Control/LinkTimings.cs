namespace ClusterLog.Links.Control;

/// <summary>The intervals and timeouts of a link's controller. Tests shorten them.</summary>
internal sealed record LinkTimings
{
    /// <summary>How often fences, due rounds and leadership are checked.</summary>
    public TimeSpan Poll { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The time between two collections of the copiers' reports. Large links take longer.</summary>
    public TimeSpan Status { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The time between two reads of the source's topics.</summary>
    public TimeSpan Discovery { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a topic must be missing at the source before it counts as deleted.</summary>
    public TimeSpan Absence { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>How long the source's ends must stay the same before a promotion fences.</summary>
    public TimeSpan Quiet { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a fenced topic waits for a last read of the source.</summary>
    public TimeSpan LastRead { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The time between two reads of a partition's queue progress.</summary>
    public TimeSpan Progress { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The longest round of one state copier.</summary>
    public TimeSpan Round { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Limits the copiers' own intervals between two rounds.</summary>
    public TimeSpan RoundIntervalMax { get; init; } = TimeSpan.FromMinutes(5);
}
