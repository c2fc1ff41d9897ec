using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Asks all connected brokers to reach a metadata version, to elect a new topic's leaders, or for their <see cref="QueueActivity"/>. Thread safe.
/// <code>
/// request   [16, version, wantsActivity, newTopic or ""]
/// response  [id, ageMs, id, ageMs ...]
/// </code>
/// </summary>
internal sealed class CatalogPeers(IMetadataGroup metadata, IPeerRequests peers, IShards shards, TimeProvider time)
{
    public static readonly PeerCall<CatalogPeerRequest, ActivityResponse> Call = new(16, ResponseLayout.Bare);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    public QueueActivity Activity { get; } = new(time);

    /// <summary>Waits until the other brokers have applied a version. One that does not answer in time is left to catch up.</summary>
    public Task SyncAsync(LogIndex version, CancellationToken cancellationToken) => AskAllAsync(version, wantsActivity: false, "", cancellationToken);

    /// <summary>
    /// Whether no other broker's <see cref="SyncAsync"/> can have left this one behind: all are connected, and a change
    /// that it lacks is too young for their wait to have timed out.
    /// </summary>
    /// <param name="age">The time since this broker's metadata was last known to be current.</param>
    public bool IsAwaited(int brokerId, TimeSpan age) => age < AnswerTimeout * 2 / 3
        && metadata.Snapshot.Brokers.Keys.All(broker => broker == brokerId || peers.IsConnected(new(broker)));

    /// <summary>Starts the first elections of a topic that all brokers know, which would otherwise wait for two ticks.</summary>
    public Task ElectAsync(string newTopic, CancellationToken cancellationToken) =>
        Task.WhenAll(CampaignAsync(newTopic), AskAllAsync(LogIndex.Zero, wantsActivity: false, newTopic, cancellationToken));

    /// <summary>Merges the other brokers' activity into this one's. False if a connected broker did not answer.</summary>
    public Task<bool> CollectAsync(CancellationToken cancellationToken) => AskAllAsync(LogIndex.Zero, wantsActivity: true, "", cancellationToken);

    public async Task<ActivityResponse> AnswerAsync(CatalogPeerRequest request, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(AnswerTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await metadata.WaitForVersionAsync(request.Version, either.Token);
        await CampaignAsync(request.NewTopic);
        return request.WantsActivity
            ? new([.. Activity.Ages.SelectMany(static seen => new[] { seen.Id, seen.AgeMs })])
            : new([]);
    }

    private Task<bool[]> CampaignAsync(string topic) => Task.WhenAll(
        (metadata.Snapshot.Topics.GetValueOrDefault(topic)?.Partitions ?? []).Select(partition => shards.AskAsync(partition.Group, shard =>
        {
            shard.Find(partition.Group)?.CampaignIfNew();
            return true;
        })));

    private async Task<bool> AskAllAsync(LogIndex version, bool wantsActivity, string newTopic, CancellationToken cancellationToken)
    {
        var request = new CatalogPeerRequest(version, wantsActivity, newTopic);
        var connected = metadata.Snapshot.Brokers.Keys.Select(static broker => new ReplicaId(broker)).Where(peers.IsConnected);
        var answered = await Task.WhenAll(connected.Select(peer => AskAsync(peer, request, cancellationToken)));
        return !answered.Contains(false);
    }

    private async Task<bool> AskAsync(ReplicaId peer, CatalogPeerRequest request, CancellationToken cancellationToken)
    {
        var response = await Call.TryAskAsync(peers, peer, request, AnswerTimeout, cancellationToken);
        var ages = response?.IdsAndAges ?? [];
        for (var i = 0; i + 1 < ages.Count; i += 2)
        {
            Activity.Add(ages[i], ages[i + 1]);
        }

        return response is not null;
    }
}

[WireRecord]
internal sealed partial record CatalogPeerRequest(LogIndex Version, bool WantsActivity, string NewTopic)
    : IPeerMessage<CatalogPeerRequest>;

[WireRecord]
internal sealed partial record ActivityResponse(IReadOnlyList<long> IdsAndAges) : IPeerMessage<ActivityResponse>;
