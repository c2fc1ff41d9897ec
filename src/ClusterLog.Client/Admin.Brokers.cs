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

    /// <summary>Lists the brokers of the cluster, ordered by id, as one of them knows them.</summary>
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
    /// Says that a broker is to leave: nothing new is placed on it, and what it holds moves away. Completes when that is
    /// committed; <see cref="ListBrokersAsync"/> tells how much is left. Asked again, it changes nothing.
    /// </summary>
    public Task DrainBrokerAsync(BrokerId broker, CancellationToken cancellationToken = default) =>
        AlterBrokerAsync(broker, Draining, cancellationToken);

    /// <summary>Says that a broker stays after all. What has moved away does not come back by itself.</summary>
    public Task UndrainBrokerAsync(BrokerId broker, CancellationToken cancellationToken = default) =>
        AlterBrokerAsync(broker, Active, cancellationToken);

    /// <summary>
    /// Takes a broker out of the cluster, which refuses it from then on. Fails with
    /// <see cref="ErrorCode.BrokerNotEmpty"/>, and a list, while it holds replicas. Asked again, it changes nothing.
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
