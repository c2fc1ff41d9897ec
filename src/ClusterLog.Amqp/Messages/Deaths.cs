using ClusterLog.Amqp.Wire;

namespace ClusterLog.Amqp.Messages;

/// <summary>The <c>x-death</c> history of a dead-lettered message, most recent first.</summary>
internal static class Deaths
{
    public const string Rejected = "rejected";

    private const string Header = "x-death";

    /// <summary>Records one more death, and removes the expiration so that the message does not expire again.</summary>
    public static void Add(Message message, string queue, string reason, DateTimeOffset now)
    {
        var history = Read(message).ToList();
        var death = history.Find(one => one.Find("queue").Text == queue && one.Find("reason").Text == reason) ?? new()
        {
            ["reason"] = Field.Of(reason),
            ["queue"] = Field.Of(queue),
            ["time"] = Field.Of(now.ToUnixTimeSeconds(), 'T'),
            ["exchange"] = Field.Of(message.Exchange),
            ["routing-keys"] = Field.Of([Field.Of(message.RoutingKey), .. message.Headers?.Find("CC").Items() ?? []]),
        };
        death["count"] = Field.Of((death.Find("count").Integer ?? 0) + 1);
        if (message[Property.Expiration].Type != default)
        {
            (death["original-expiration"], message[Property.Expiration]) = (message[Property.Expiration], default);
        }

        history.Remove(death);
        var headers = message.Headers ??= [];
        headers[Header] = Field.Of(history.Prepend(death).Select(static one => Field.Of(one)));
        foreach (var (name, value) in new[] { ("queue", queue), ("reason", reason), ("exchange", message.Exchange) })
        {
            headers.TryAdd($"x-first-death-{name}", Field.Of(value));
            headers[$"x-last-death-{name}"] = Field.Of(value);
        }
    }

    /// <summary>Whether the message would return to a queue without a consumer having rejected it on the way.</summary>
    public static bool IsCycle(Message message, string queue) =>
        Read(message).TakeWhile(static death => death.Find("reason").Text != Rejected).Any(death => death.Find("queue").Text == queue);

    private static IEnumerable<FieldTable> Read(Message message) =>
        (message.Headers?.Find(Header).Items() ?? []).Select(static item => item.Table).OfType<FieldTable>();
}
