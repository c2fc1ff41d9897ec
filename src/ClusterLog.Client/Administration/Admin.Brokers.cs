using ClusterLog.Client.Connections;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>Brokers.</content>
public sealed partial class Admin
{
    private const int Active = 0;
    private const int Draining = 1;

    /// <summary>Lists the cluster's brokers, ordered by id, as reported by one broker.</summary>
    public async Task<IReadOnlyList<BrokerDescription>> ListBrokersAsync(CancellationToken cancellationToken = default)
    {
        var response = await _access.RetryAsync(
            token => _access.CallAnyOnceAsync<ListBrokersRequest, ListBrokersResponse>(new ListBrokersRequest(), token),
            cancellationToken).ConfigureAwait(false);
        return
        [
            .. response.Brokers.OrderBy(broker => broker.Id).Select(broker => new BrokerDescription(
                new BrokerId(broker.Id),
                new BrokerAddress(broker.Host, broker.Port).ToString(),
                broker.PeerAddress,
                broker.Rack,
                broker.State == Draining,
                broker.Version,
                broker.Replicas,
                broker.Leaders,
                broker.Votes,
                broker.Id == response.ControllerId,
                broker.Connected)
            {
                LowestFeatureLevel = broker.LevelLowest,
                HighestFeatureLevel = broker.LevelHighest,
                ClusterFeatureLevel = response.FeatureLevel,
            }),
        ];
    }

    /// <summary>
    /// Starts draining a broker: it gets no new replicas, and its replicas move to other brokers. Completes when the
    /// change is committed; use <see cref="ListBrokersAsync"/> to see how many replicas remain. Idempotent.
    /// </summary>
    public Task DrainBrokerAsync(BrokerId broker, CancellationToken cancellationToken = default) =>
        AlterBrokerAsync(broker, Draining, cancellationToken);

    /// <summary>Stops draining a broker. Replicas that have already moved do not move back automatically.</summary>
    public Task UndrainBrokerAsync(BrokerId broker, CancellationToken cancellationToken = default) =>
        AlterBrokerAsync(broker, Active, cancellationToken);

    /// <summary>
    /// Removes a broker from the cluster, which rejects it from then on. While the broker has replicas, fails with
    /// <see cref="ErrorCode.BrokerNotEmpty"/> and a message that lists them. Idempotent.
    /// </summary>
    public Task RemoveBrokerAsync(BrokerId broker, CancellationToken cancellationToken = default)
    {
        var request = new RemoveBrokerRequest(broker.Value, _access.BrokerTimeoutMs);
        return _access.RetryAsync(
            token => _access.CallAnyOnceAsync<RemoveBrokerRequest, RemoveBrokerResponse>(request, token), cancellationToken);
    }

    /// <summary>The brokers that a rebalance would use, but has to leave out because they are unreachable.</summary>
    internal static BrokerId[] SkippedByRebalance(IEnumerable<BrokerDescription> brokers) =>
        [.. brokers.Where(static one => !one.IsConnected && !one.IsDraining).Select(static one => one.Id)];

    /// <summary>Gets every broker's summary, and only the selected replicas. Cheap enough to poll in a large cluster.</summary>
    internal Task<ClusterStatus> PollStatusAsync(IReadOnlyList<string> topics, int unhealthyMax, CancellationToken cancellationToken) =>
        StatusCollector.PollAsync(_access, new() { Topics = topics, UnhealthyMax = unhealthyMax }, TimeSpan.FromSeconds(3), cancellationToken);

    /// <summary>Gets the leader and replicas of every partition that the caller may describe.</summary>
    internal Task<MetadataResponse> ListPlacementsAsync(CancellationToken cancellationToken) => _access.RetryAsync(
        token => _access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(new MetadataRequest(null), token), cancellationToken);

    private Task<AlterBrokerResponse> AlterBrokerAsync(BrokerId broker, int state, CancellationToken cancellationToken)
    {
        var request = new AlterBrokerRequest(broker.Value, state, _access.BrokerTimeoutMs);
        return _access.RetryAsync(
            token => _access.CallAnyOnceAsync<AlterBrokerRequest, AlterBrokerResponse>(request, token), cancellationToken);
    }
}
