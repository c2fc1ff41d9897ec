using System.Text.Json;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// The way of a letter through dead-letter exchanges, stored as JSON in one header. The record's other headers stay as
/// they were published, so that a redrive restores the original message.
/// </summary>
/// <param name="Exchange">The exchange that it passed last.</param>
/// <param name="RoutingKeys">The keys that it was routed with; at least one.</param>
/// <param name="Deaths">One per queue and reason, the most recent first; at least one.</param>
internal sealed record LetterTrail(string Exchange, string[] RoutingKeys, LetterDeath[] Deaths)
{
    public const string Header = "clusterlog.failed.trail";

    /// <summary>The reason of a letter that a consumer rejected.</summary>
    public const string Rejected = "rejected";

    /// <summary>The reason of a letter whose time to live ended.</summary>
    public const string Expired = "expired";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>Null for a missing or malformed header, which any producer can write.</summary>
    public static LetterTrail? Parse(ReadOnlyMemory<byte>? header)
    {
        try
        {
            return header is { } json
                && JsonSerializer.Deserialize<LetterTrail>(json.Span, Json) is { Deaths.Length: > 0 } trail
                && IsShort(trail.Exchange)
                && AreKeys(trail.RoutingKeys)
                && Array.TrueForAll(trail.Deaths, static death => death is not null && AreKeys(death.RoutingKeys))
                    ? trail
                    : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>RabbitMQ's word for a letter's <c>clusterlog.failed.reason</c>.</summary>
    public static string ReasonOf(string? failure) => failure switch
    {
        Expired => Expired,
        "overflow" => "maxlen",
        Rejected => Rejected,
        _ => "delivery_limit",
    };

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, Json);

    /// <summary>The trail after one more death, in a queue that this trail led to.</summary>
    public LetterTrail Add(string queue, string reason, long unixMs, string exchange, string? routingKey)
    {
        var earlier = Array.Find(Deaths, one => one.Queue == queue && one.Reason == reason);
        var death = earlier is null
            ? new LetterDeath(queue, reason, 1, unixMs, Exchange, RoutingKeys, Exchange, IsFirst: Deaths.Length == 0)
            : earlier with { Count = earlier.Count + 1, LastExchange = Exchange };
        string[] keys = routingKey is null ? RoutingKeys : [routingKey];
        return new(exchange, keys, [death, .. Deaths.Where(one => !ReferenceEquals(one, earlier))]);
    }

    /// <summary>Whether the letter would return to a queue without a consumer having rejected it on the way.</summary>
    public bool IsCycle(string queue) =>
        Deaths.TakeWhile(static death => death.Reason != Rejected).Any(death => death.Queue == queue);

    /// <summary>RabbitMQ's headers about the first and the last death, which a headers exchange can route by.</summary>
    public (string Name, string Value)[] Summarize()
    {
        var (first, last) = (Array.Find(Deaths, static death => death.IsFirst) ?? Deaths[^1], Deaths[0]);
        return
        [
            ("x-first-death-queue", first.Queue),
            ("x-first-death-reason", first.Reason),
            ("x-first-death-exchange", first.Exchange),
            ("x-last-death-queue", last.Queue),
            ("x-last-death-reason", last.Reason),
            ("x-last-death-exchange", last.LastExchange),
        ];
    }

    private static bool AreKeys(string[] keys) => keys.Length > 0 && Array.TrueForAll(keys, IsShort);

    private static bool IsShort(string? text) =>
        text is not null && System.Text.Encoding.UTF8.GetByteCount(text) <= byte.MaxValue;
}

/// <summary>How often a letter died in one queue for one reason.</summary>
/// <param name="Queue">The name that the user gave the queue.</param>
/// <param name="Reason"><c>rejected</c>, <c>expired</c>, <c>maxlen</c> or <c>delivery_limit</c>.</param>
/// <param name="Count">At least 1.</param>
/// <param name="UnixMs">When it first happened.</param>
/// <param name="Exchange">The exchange that had brought the letter the first time.</param>
/// <param name="RoutingKeys">The keys that had brought it the first time.</param>
/// <param name="LastExchange">The exchange that had brought it the last time.</param>
/// <param name="IsFirst">Whether the trail began with this death.</param>
internal sealed record LetterDeath(
    string Queue,
    string Reason,
    long Count,
    long UnixMs,
    string Exchange,
    string[] RoutingKeys,
    string LastExchange,
    bool IsFirst);
