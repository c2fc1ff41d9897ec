namespace ClusterLog.Client.Queues;

/// <summary>Headers that a dead letter has besides those of its original: text all of them.</summary>
internal static class LetterHeaders
{
    /// <summary>What their names begin with.</summary>
    public const string Prefix = "clusterlog.failed.";

    public const string Reason = Prefix + "reason";
    public const string Topic = Prefix + "topic";
    public const string Partition = Prefix + "partition";
    public const string Offset = Prefix + "offset";
    public const string Attempts = Prefix + "attempts";
    public const string Subscription = Prefix + "subscription";
    public const string MessageId = Prefix + "message.id";
}
