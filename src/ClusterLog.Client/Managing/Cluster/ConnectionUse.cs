using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>What a connection does with a topic. A name that the caller may not describe is <c>__hidden</c>.</summary>
/// <param name="Role">Whether it produces, consumes or receives.</param>
/// <param name="Topic">The topic.</param>
/// <param name="Subscription">The subscription or queue that it receives from; otherwise null.</param>
/// <param name="Group">The consumer group or share group; null for none.</param>
public sealed record ConnectionUse(ConnectionRole Role, string Topic, string? Subscription, string? Group);
