using ClusterLog.Broker.Services.Groups;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Shares;

/// <summary>Reads the share groups of a Kafka source, once.</summary>
/// <param name="topics">The source's ids of the wanted topics, by name.</param>
internal sealed class ShareProgressReader(IReadOnlyDictionary<string, Guid> topics, ICollection<LinkFinding> findings)
{
    /// <summary>All share groups that the link selects, including those that consume nothing.</summary>
    public HashSet<string> Groups { get; } = [];

    /// <summary>The first unfinished offsets by partition, without the partitions that have none yet.</summary>
    public Dictionary<(string Group, string Topic), Dictionary<int, long>> Starts { get; } = [];

    public async Task ReadAsync(BrokerDirectory brokers, CancellationToken cancellationToken)
    {
        var filter = LinkFilter.GroupsOf(brokers.Connector.Context.Definition);
        foreach (var listed in await GroupDirectory.ListAsync(brokers, filter, cancellationToken))
        {
            var byValidity = listed.Where(static group => group.ProtocolType == "share")
                .ToLookup(static group => GroupRouter.IsValidName(group.Group));
            foreach (var group in byValidity[false])
            {
                ReportNotCopied(group.Group, "Its name is empty, too long, or has control characters.");
            }

            // A member may subscribe to a topic in which its group has no state yet.
            var members = new GroupMemberReader(listed.Key);
            await members.ReadAsync(byValidity[true], cancellationToken);
            foreach (var member in members.Members)
            {
                foreach (var topic in member.Topics.Where(topics.ContainsKey))
                {
                    Starts.TryAdd((member.Group, topic), []);
                }
            }

            foreach (var names in byValidity[true].Select(one => one.Group).Chunk(GroupDirectory.GroupsPerRequest))
            {
                Groups.UnionWith(names);
                await ReadStartsAsync(listed.Key, names, cancellationToken);
            }
        }
    }

    private async Task ReadStartsAsync(BrokerChannel coordinator, string[] names, CancellationToken cancellationToken)
    {
        if (await coordinator.VersionOfAsync<DescribeShareGroupOffsetsRequest>(cancellationToken) < 0)
        {
            Array.ForEach(names, name => ReportNotCopied(name, "The source shows it only from Kafka 4.1 on."));
            return;
        }

        var queries = Array.ConvertAll(names, static name => new ShareOffsetQuery(name, Topics: null));
        var response = await coordinator.AskAsync<DescribeShareGroupOffsetsResponse>(
            new DescribeShareGroupOffsetsRequest(queries), static one => one.ThrottleMs, cancellationToken);
        foreach (var group in response.Groups.Where(group => IsAnswered(group.Group, group.Error)))
        {
            foreach (var topic in group.Topics.Where(IsWanted))
            {
                Dictionary<int, long> starts = [];
                foreach (var partition in topic.Partitions)
                {
                    if (IsAnswered(group.Group, partition.Error) && partition.StartOffset >= 0)
                    {
                        starts[partition.Partition] = partition.StartOffset;
                    }
                }

                Starts[(group.Group, topic.Name)] = starts;
            }
        }
    }

    // The offsets of a re-created topic mean other records.
    private bool IsWanted(ShareTopicOffsets topic) =>
        topics.TryGetValue(topic.Name, out var id) && (id == topic.TopicId || topic.TopicId == Guid.Empty);

    private bool IsAnswered(string group, KafkaError error)
    {
        switch (error)
        {
            case KafkaError.None:
                return true;
            case KafkaError.GroupIdNotFound:
                return false;
            case KafkaError.GroupAuthorizationFailed or KafkaError.TopicAuthorizationFailed:
                ReportNotCopied(group, "The link's user needs Describe on the group and its topics.");
                return false;
            case KafkaError.UnsupportedVersion:
                ReportNotCopied(group, "The source has turned share groups off.");
                return false;
            default:
                throw new SourceException(
                    $"The source answered {KafkaErrorText.Of(error)} for the progress of share group "
                    + $"'{KafkaErrorText.Printable(group)}'.");
        }
    }

    private void ReportNotCopied(string group, string reason) => findings.Add(new(
        FindingSeverity.Warning,
        "group",
        KafkaErrorText.Printable(group),
        $"This share group's progress is not copied, so its consumers may skip or repeat records here. {reason}"));
}
