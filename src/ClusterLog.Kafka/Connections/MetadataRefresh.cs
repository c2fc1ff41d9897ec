using ClusterLog.Broker.Hosting.Connections;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Connections;

/// <summary>
/// Closes a connection when a topic that its client knows has grown. The protocol cannot tell a client that, but
/// clients fetch metadata when a connection closes. Every request that was started is answered first. Thread safe.
/// </summary>
internal sealed class MetadataRefresh(KafkaConnection connection, Action close)
{
    /// <summary>How long to wait for a moment without requests, when a close makes the client repeat nothing.</summary>
    private static readonly TimeSpan IdleWait = TimeSpan.FromMilliseconds(100);

    /// <summary>Lets the client read the last responses before its further requests reset the connection.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(10);

    private volatile bool _dropsRequests;

    public KnownTopics Topics { get; } = new();

    /// <summary>Set if a close would lose records or leases, or fail a call that the client does not retry.</summary>
    public bool IsSpared { get; set; }

    /// <summary>Whether new requests are not started. The client sends them again on its next connection.</summary>
    public bool DropsRequests => _dropsRequests;

    /// <summary>Null until the close has begun. It never fails.</summary>
    public Task? Closing { get; private set; }

    /// <summary>Called by one thread at a time.</summary>
    public void OnGrowing(TopicInfo topic)
    {
        if (!IsSpared && Closing is null && Topics.MayContain(topic.Name) && LeavesTheClientRunning(topic))
        {
            Closing = CloseAsync(connection.Window, connection.Services.Time);
        }
    }

    // Only one of several brokers disconnects such a client.
    private bool LeavesTheClientRunning(TopicInfo topic)
    {
        var services = connection.Services;
        var leadsFirst = services.Leaders.LeaderOf(topic.Partitions[0].Group).Leader.Value == services.Options.BrokerId;
        return !connection.Software.MayExitWhenDisconnected
            || (leadsFirst && services.Metadata.Snapshot.Brokers.Count > 1);
    }

    private async Task CloseAsync(RequestWindow window, TimeProvider time)
    {
        await window.WhenEmptyAsync().WaitAsync(IdleWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (IsSpared)
        {
            return;
        }

        _dropsRequests = true;
        do
        {
            await window.WhenEmptyAsync();
            await Task.Delay(Linger, time);
        }
        while (!window.IsEmpty);

        close();
    }
}
