namespace ClusterLog.Client.Hosting.Dispatching;

/// <summary>A group or a queue of one client.</summary>
/// <param name="Key">The client's service key.</param>
internal sealed record Endpoint(string? Key, bool IsGroup, string Name)
{
    public override string ToString() => $"{(IsGroup ? "group" : "queue")} '{Name}'";
}

/// <summary>What an endpoint does with messages that have no handler of their own.</summary>
/// <param name="Message">The type whose handler gets them; null to skip them.</param>
internal sealed record DefaultRule(Endpoint Endpoint, Type? Message, bool TakesUntyped, bool TakesUnknown);

/// <summary>One middleware around handlers.</summary>
/// <param name="Class">Null for a delegate.</param>
internal sealed record HandlerStep(string? Key, Type? Class, Func<MessageContext, Func<Task>, Task> InvokeAsync);
