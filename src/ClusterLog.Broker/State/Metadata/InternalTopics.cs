namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Topics that the brokers keep for themselves. Names that begin with two underscores are left to them. Which topics are theirs
/// is told by how they were made, not by the name: versions before feature level 4 let clients have such names, and those topics
/// stay what they are.
/// </summary>
internal static class InternalTopics
{
    /// <summary>Its partitions are the coordinators of consumer groups.</summary>
    public const string Groups = "__groups";

    /// <summary>Its partitions are the coordinators of transactions.</summary>
    public const string Transactions = "__transactions";

    /// <summary>The audit trail: the only internal topic with records, which clients may fetch but not change.</summary>
    public const string Audit = "__audit";

    /// <summary>
    /// What such a topic is created with, in the place of a number that is drawn: it is made once, whoever asks and how often.
    /// </summary>
    public const long CreationId = -1;

    /// <summary>The most replicas of a partition of such a topic, unless an operator gives it more.</summary>
    public const int ReplicasMax = 3;

    private const string Prefix = "__";

    /// <summary>Whether clients may not create a topic of this name.</summary>
    public static bool IsReserved(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);
}
