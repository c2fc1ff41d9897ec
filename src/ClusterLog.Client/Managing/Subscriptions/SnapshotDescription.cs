namespace ClusterLog.Client;

/// <summary>Describes a snapshot of a subscription's progress.</summary>
public sealed class SnapshotDescription
{
    internal SnapshotDescription(string name, string topic, DateTimeOffset expiresAt) =>
        (Name, Topic, ExpiresAt) = (name, topic, expiresAt);

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>The topic whose subscriptions can seek to it.</summary>
    public string Topic { get; }

    /// <summary>When the brokers delete it.</summary>
    public DateTimeOffset ExpiresAt { get; }
}
