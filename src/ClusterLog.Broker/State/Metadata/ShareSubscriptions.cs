using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Finds and names the subscriptions of Kafka share groups. A group has one for each topic. Pure.</summary>
internal static class ShareSubscriptions
{
    private const int StemLengthMax = 200;
    private const int HashedNamesMax = 8;

    // Snapshots share their subscriptions until one changes, and so share this index.
    private static readonly ConditionalWeakTable<
        TrackedDictionary<string, SubscriptionInfo>, ILookup<string, SubscriptionInfo>> Owners = [];

    /// <summary>The group's own subscription to the topic, or else a native one of the group's name.</summary>
    public static SubscriptionInfo? FindShared(this PartitionInfo partition, string group)
    {
        var index = SubscriptionIndex.Of(partition.ServedSubscriptions);
        return index.FindOfShareGroup(group)
            ?? (index.Find(group) is { Settings.ShareGroup: "" } native ? native : null);
    }

    /// <inheritdoc cref="FindShared(PartitionInfo, string)"/>
    public static SubscriptionInfo? FindShared(this TopicInfo topic, string group) =>
        topic.Partitions[0].FindShared(group);

    /// <summary>The subscriptions that were created for a group. It exists as long as there is one.</summary>
    public static IEnumerable<SubscriptionInfo> OwnedBy(MetadataSnapshot snapshot, string group) =>
        ByOwner(snapshot)[group];

    /// <summary>Whether a group has subscriptions of its own, and all of them are paused.</summary>
    public static bool ArePaused(MetadataSnapshot snapshot, string group) =>
        OwnedBy(snapshot, group).Any() && OwnedBy(snapshot, group).All(static one => one.Settings.IsPaused);

    /// <summary>The topics in which a group has a subscription, its own or a native one.</summary>
    public static IEnumerable<TopicInfo> TopicsOf(MetadataSnapshot snapshot, string group)
    {
        SubscriptionInfo[] named = snapshot.Subscriptions.TryGetValue(group, out var found) ? [found] : [];
        return OwnedBy(snapshot, group).Concat(named)
            .SelectMany(snapshot.TopicsOf)
            .DistinctBy(static topic => topic.Name)
            .Where(topic => topic.FindShared(group) is not null);
    }

    /// <summary>The groups that own subscriptions.</summary>
    public static IEnumerable<string> Groups(MetadataSnapshot snapshot) =>
        ByOwner(snapshot).Select(static one => one.Key);

    /// <summary>The unused names for a new subscription, the best first.</summary>
    /// <param name="isOnlyTopic">Whether the subscription may have the group's id as its whole name.</param>
    public static IEnumerable<string> FreeNames(MetadataSnapshot snapshot, string group, string topic, bool isOnlyTopic)
    {
        string[] plain = isOnlyTopic ? [group, $"{group}.{topic}"] : [$"{group}.{topic}"];
        var stem = string.Concat(group.Take(StemLengthMax).Select(static c => TopicName.IsValid($"{c}-") ? c : '_'));
        stem = stem.StartsWith('_') ? $"share{stem}" : stem;
        var hashed = Enumerable.Range(0, HashedNamesMax).Select(i => $"{stem}-{(uint)Hash(group, topic, i):x8}");

        // A suffix must not carry the name into another tenant's prefix.
        var tenants = snapshot.Security.Tenants;
        var tenant = tenants.Of(group);
        return
            from name in plain.Concat(hashed)
            where TopicName.IsValid(name) && TopicName.IsValid(RedriveSubscription.NameOf(name))
            where !name.StartsWith("__", StringComparison.Ordinal)
            where !name.EndsWith(RedriveSubscription.Suffix, StringComparison.Ordinal)
            where !snapshot.Subscriptions.ContainsKey(name) && DeadLetterTopicOf(name) != topic
            where tenants.Of(name) == tenant && tenants.Of(DeadLetterTopicOf(name)) == tenant
            select name;
    }

    public static string DeadLetterTopicOf(string subscription) => subscription + SubscriptionInfo.DeadLetterSuffix;

    /// <summary>
    /// The creation id of a dead-letter topic that the brokers create for a group. Clients cannot choose one, so it
    /// proves that the group may use the topic again. It is stored, so the derivation must never change.
    /// It is negative and even: ordinary topics have positive ids, and internal ones have -1.
    /// </summary>
    public static long DeadLetterCreationId(string group, string topic) =>
        (Hash(group, topic, 0) | long.MinValue) & ~1L;

    public static CreateTopicCommand CreateDeadLetterTopic(string name, string group, string topic) =>
        new(name, PartitionCount: 1, ReplicaCount: 0, DeadLetterCreationId(group, topic), []);

    /// <summary>
    /// Whether Kafka's clients see the topic as internal, so that patterns skip it. That includes the dead-letter
    /// topics created for share groups, even after the group is deleted, because Kafka creates no such topics.
    /// </summary>
    public static bool IsInternalToKafka(this TopicInfo topic) => topic.IsInternal
        || (topic.CreationId < 0 && topic.Name.EndsWith(SubscriptionInfo.DeadLetterSuffix, StringComparison.Ordinal));

    private static ILookup<string, SubscriptionInfo> ByOwner(MetadataSnapshot snapshot) => Owners.GetValue(
        snapshot.Subscriptions,
        static all => all.Values
            .Where(static one => one.Settings.ShareGroup.Length > 0)
            .ToLookup(static one => one.Settings.ShareGroup, StringComparer.Ordinal));

    private static long Hash(string group, string topic, int attempt) =>
        BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{attempt}/{topic}/{group}")));
}
