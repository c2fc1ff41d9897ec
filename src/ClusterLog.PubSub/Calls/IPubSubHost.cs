namespace ClusterLog.PubSub.Calls;

/// <summary>
/// What the gateway needs of its broker beyond <see cref="Gateways.Sessions.ILocalBroker"/>. Lookups read the broker's
/// metadata without a request, and without checking ACLs. Thread safe.
/// </summary>
internal interface IPubSubHost
{
    IEnumerable<string> TopicNames { get; }

    IEnumerable<string> SubscriptionNames { get; }

    /// <summary>Whether new topics may raise the broker's record size limit.</summary>
    bool AllowsLargeRecords { get; }

    /// <summary>Whether the feature level allows <c>lease.backoff</c> and <c>dead.letter.missing</c>.</summary>
    bool HasRetrySettings { get; }

    /// <summary>The largest request that brokers accept from a native client.</summary>
    int FrameBytesMax { get; }

    /// <exception cref="Client.ClusterLogException">Some brokers lack the features that the gateway uses.</exception>
    void RequireFeatureLevel();

    /// <summary>Null also for the brokers' own topics.</summary>
    StoredTopic? FindTopic(string name);

    /// <summary>Null also for a subscription to a pattern.</summary>
    StoredSubscription? FindSubscription(string name);

    void CountCall(string method, string status);

    void CountStreams(int change);
}
