using System.Net.Sockets;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Transports;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>Connects to the peers' advertised client addresses, as a client would. One round at a time.</summary>
/// <param name="canConnect">Tries one broker's address.</param>
internal sealed class ClientPortProbe(
    Func<MetadataSnapshot> metadata, IPeerRequests peers, Func<BrokerInfo, CancellationToken, Task<bool>> canConnect)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private BrokerInfo[] _failed = [];
    private volatile BrokerInfo[] _closed = [];

    // Until then, a failure may only mean that this broker is outside the clients' network.
    private bool _hasReachedAny;

    /// <summary>Tries the Kafka addresses in place of the native ones.</summary>
    public bool IsKafka { get; init; }

    /// <summary>The connected peers that have failed twice in a row at their current address. Any thread.</summary>
    public IEnumerable<int> Closed => _closed.Where(one => Targets().Contains(one)).Select(one => one.BrokerId);

    public static async Task<bool> CanConnectAsync(
        BrokerInfo broker, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await using var connection =
                await ConnectionTransport.ConnectAsync(broker.ClientHost, broker.ClientPort, layer: null, either.Token);
            return true;
        }
        catch (Exception error) when (error is SocketException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }

    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var brokers = Targets()
            .Where(one => peers.IsConnected(new ReplicaId(one.BrokerId)) && !IsPortMapped(one))
            .ToList();
        var results = await Task.WhenAll(brokers.Select(one => canConnect(one, cancellationToken)));
        BrokerInfo[] failed = [.. brokers.Where((_, i) => !results[i])];
        _hasReachedAny |= failed.Length < brokers.Count;
        _closed = _hasReachedAny ? [.. failed.Intersect(_failed)] : [];
        _failed = failed;
    }

    private IEnumerable<BrokerInfo> Targets()
    {
        foreach (var broker in metadata().Brokers.Values)
        {
            if (!IsKafka)
            {
                yield return broker;
            }
            else if (ListenAddress.TryParse(broker.KafkaAddress, out var kafka))
            {
                yield return broker with { ClientHost = kafka.Host, ClientPort = kafka.Port };
            }
        }
    }

    /// <summary>A container may advertise a port on its host's loopback address, which is not this broker's.</summary>
    private static bool IsPortMapped(BrokerInfo broker) =>
        IsLocal(new(broker.ClientHost, broker.ClientPort))
        && ListenAddress.TryParse(broker.PeerAddress, out var peer) && !IsLocal(peer);

    // Most resolvers map such a name to loopback. That is enough to skip a probe, but not to call a listener private.
    private static bool IsLocal(ListenAddress address) =>
        address.IsLoopback || address.Host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);
}
