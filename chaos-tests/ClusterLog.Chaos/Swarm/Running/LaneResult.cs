using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>The verdict on a lane.</summary>
/// <param name="Refused">The choices that the brokers refused, or that had nothing to act on.</param>
internal sealed record LaneResult(IReadOnlyList<Violation> Violations, IReadOnlyList<Choice> Refused)
{
    public int Confirmed { get; init; }

    public int Deliveries { get; init; }

    /// <inheritdoc cref="Audit.CountDeletedWork"/>
    public (long Min, long Max) DeletedWork { get; init; }

    /// <inheritdoc cref="Audit.CountTrimmedWork"/>
    public long TrimmedWork { get; init; }

    /// <summary>The stories of the records that the brokers must have counted as deleted.</summary>
    public IReadOnlyList<string> DeletedWorkStories { get; init; } = [];

    /// <summary>Its commands, refusals and clients' errors.</summary>
    public IReadOnlyList<string> Timeline { get; init; } = [];
}
