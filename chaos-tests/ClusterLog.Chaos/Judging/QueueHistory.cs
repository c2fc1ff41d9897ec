using ClusterLog.Chaos.Workloads;
using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Judging;

/// <summary>All that was seen of the records of one partition as work.</summary>
internal sealed class QueueHistory
{
    /// <summary>What workers have got and said.</summary>
    public List<QueueEvent> Events { get; } = [];

    /// <summary>The offset below which the brokers called everything done in the end; null where nobody asked.</summary>
    public long? DoneBelow { get; set; }

    /// <summary>The dead letters after that; null where nobody read them.</summary>
    public IReadOnlyList<QueuedRecord>? Letters { get; set; }
}

/// <summary>A worker has got a record, or said something of it.</summary>
/// <param name="Function">Which, see <see cref="RunFunctions"/>.</param>
/// <param name="Record">The record, with its lease.</param>
/// <param name="Outcome">What the worker was told.</param>
/// <param name="Invoked">When it asked. A lease may be older: clients get records ahead.</param>
/// <param name="Completed">When it was told.</param>
internal readonly record struct QueueEvent(string Function, QueuedRecord Record, Outcome Outcome, long Invoked, long Completed)
{
    public long Token => Record.Token;
}
