using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Machines;

/// <summary>The state machine of a partition that the metadata has placed: one of records, or one of the brokers' own.</summary>
internal interface IPartitionMachine : IStateMachine
{
    /// <summary>The partition as the metadata describes it now. The shard's thread.</summary>
    PartitionInfo Address { get; }

    /// <summary>The replica that drives this state; set once, before anything else is called.</summary>
    Replica Replica { get; set; }

    /// <summary>The metadata describes the partition otherwise now.</summary>
    void Follow(PartitionInfo address);
}
