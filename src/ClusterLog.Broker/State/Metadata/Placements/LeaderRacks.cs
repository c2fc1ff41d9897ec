using System.Collections.Concurrent;
using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Which brokers are in the racks that a topic, or else the cluster, prefers for its leaders. Thread safe.
/// </summary>
internal sealed class LeaderRacks(ImmutableSortedDictionary<int, BrokerInfo> brokers)
{
    /// <summary>With this value, a topic ignores the cluster's preference.</summary>
    public const string Any = "any";

    public static readonly string Allowed =
        $"rack names separated by commas, in at most {MetadataLimits.BrokerTextLengthMax} characters, or {Any}";

    public static readonly Setting<TopicConfig, string> Setting = new(
        TopicSetting.LeaderRacks,
        new TextType(static text => IsValid(text) ? null : $"{TopicSetting.LeaderRacks} must be {Allowed}")
        {
            Normalize = Normalize,
        },
        config => config.LeaderRacks,
        (config, value) => config with { LeaderRacks = value })
    {
        Level = FeatureLevel.LeaderRacks,
        IsListed = config => config.LeaderRacks.Length > 0,
    };

    private readonly ConcurrentDictionary<string, string[]> _parsed = [];

    /// <summary>
    /// The setting that most brokers have registered, or of equally common ones that of the lowest id. So all brokers
    /// agree, also while a rolling restart changes it.
    /// </summary>
    public string OfCluster { get; } =
        brokers.Values.CountBy(static broker => broker.LeaderRacks).OrderByDescending(static same => same.Value)
            .Select(static same => same.Key).FirstOrDefault("");

    public static string Normalize(string text) =>
        text.Trim() == SettingText.None ? "" : string.Join(',', text.Split(',', StringSplitOptions.TrimEntries));

    public static bool IsValid(string text)
    {
        var names = text.Split(',');
        return text.Length <= MetadataLimits.BrokerTextLengthMax
            && !text.Any(char.IsControl)
            && (names.Length == 1 || names.All(static name => name is not ("" or Any or SettingText.None)));
    }

    /// <summary>The racks that apply to a topic, as text; empty if any will do.</summary>
    public string Of(TopicConfig config)
    {
        var racks = config.LeaderRacks.Length > 0 ? config.LeaderRacks : OfCluster;
        return racks == Any ? "" : racks;
    }

    /// <summary>Whether a broker is in a preferred rack. Without a preference, every broker is.</summary>
    public bool Prefers(TopicConfig config, int broker)
    {
        var racks = Of(config);
        return racks.Length == 0
            || (brokers.TryGetValue(broker, out var info)
                && _parsed.GetOrAdd(racks, static text => text.Split(',')).Contains(info.Rack));
    }

    /// <summary>Whether any of a partition's replicas is in a preferred rack.</summary>
    public bool IsPlaced(PartitionInfo partition) =>
        partition.Replicas.Any(replica => Prefers(partition.Config, replica.Value));

    /// <summary>Whether the first replica must not lead, because only others are in a preferred rack.</summary>
    public bool PassesOverFirst(PartitionInfo partition) =>
        partition.Dispute is null && !Prefers(partition.Config, partition.Replicas[0].Value) && IsPlaced(partition);

    /// <summary>A partition's replicas, with one that may lead as the first.</summary>
    public ImmutableArray<ReplicaId> Order(PartitionInfo partition) => PassesOverFirst(partition)
        ? [.. partition.Replicas.OrderByDescending(replica => Prefers(partition.Config, replica.Value))]
        : partition.Replicas;
}
