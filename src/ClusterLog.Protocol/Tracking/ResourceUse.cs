using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Tracking;

/// <summary>What a connection does with a topic. A name that the caller may not describe is <c>__hidden</c>.</summary>
/// <param name="Subscription">Empty unless it is a receiver.</param>
/// <param name="Group">The consumer group or share group; empty for none.</param>
[WireRecord]
internal readonly partial record struct ResourceUse(
    ConnectionRole Role, string Topic, string Subscription, string Group)
{
    public static ResourceUse Producer(string topic) => new(ConnectionRole.Producer, topic, "", "");

    public static ResourceUse Consumer(string topic, string group = "") =>
        new(ConnectionRole.Consumer, topic, "", group);

    public static ResourceUse Receiver(string topic, string subscription, string? group = null) =>
        new(ConnectionRole.Receiver, topic, subscription, group ?? "");
}
