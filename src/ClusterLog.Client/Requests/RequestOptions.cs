using ClusterLog.Client.Requests;

namespace ClusterLog.Client;

/// <summary>
/// Options for sending a request and waiting for its reply; see
/// <see cref="ClusterLogClient.RequestAsync(string, ReadOnlyMemory{byte}, RequestOptions, CancellationToken)"/>.
/// </summary>
public sealed record RequestOptions
{
    // What timers take, and far beyond what anybody waits for.
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMilliseconds(int.MaxValue);

    /// <summary>
    /// How long to wait for the reply; default 5 s. Responders do not start processing a request after this deadline,
    /// which they check against their own clock.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The topic for replies. The default, <c>replies</c>, is created by the first request if it does not exist, with
    /// <c>durability=memory</c> and a retention of 10 minutes. Any other topic must already exist. Clients can share a
    /// reply topic: each reads one of its partitions, starting with its first request. The topic determines the reply's
    /// durability. With <c>durability=disk</c>, the reply is on disk on a majority of replicas before the request is
    /// acknowledged. With <c>memory</c>, it does not wait for disk and may be lost if several brokers fail at once.
    /// </summary>
    public string ReplyTopic { get; init; } = Inbox.Topic;

    /// <summary>The request's key; see <see cref="ProducerRecord.Key"/>.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>The request's headers; see <see cref="ProducerRecord.Headers"/>.</summary>
    public IReadOnlyList<RecordHeader>? Headers { get; init; }

    /// <summary>The request's priority; see <see cref="ProducerRecord.Priority"/>.</summary>
    public byte Priority { get; init; }

    /// <summary>The request's routing key; see <see cref="ProducerRecord.RoutingKey"/>.</summary>
    public string? RoutingKey { get; init; }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(Timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Timeout, TimeoutMax);
        ArgumentException.ThrowIfNullOrEmpty(ReplyTopic);
    }
}
