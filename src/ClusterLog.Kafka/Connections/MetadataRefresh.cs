using System.Collections;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Connections;

/// <summary>
/// Makes a client fetch metadata when a topic that it uses has grown, by closing its connection while that is idle.
/// A request may be on the wire even then, so this is done only to clients that are known to retry it correctly.
/// </summary>
internal sealed class MetadataRefresh(KafkaConnection connection)
{
    /// <summary>The time for the other brokers to hear of the growth, because the client may ask any of them.</summary>
    private static readonly TimeSpan SpreadTime = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan IdleCheckInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>While a growth lasts, a producer is closed again at this age: it may have missed it.</summary>
    private static readonly TimeSpan RepeatAge = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly long _connectedAt = connection.Services.Time.GetTimestamp();

    // By the hashes of the names, so that it is bounded. A collision only closes one more connection.
    private readonly BitArray _topics = new(4096);

    /// <summary>The throttle time for responses. Java's client obeys it, so even a busy connection gets idle.</summary>
    public int PauseMs { get; private set; }

    /// <summary>Returns whether the producer can be hurried. Idempotence proves that it retries.</summary>
    public bool OnProduce(TopicInfo topic, bool isIdempotent)
    {
        if (!isIdempotent || !connection.Software.KeepsBatches)
        {
            return false;
        }

        _topics[BitOf(topic.Name)] = true;
        if (topic.Config.Splits is not { Last.IsPending: true })
        {
            return true;
        }

        if (connection.Services.Time.GetElapsedTime(_connectedAt) > RepeatAge)
        {
            OnGrowing(topic);
        }

        return ClosingBroker(topic) is not null;
    }

    /// <summary>Java's consumer is the only one that assigns partitions without fetching metadata first.</summary>
    public void OnFetch(string? name, Guid id)
    {
        if (connection.Software.IsJava && (ClusterLookup.TopicNameOf(connection.Services, id) ?? name) is { } topic)
        {
            _topics[BitOf(topic)] = true;
        }
    }

    /// <summary>Any thread may call it.</summary>
    public void OnGrowing(TopicInfo topic)
    {
        if (_topics[BitOf(topic.Name)] && ClosingBroker(topic) == connection.Services.Options.BrokerId)
        {
            _wanted.TrySetResult();
        }
    }

    /// <summary>Ends when it has closed the connection, or is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await _wanted.Task.WaitAsync(cancellationToken);
        await Task.Delay(SpreadTime, connection.Services.Time, cancellationToken);
        PauseMs = 100;
        while (!connection.TryCloseIdle("A topic has grown, so the client must fetch metadata."))
        {
            await Task.Delay(IdleCheckInterval, connection.Services.Time, cancellationToken);
            await connection.Window.WhenEmptyAsync();
        }
    }

    private int BitOf(string topic) => topic.GetHashCode(StringComparison.Ordinal) & (_topics.Length - 1);

    // librdkafka fetches metadata only over a connection that stays open, and kcat exits when it has none left.
    // So one of the parents' leaders closes, and only if there is another.
    private int? ClosingBroker(TopicInfo topic)
    {
        if (connection.Software.IsJava)
        {
            return connection.Services.Options.BrokerId;
        }

        var leaders = topic.Partitions.Take(topic.Config.Splits!.Last.From)
            .Select(parent => connection.Services.Leaders.LeaderOf(parent.Group).Leader)
            .Where(static leader => !leader.IsNone)
            .Select(static leader => leader.Value)
            .ToHashSet();
        return leaders.Count > 1 ? leaders.Min() : null;
    }
}
