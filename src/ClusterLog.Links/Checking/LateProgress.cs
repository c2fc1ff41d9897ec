using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Local;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Checking;

/// <summary>
/// Finds the consumers of promoted topics that are further at the source than here. It names one partition for each
/// consumer and topic.
/// </summary>
internal sealed class LateProgress(ClientServices services, ICollection<LinkFinding> findings)
{
    public async Task CheckGroupsAsync(long linkId, List<SourceOffset> offsets, CancellationToken cancellationToken)
    {
        if (offsets.Count == 0)
        {
            return;
        }

        Dictionary<(string, string, int), long> local;
        try
        {
            var listed = await new LocalLeaders(services).ListOffsetsAsync(linkId, cancellationToken);
            local = listed.ToDictionary(static one => (one.Group, one.Topic, one.Partition), static one => one.Offset);
        }
        catch (BrokerException error)
        {
            Warn("group", "", $"The source's offsets were not compared with those here. {error.Message}");
            return;
        }

        var ahead = offsets.Where(one => one.Offset > local.GetValueOrDefault(KeyOf(one), -1));
        foreach (var offset in ahead.DistinctBy(static one => (one.Group, one.Topic)))
        {
            var here = local.TryGetValue(KeyOf(offset), out var own) ? $"{own}" : "none";
            Warn("group", offset.Group, $"It has committed offset {offset.Offset} of {offset.Topic}/{offset.Partition} "
                + $"at the source, and {here} here. The link no longer copies this topic's offsets.");
        }

        static (string, string, int) KeyOf(SourceOffset offset) => (offset.Group, offset.Topic, offset.Partition);
    }

    /// <param name="starts">The source's first unfinished offsets, by partition.</param>
    public async Task CheckShareGroupAsync(
        string group, TopicInfo topic, Dictionary<int, long> starts, CancellationToken cancellationToken)
    {
        if (topic.FindShared(group) is not { } subscription)
        {
            Warn("group", group, $"This share group consumes '{topic.Name}' at the source, and has no progress here. "
                + "Set its offsets here, or its consumers may skip records.");
        }
        else if (await CompareAsync(subscription, topic, starts, cancellationToken) is { } difference)
        {
            Warn("group", group, difference);
        }
    }

    /// <inheritdoc cref="CheckShareGroupAsync"/>
    public async Task CheckQueueAsync(
        SubscriptionInfo subscription, TopicInfo topic, Dictionary<int, long> starts, CancellationToken token)
    {
        if (await CompareAsync(subscription, topic, starts, token) is { } difference)
        {
            Warn("queue", subscription.Name, difference);
        }
    }

    private async Task<string?> CompareAsync(
        SubscriptionInfo subscription, TopicInfo topic, Dictionary<int, long> starts, CancellationToken token)
    {
        var answers = await new ShareLeaders(services).ReadAsync(subscription.Id, topic.Partitions, token);
        foreach (var (partition, here) in topic.Partitions.Zip(answers))
        {
            var there = starts.GetValueOrDefault(partition.Partition);
            if (here.Error != ErrorCode.None)
            {
                return $"Its progress was not compared, because the leader of {partition} here does not answer.";
            }

            if (here.Lag > 0 && there > here.Offset)
            {
                return $"Its unfinished records in {partition} start at offset {there} at the source, and at "
                    + $"{here.Offset} here. The link no longer copies this topic's progress, so work may be repeated.";
            }
        }

        return null;
    }

    private void Warn(string kind, string name, string message) =>
        findings.Add(new(FindingSeverity.Warning, kind, name, message));
}
