using ClusterLog.Broker.State.Queues;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Retention;

/// <summary>What retention needs of its partition. Used on the group's shard only.</summary>
internal interface IRetentionHost : IQueueHost
{
    /// <summary>
    /// The time for deleting and expiring records, in Unix milliseconds. A majority of clocks has reached it.
    /// </summary>
    long ConfirmedNow { get; }

    RecordAges Ages { get; }

    DelayIndex Delays { get; }

    /// <summary>Created on first use.</summary>
    DueLength DueLength { get; }

    /// <summary>The queues if they exist, without creating them.</summary>
    PartitionQueues? ExistingQueues { get; }

    /// <summary>The existing queues; creates none.</summary>
    IReadOnlyCollection<PartitionQueue> OpenQueues { get; }

    /// <summary>How far records have expired while scheduled work holds the start offset back; otherwise 0.</summary>
    long ExpiredTo { get; }

    /// <summary>The oldest offset that consumers can read.</summary>
    long FirstOffset { get; }

    /// <summary>The oldest offset that workers can read.</summary>
    long FirstWorkOffset { get; }

    /// <summary>Proposes a new start offset.</summary>
    void ProposeStart(Proposal proposal, long startOffset);
}
