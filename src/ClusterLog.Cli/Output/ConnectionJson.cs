using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

internal sealed record ConnectionListJson(
    IReadOnlyList<ConnectionJson> Connections, int HiddenCount, IReadOnlyList<UnansweredBrokerJson> Unanswered)
{
    public static ConnectionListJson From(ConnectionList list) => new(
        [.. list.Connections.Select(ConnectionJson.From)],
        list.HiddenCount,
        [.. list.Unanswered.Select(static one => new UnansweredBrokerJson(one.Broker.Value, one.Reason))]);
}

internal sealed record UnansweredBrokerJson(int Broker, string Reason);

internal sealed record ConnectionUseJson(string Role, string Topic, string? Subscription, string? Group);

internal sealed record ConnectionClosedJson(string Id, bool Closed);

internal sealed record ConnectionJson(
    string Id,
    int Broker,
    string Protocol,
    string User,
    string? Tenant,
    string? ClientName,
    string? Software,
    string Address,
    bool IsEncrypted,
    long AgeMs,
    long BytesIn,
    long BytesOut,
    long BytesInPerSecond,
    long BytesOutPerSecond,
    IReadOnlyList<ConnectionUseJson> Uses,
    bool HasMoreUses)
{
    public static ConnectionJson From(ConnectionDescription one) => new(
        one.Id,
        one.Broker.Value,
        one.Protocol.ToString().ToLowerInvariant(),
        one.User,
        one.Tenant,
        one.ClientName,
        one.Software,
        one.Address,
        one.IsEncrypted,
        (long)one.Age.TotalMilliseconds,
        one.BytesIn,
        one.BytesOut,
        one.BytesInPerSecond,
        one.BytesOutPerSecond,
        [
            .. one.Uses.Select(static use => new ConnectionUseJson(
                use.Role.ToString().ToLowerInvariant(), use.Topic, use.Subscription, use.Group)),
        ],
        one.HasMoreUses);
}
