using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The brokers' own topics. A topic is internal because of how it was created, not because of its name: versions before
/// feature level 4 let clients use any name, and those topics stay ordinary.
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

    /// <summary>The name of every future internal topic must start with this.</summary>
    public const string Prefix = "__clusterlog";

    /// <summary>Whether clients may not create a topic of this name.</summary>
    /// <remarks>
    /// Kafka's internal topics do not exist here. A tool that reads one must get an error, and not an empty topic that
    /// it has created automatically. Changing the names needs a feature level: dead-letter topics are checked by it.
    /// </remarks>
    public static bool IsReservedName(string name) =>
        name is Groups or Transactions or Audit
            or "__consumer_offsets" or "__transaction_state" or "__share_group_state" or "__cluster_metadata"
        || name.StartsWith(Prefix, StringComparison.Ordinal)
        || name.StartsWith(NameFilter.Hidden, StringComparison.Ordinal);

    /// <summary>Topics can have such a name from feature level 25 on. Subscriptions cannot.</summary>
    public static bool HasUnderscorePrefix(string name) => name.StartsWith("__", StringComparison.Ordinal);
}
