namespace ClusterLog.Client;

/// <summary>A channel or pattern that has subscribers.</summary>
/// <param name="Name">The channel's name, or the pattern.</param>
/// <param name="IsPattern">Whether it is a pattern.</param>
/// <param name="Subscribers">In the whole cluster. A channel's do not include those of patterns.</param>
public sealed record ChannelDescription(string Name, bool IsPattern, int Subscribers);
