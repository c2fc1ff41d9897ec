using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Clocks;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Raft;
using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Replication.Shards;

/// <summary>What the shards of one broker share. Everything in it is safe to use from any thread.</summary>
internal sealed class ShardServices
{
    public required StorageSet Storage { get; init; }

    public required IReplicaTransport Peers { get; init; }

    public PeerDisks PeerDisks { get; } = new();

    public required LeaderTable Leaders { get; init; }

    public required IColdReads ColdReads { get; init; }

    public required BrokerMetrics Metrics { get; init; }

    /// <summary>Null if stalls are not measured.</summary>
    public StallMonitor? Stalls { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>The time of day for replicated state and for deletions.</summary>
    public ClusterClock Clock => field ??= ClusterClock.Of(Time);

    public required RaftOptions Raft { get; init; }

    public ShardPacing Pacing { get; init; } = new();

    public CheckpointOptions Checkpoints { get; init; } = new();

    /// <summary>Follows what replicas apply; none where nobody does.</summary>
    public IAppliedObserver? Applied { get; init; }

    /// <summary>What may be read from disk for replicas that are coming in; null for no limit.</summary>
    public CatchUpBudget? CatchUp { get; init; }

    /// <summary>Gives the cluster's feature level, as far as this broker has heard.</summary>
    public Func<int> FeatureLevel { get; init; } = static () => Foundation.Features.FeatureLevel.First;

    /// <summary>Whether a subscription was declared through AMQP. Its TTL and length follow RabbitMQ's rules.</summary>
    public Func<string, bool> IsAmqpQueue { get; init; } = static _ => false;

    /// <summary>Says whether a topic's queue is about to be deleted if it is empty.</summary>
    public Func<string, bool> IsSealed { get; init; } = static _ => false;

    /// <summary>Says whether a broker session has ended, as far as this broker has heard.</summary>
    public Func<long, bool> HasSessionEnded { get; init; } = static _ => false;

    /// <summary>Names a Raft group in messages.</summary>
    public Func<GroupId, string> NameOf { get; init; } = GroupNames.ByDirectory;

    public required ILogger Logger { get; init; }

    /// <summary>Told of a replica that has met damage, and has stopped; on its shard's thread.</summary>
    public Action<Replica, string> OnDamaged { get; init; } = static (_, _) => { };

    /// <summary>
    /// Told of a replica that has stopped since its directory failed, while others have not; on its shard's thread.
    /// </summary>
    public Action<Replica, string> OnDirectoryFailed { get; init; } = static (_, _) => { };

    /// <summary>The metadata replica has stopped for another reason than corruption. On its shard.</summary>
    public Action<Exception> OnMetadataFailed { get; init; } = static _ => { };

    /// <summary>
    /// Told, perhaps more than once, that the members of a group are those of an assignment, for good; on the shard's thread of
    /// the replica that leads it.
    /// </summary>
    public Action<GroupId, LogIndex> OnAssignmentReached { get; init; } = static (_, _) => { };

    /// <summary>
    /// Told, perhaps more than once, that a partition's log says what durability it has as of a metadata entry; on the shard's
    /// thread of the replica that leads it.
    /// </summary>
    public Action<GroupId, LogIndex> OnDurabilityReached { get; init; } = static (_, _) => { };

    /// <summary>How many records of a partition may be outstanding in the queues of all its subscriptions.</summary>
    public int QueueRecordsMax { get; init; } = 100_000;

    /// <summary>Bytes of batches that wait for room in their partitions, of all that there are.</summary>
    public ByteBudget BytesHeld { get; init; } = new(64L << 20);

    /// <summary>How many bytes of a partition's state may say which records are aside in the queues of all its subscriptions.</summary>
    public int AsideBytesMax { get; init; } = 8 << 20;

    /// <summary>
    /// Told, again and again while there are any, of a partition and a subscription whose queue there has dead letters to send; on the
    /// shard's thread of the replica that leads it.
    /// </summary>
    public Action<GroupId, LogIndex> OnDeadLetters { get; init; } = static (_, _) => { };

    /// <summary>How much a leader knows of each queue whose records do not go by their offsets.</summary>
    public BacklogSizes Backlogs { get; init; } = new();

    /// <summary>
    /// Told, again and again while there is any, of a partition and a subscription whose queue there has something to be read from the
    /// log; on the shard's thread of the replica that leads it.
    /// </summary>
    public Action<GroupId, LogIndex> OnToSort { get; init; } = static (_, _) => { };

    /// <summary>Told likewise of a queue that has delayed records which are due soon.</summary>
    public Action<GroupId, LogIndex> OnDueSoon { get; init; } = static (_, _) => { };

    /// <summary>How many message ids of a partition are in memory, about, where there is an archive.</summary>
    public int MessageIdsInMemoryMax { get; init; } = 100_000;

    /// <summary>Told, perhaps more than once, when every directory has failed: the broker cannot go on.</summary>
    public required Action<Exception> OnStorageFailed { get; init; }
}
