using ClusterLog.Broker.Controllers.Compaction.Keys;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Sockets;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Watching;
using ClusterLog.Protocol.Frames;
using ClusterLog.Raft;
using ClusterLog.Storage;
using ClusterLog.Storage.Payloads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Native;

/// <summary>What the handlers of client requests share. Everything in it is safe to use from any thread.</summary>
internal sealed class ClientServices
{
    public required BrokerOptions Options { get; init; }

    public required ShardSet Shards { get; init; }

    public required IMetadataGroup Metadata { get; init; }

    public required MetadataService MetadataService { get; init; }

    public required LeaderTable Leaders { get; init; }

    /// <summary>Clients that wait for changes of the metadata and of leaders.</summary>
    public required MetadataWatches Watches { get; init; }

    public required PeerMesh Peers { get; init; }

    public required StorageSet Storage { get; init; }

    /// <summary>Slows down the reading of connections that bring much.</summary>
    public required ReadThrottle Throttle { get; init; }

    /// <summary>Has producers take turns once enough batches are under way.</summary>
    public required ProduceWindow ProduceWindow { get; init; }

    /// <summary>Where batches come in.</summary>
    public required PayloadMemory Payloads { get; init; }

    public required BrokerMetrics Metrics { get; init; }

    /// <summary>What comes into each topic and goes out of it.</summary>
    public TrafficTable Traffic { get; } = new();

    /// <summary>Bytes of produce requests accepted and not answered.</summary>
    public required ByteBudget BytesWaiting { get; init; }

    /// <summary>Bytes of frames half received and of fetched records not taken, of all connections.</summary>
    public required ByteBudget BytesBuffered { get; init; }

    public required ColdFetches ColdFetches { get; init; }

    /// <summary>Has delayed records that are due soon.</summary>
    public required ReadAhead ReadAhead { get; init; }

    public required KeyIndex Keys { get; init; }

    public required GroupServices Groups { get; init; }

    /// <summary>The source of randomness for works on the shard of a group, to be used on its thread alone.</summary>
    public required Func<GroupId, Random> RandomOf { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Logger { get; init; }

    /// <summary>How the broker is.</summary>
    public HealthMonitor? Health { get; init; }

    /// <summary>When the broker started, as a time stamp.</summary>
    public required long StartedAt { get; init; }

    /// <summary>True once the broker has begun to stop: new work is refused with ShuttingDown.</summary>
    public bool IsStopping { get; set; }

    /// <summary>Makes a probe for the current feature level.</summary>
    public PartitionProbe NewProbe() => new(Options.BrokerId, Shards, Leaders, Peers, Metadata.Snapshot.FeatureLevel);

    /// <summary>Where clients reach the leader of a group, where that is another broker and known.</summary>
    public LeaderHint? HintOf(GroupId group)
    {
        var (leader, term) = Leaders.LeaderOf(group);
        return HintOf(leader, term);
    }

    /// <summary>Where clients reach a leader, where that is another broker and known.</summary>
    public LeaderHint? HintOf(ReplicaId leader, Term term) =>
        leader.Value != Options.BrokerId && Metadata.Snapshot.Brokers.TryGetValue(leader.Value, out var broker)
            ? new LeaderHint(broker.BrokerId, term.Value, broker.ClientHost, broker.ClientPort)
            : null;
}
