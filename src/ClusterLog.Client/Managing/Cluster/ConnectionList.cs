namespace ClusterLog.Client;

/// <summary>The connections that the brokers have reported.</summary>
public sealed class ConnectionList
{
    /// <summary>By broker, oldest first.</summary>
    public IReadOnlyList<ConnectionDescription> Connections { get; init; } = [];

    /// <summary>How many more use the filter's topic or subscription, whose users the caller may not see.</summary>
    public int HiddenCount { get; init; }

    /// <summary>The brokers whose connections are missing.</summary>
    public IReadOnlyList<UnansweredBroker> Unanswered { get; init; } = [];
}
