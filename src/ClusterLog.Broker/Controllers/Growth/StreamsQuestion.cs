using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>Asks a coordinator whether a Kafka Streams application uses a topic. Its id is its group's name.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="CreatedAt">Tells it from an earlier topic of that name.</param>
/// <param name="StateTopics">All changelog and repartition topics. They give away a stopped application.</param>
[WireRecord]
internal sealed partial record StreamsQuestion(string Topic, long CreatedAt, IReadOnlyList<string> StateTopics)
{
    private const string Assignor = "stream";

    public static StreamsQuestion About(TopicInfo topic, MetadataSnapshot snapshot) =>
        new(topic.Name, (long)topic.CreatedAt.Value, [.. snapshot.Topics.Keys.Where(IsStateTopic)]);

    /// <summary>Whether the name is APPLICATION-STORE-changelog or APPLICATION-NODE-repartition.</summary>
    public static bool IsStateTopic(string name) => name.Split('-') is [_, _, .., "changelog" or "repartition"];

    /// <summary>The longest id of such an application; empty for none. Runs on the coordinator's shard.</summary>
    public string FindApplication(IEnumerable<ConsumerGroup> groups) =>
        groups.Where(group => Uses(group) && IsStreams(group)).MaxBy(static group => group.Name.Length)?.Name ?? "";

    private static bool Owns(ConsumerGroup group, string topic) =>
        topic.StartsWith(group.Name, StringComparison.Ordinal)
        && topic.AsSpan(group.Name.Length) is ['-', ..]
        && IsStateTopic(topic[group.Name.Length..]);

    private bool Uses(ConsumerGroup group) =>
        Owns(group, Topic)
        || group.Topics.GetValueOrDefault(Topic)?.CreatedAt == CreatedAt
        || group.Members.Values.Any(member => member.Info.Subscription.Includes(Topic));

    // A group forgets its assignor when its last member leaves, and Streamiz uses the standard ones.
    private bool IsStreams(ConsumerGroup group)
    {
        var members = group.Members.Values.Select(static member => member.Info.Kafka as ClassicMember).ToList();
        return members.Exists(static member => member?.MetadataOf(Assignor) is not null)
            || (!members.Contains(null) && StateTopics.Any(topic => Owns(group, topic)));
    }
}
