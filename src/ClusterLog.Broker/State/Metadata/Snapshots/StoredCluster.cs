using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The cluster's id and its members, in <see cref="StoredMetadata"/>.</summary>
[WireRecord]
internal sealed partial record StoredCluster(
    long Id, IReadOnlyList<int> Founders, IReadOnlyList<int> Voters, IReadOnlyList<KeyValuePair<int, long>> Removed)
{
    public static StoredCluster None { get; } = new(0, [], [], []);

    [WireOptional]
    public IReadOnlyList<StoredRecovery> Recoveries { get; init; } = [];

    public static StoredCluster Of(MetadataSnapshot snapshot) =>
        new(snapshot.ClusterId, snapshot.Founders, snapshot.MetadataVoters, [.. snapshot.Removed])
        {
            Recoveries = snapshot.Recoveries.ConvertAll(
                one => new StoredRecovery(one.FormerClusterId, one.Survivors, one.Lost)),
        };

    public MetadataSnapshot AddTo(MetadataSnapshot snapshot) => snapshot with
    {
        ClusterId = Id,
        Founders = [.. Founders],
        MetadataVoters = [.. Voters],
        Removed = snapshot.Removed.SetItems(Removed),
        Recoveries = [.. Recoveries.Select(one => new ClusterRecovery(one.FormerId, [.. one.Survivors], one.Lost))],
    };
}

[WireRecord]
internal sealed partial record StoredRecovery(
    long FormerId, IReadOnlyList<int> Survivors, [WireField(Inline = true)] ImmutableArray<LostBroker> Lost);

[WireRecord]
internal sealed partial record StoredBroker(
    int Id,
    string ClientHost,
    int ClientPort,
    string PeerAddress,
    string HttpAddress,
    string Version,
    long DirectoryId,
    LogIndex DirectorySince,
    [WireOptional] BrokerState State = BrokerState.Active,
    [WireOptional(WithPrevious = true)] string Rack = "",
    [WireOptional] string KafkaAddress = "",
    [WireOptional] string LeaderRacks = "")
{
    public static StoredBroker Of(BrokerInfo broker) => new(
        broker.BrokerId, broker.ClientHost, broker.ClientPort, broker.PeerAddress, broker.HttpAddress, broker.Version,
        broker.DirectoryId, broker.DirectorySince, broker.State, broker.Rack, broker.KafkaAddress,
        broker.LeaderRacks);

    public BrokerInfo ToInfo() => new(Id, ClientHost, ClientPort, PeerAddress, HttpAddress, Version, DirectoryId)
    {
        DirectorySince = DirectorySince,
        State = State,
        Rack = Rack,
        KafkaAddress = KafkaAddress,
        LeaderRacks = LeaderRacks,
    };
}
