using System.Collections.Concurrent;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Machines;

/// <summary>What the shards share, with what only this broker's state machines need. Thread safe.</summary>
internal sealed class MachineServices : ShardServices
{
    public required BrokerMetrics Metrics { get; init; }

    /// <summary>Null if stalls are not measured.</summary>
    public StallMonitor? Stalls { get; init; }

    /// <summary>Whether a subscription was declared through AMQP. Its TTL and length follow RabbitMQ's rules.</summary>
    public Func<string, bool> HasExactLimits { get; init; } = static _ => false;

    /// <summary>Says whether brokers empty a topic into an exchange: its dead letters or delayed messages.</summary>
    public Func<string, bool> IsForwarded { get; init; } = static _ => false;

    /// <summary>
    /// By queue, how many of its dead letters wait for their exchange. It has only the queues that are led here, and
    /// whose length includes those letters.
    /// </summary>
    public ConcurrentDictionary<LogIndex, long> UnroutedLetters { get; } = [];

    /// <summary>Says whether a topic's queue is about to be deleted if it is empty.</summary>
    public Func<string, bool> IsSealed { get; init; } = static _ => false;

    /// <summary>Says how often the cluster has been recovered from a lost majority.</summary>
    public Func<int> Recoveries { get; init; } = static () => 0;

    /// <summary>Says whether a broker session has ended, as far as this broker has heard.</summary>
    public Func<long, bool> HasSessionEnded { get; init; } = static _ => false;

    /// <summary>
    /// Told, perhaps more than once, that a partition's log says what durability it has as of a metadata entry; on the
    /// shard's thread of the replica that leads it.
    /// </summary>
    public Action<GroupId, LogIndex> OnDurabilityReached { get; init; } = static (_, _) => { };

    /// <summary>How many records of a partition may be outstanding in the queues of all its subscriptions.</summary>
    public int QueueRecordsMax { get; init; } = 100_000;

    /// <summary>Bytes of batches that wait for room in their partitions, of all that there are.</summary>
    public ByteBudget BytesHeld { get; init; } = new(64L << 20);

    /// <summary>
    /// How many bytes of a partition's state may say which records are aside in the queues of all its subscriptions.
    /// </summary>
    public int AsideBytesMax { get; init; } = 8 << 20;

    /// <summary>
    /// Told, again and again while there are any, of a partition and a subscription whose queue there has dead letters
    /// to send; on the shard's thread of the replica that leads it.
    /// </summary>
    public Action<GroupId, LogIndex> OnDeadLetters { get; init; } = static (_, _) => { };

    /// <summary>How much a leader knows of each queue whose records do not go by their offsets.</summary>
    public BacklogSizes Backlogs { get; init; } = new();

    public FailureDetails FailureDetails { get; } = new();

    /// <summary>
    /// Told, again and again while there is any, of a partition and a subscription whose queue there has something to
    /// be read from the log; on the shard's thread of the replica that leads it.
    /// </summary>
    public Action<GroupId, LogIndex> OnToSort { get; init; } = static (_, _) => { };

    /// <summary>Told likewise of a queue that has delayed records which are due soon.</summary>
    public Action<GroupId, LogIndex> OnDueSoon { get; init; } = static (_, _) => { };

    /// <summary>How many message ids of a partition are in memory, about, where there is an archive.</summary>
    public int MessageIdsInMemoryMax { get; init; } = 100_000;

    /// <summary>Asks the leaders of parent partitions, after a pause.</summary>
    public Func<IReadOnlyList<ParentQuestion>, TimeSpan, Task<ParentAnswer[]>> AskParents { get; init; } =
        static (_, _) => throw new InvalidOperationException("This broker has no probe for parent partitions.");

    /// <summary>Asks them which keys a subscription holds back, after a pause.</summary>
    public Func<IReadOnlyList<ParentQuestion>, TimeSpan, Task<HeldKeys[]>> AskHeldKeys { get; init; } =
        static (_, _) => throw new InvalidOperationException("This broker has no probe for parent partitions.");

    public override void CountElection() => Metrics.Campaigned();

    public override void CountLeaderChange() => Metrics.BecameLeader();

    public override void ObserveTurn(TimeSpan elapsed, TimeSpan pausedBefore) =>
        Stalls?.ObserveTurn(elapsed, pausedBefore, GC.GetTotalPauseDuration());
}

internal static class MachineServicesExtensions
{
    /// <summary>The services of the broker that holds this replica.</summary>
    public static MachineServices Host(this Replica replica) => (MachineServices)replica.Services;
}
