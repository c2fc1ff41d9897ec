using ClusterLog.Amqp.Model;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Amqp.Messages;

/// <summary>
/// Translates a dead letter's trail into its envelope and its <c>x-death</c> history, most recent first.
/// </summary>
internal static class Deaths
{
    public const string Rejected = LetterTrail.Rejected;

    private const string Header = "x-death";

    /// <summary>
    /// A message that a client published again, or that 0.2.0 forwarded, has a history already. It is continued.
    /// </summary>
    public static void Apply(Message message, LetterTrail trail)
    {
        var headers = message.Headers ??= [];
        var history = Read(message).ToList();
        foreach (var death in Enumerable.Reverse(trail.Deaths))
        {
            var entry = history.Find(
                    one => one.Find("queue").Text == death.Queue && one.Find("reason").Text == death.Reason)
                ?? Describe(death);
            entry["count"] = Field.Of((entry.Find("count").Integer ?? 0) + death.Count);
            if (death.IsFirst && message[Property.Expiration].Type != default)
            {
                (entry["original-expiration"], message[Property.Expiration]) = (message[Property.Expiration], default);
            }

            history.Remove(entry);
            history.Insert(0, entry);
        }

        headers[Header] = Field.Of(history.Select(static one => Field.Of(one)));
        foreach (var (name, value) in trail.Summarize())
        {
            if (name.StartsWith("x-last-", StringComparison.Ordinal) || !headers.ContainsKey(name))
            {
                headers[name] = Field.Of(value);
            }
        }

        (message.Exchange, message.RoutingKey) = (trail.Exchange, trail.RoutingKeys[0]);
        if (trail.RoutingKeys.Length == 1)
        {
            // A dead-letter routing key has replaced all keys.
            headers.Remove("CC");
        }
    }

    /// <summary><see cref="LetterTrail.IsCycle"/> for a message whose history is in <c>x-death</c>.</summary>
    public static bool IsCycle(Message message, string queue) => Read(message)
        .TakeWhile(static death => death.Find("reason").Text != Rejected)
        .Any(death => death.Find("queue").Text == queue);

    private static IEnumerable<FieldTable> Read(Message message) =>
        (message.Headers?.Find(Header).Items() ?? []).Select(static item => item.Table).OfType<FieldTable>();

    private static FieldTable Describe(LetterDeath death) => new()
    {
        ["reason"] = Field.Of(death.Reason),
        ["queue"] = Field.Of(death.Queue),
        ["time"] = Field.Of(death.UnixMs / 1000, 'T'),
        ["exchange"] = Field.Of(death.Exchange),
        ["routing-keys"] = Field.Of(death.RoutingKeys.Select(static key => Field.Of(key))),
    };
}
