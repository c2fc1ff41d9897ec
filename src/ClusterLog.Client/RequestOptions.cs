using ClusterLog.Client.Requests;

namespace ClusterLog.Client;

/// <summary>
/// How a request is sent, and how long its reply is waited for; see
/// <see cref="ClusterLogClient.RequestAsync(string, ReadOnlyMemory{byte}, RequestOptions, CancellationToken)"/>.
/// </summary>
public sealed record RequestOptions
{
    // What timers take, and far beyond what anybody waits for.
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMilliseconds(int.MaxValue);

    /// <summary>
    /// How long the reply is waited for; default 5 s. Nobody begins to work on the request after that, by the clock of the responder's
    /// computer.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The topic that replies come by. The default is the inbox, <c>replies</c>, which the first request creates where it is missing, with
    /// <c>durability=memory</c> and a retention of 10 minutes; any other must exist. Many clients may share one: each reads one of its
    /// partitions, from its first request on. This chooses how durable the reply is: with the topic's <c>durability=disk</c> it is on the
    /// disks of a majority before the request is done; with <c>memory</c> it waits for no disk, and may be lost if brokers fail together.
    /// </summary>
    public string ReplyTopic { get; init; } = Inbox.Topic;

    /// <summary>As <see cref="ProducerRecord.Key"/>.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>As <see cref="ProducerRecord.Headers"/>.</summary>
    public IReadOnlyList<RecordHeader>? Headers { get; init; }

    /// <summary>As <see cref="ProducerRecord.Priority"/>.</summary>
    public byte Priority { get; init; }

    /// <summary>As <see cref="ProducerRecord.RoutingKey"/>.</summary>
    public string? RoutingKey { get; init; }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(Timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Timeout, TimeoutMax);
        ArgumentException.ThrowIfNullOrEmpty(ReplyTopic);
    }
}
