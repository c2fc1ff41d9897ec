using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Queues;

/// <summary>What queues read of their partition. Used on the group's shard only.</summary>
internal interface IQueueHost
{
    PartitionInfo Address { get; }

    Replica Replica { get; }

    /// <summary>Created on first use.</summary>
    PartitionQueues Queues { get; }

    RecordEstimator Estimator { get; }

    RecordCounter Records { get; }

    /// <summary>Whether this replica leads and accepts proposals.</summary>
    bool IsServing { get; }

    /// <summary>The oldest offset that is not trimmed.</summary>
    long StartOffset { get; }

    /// <summary>The offset after the last committed record.</summary>
    long HighWatermark { get; }

    /// <summary>Records from here on may belong to open transactions, and are not sorted yet.</summary>
    long StableOffset { get; }

    AbortedOffsets Aborted { get; }

    /// <summary>The deleted records above the start offset.</summary>
    FreedOffsets Freed { get; }

    /// <summary>The offset of the first batch with delivery options; <see cref="long.MaxValue"/> for none.</summary>
    long DeliveriesFrom { get; }

    /// <summary>No record from this offset on has a delay.</summary>
    long DelaysEnd { get; }

    /// <summary>The total size of all applied batches.</summary>
    long SizeBytes { get; }

    /// <summary>The offsets that <see cref="SizeBytes"/> counts: all, except those that a mirror never copied.</summary>
    long SizedOffsets { get; }

    /// <summary>The current time in Unix milliseconds.</summary>
    long UnixNow { get; }

    /// <summary>The offsets that named consumers and reads by record id skip; null without record ids.</summary>
    HiddenOffsets? Hidden { get; }

    /// <summary>The manifest, if an offset is below the local log of a tiered partition; otherwise null.</summary>
    RemoteManifest? RemoteAt(long offset);

    /// <summary>On a serving leader: whether clients may write or delete. A mirror fails the write instead.</summary>
    bool Admits(Waiting write);
}
