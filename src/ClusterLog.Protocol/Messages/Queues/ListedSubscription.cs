using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One subscription, with the partitions that the answering broker leads.</summary>
/// <param name="Topic">A name or patterns.</param>
/// <param name="Settings">All settings.</param>
/// <param name="Partitions">By number. Empty with patterns.</param>
[WireRecord]
internal sealed partial record ListedSubscription(
    string Name,
    string Topic,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    IReadOnlyList<SubscriptionPartition> Partitions)
{
    /// <summary>With patterns: all matching topics, by name.</summary>
    [WireOptional]
    public IReadOnlyList<SubscribedTopic> Topics { get; init; } = [];

    /// <summary>Where its dead letters wait. Empty without a dead-letter topic, and below feature level 22.</summary>
    [WireOptional]
    public IReadOnlyList<LetterPlace> Letters { get; init; } = [];

    /// <summary>The link that mirrors its topics or its dead letters. Set only if the request names it.</summary>
    [WireOptional]
    public string MirrorLink { get; init; } = "";

    /// <summary>The reason of a demotion that keeps its dead letters from being redriven or purged.</summary>
    [WireOptional]
    public string Demotion { get; init; } = "";

    /// <summary>In a list of all: the consumers that receive through this broker's gateways.</summary>
    [WireOptional]
    public int GatewayConsumers { get; init; }

    /// <summary>In a list of all: its native and Kafka clients here. Each also connects to the other leaders.</summary>
    [WireOptional]
    public int DirectConsumers { get; init; }

    /// <summary>Why the dead records of these partitions cannot be dead-lettered, and what settles it.</summary>
    [WireOptional]
    public string LetterProblem { get; init; } = "";
}
