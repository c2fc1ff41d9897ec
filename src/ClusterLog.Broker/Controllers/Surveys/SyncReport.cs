using ClusterLog.Broker.Controllers.Metering;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>
/// What a broker tells its peers about itself, and about the replicas that it knows to be out of sync: its own, and the
/// followers of the groups that it leads. A report replaces the sender's previous one. Readers skip appended fields.
/// <code>
/// request   [24, fitness, [[group, brokerId, health, entriesBehind?, bytesBehind?] ...],
///            [[tenant, brokerId, isOnlyCopy, bytes, deleted] ...]]
/// response  empty
/// </code>
/// </summary>
[WireRecord]
internal sealed partial record SyncReport(
    [WireField(Defined = true)] BrokerFitness Fitness, IReadOnlyList<SyncEntry> Replicas) : IPeerMessage<SyncReport>
{
    public static readonly PeerCall<SyncReport, NoFields> Call = new(24, ResponseLayout.Bare);

    /// <summary>The tenants' stored bytes. Null, and left out, while the sender knows of no tenant.</summary>
    [WireOptional]
    public IReadOnlyList<TenantBytes>? Tenants { get; init; }
}

/// <summary>A replica that is not in sync.</summary>
[WireRecord]
internal readonly partial record struct SyncEntry(
    GroupId Group, int Broker, [WireField(Defined = true)] ReplicaHealth Health)
{
    /// <summary>The entries that it lacks. Only a leader knows, and it tells only of connected followers.</summary>
    [WireOptional]
    public long EntriesBehind { get; init; }

    /// <summary>Their approximate size.</summary>
    [WireOptional]
    public long BytesBehind { get; init; }
}
