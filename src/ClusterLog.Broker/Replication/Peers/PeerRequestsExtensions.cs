namespace ClusterLog.Broker.Replication.Peers;

/// <summary>Typed requests to peers.</summary>
internal static class PeerRequestsExtensions
{
    /// <summary>Null if the peer is unavailable, or does not know the request.</summary>
    public static async Task<T?> TryAskAsync<T>(
        this IPeerRequests peers,
        int broker,
        ReadOnlyMemory<byte> request,
        TimeSpan timeout,
        CancellationToken cancellationToken)
        where T : class, IPeerMessage<T>
    {
        try
        {
            return PeerMessage.Decode<T>(await peers.RequestAsync(new(broker), request, timeout, cancellationToken));
        }
        catch (PeerUnavailableException)
        {
            return null;
        }
    }
}
