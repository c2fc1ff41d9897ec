using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Checking;

/// <summary>Finds the records that an existing link has still to copy.</summary>
internal sealed class MirrorLag(ClientServices services, ILinkSource source, LinkInfo link, List<SourceTopic> topics)
{
    public async Task CheckAsync(ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        var severity = FindingSeverity.Info;
        if (link.IsPaused)
        {
            severity = FindingSeverity.Warning;
            findings.Add(new(severity, "source", "", "The link is paused, and copies nothing until it is resumed."));
        }

        // The source is read first, so that records which arrive during the check do not count.
        var partitions = topics.SelectMany(static topic => topic.AllPartitions).ToList();
        var ranges = await source.ReadRangesAsync(partitions, cancellationToken);
        var snapshot = services.Metadata.Snapshot;
        var mirrored = partitions.Select(one => snapshot.FindPartition(one.Topic, one.Partition))
            .OfType<PartitionInfo>()
            .ToList();
        var answers = await new ShareLeaders(services).LocateAsync(mirrored, ShareLeaders.End, cancellationToken);
        var ends = mirrored.Zip(answers).ToDictionary(
            static one => new TopicPartition(one.First.Topic, one.First.Partition), static one => one.Second.Offset);
        foreach (var topic in topics)
        {
            var lag = topic.AllPartitions.Where(ranges.ContainsKey).Sum(LagOf);
            if (lag > 0)
            {
                var message = $"The source has up to {HumanFormat.Count(lag, "record")} that the link has yet to copy.";
                findings.Add(new(severity, "topic", topic.Name, message));
            }
        }

        long LagOf(TopicPartition partition)
        {
            var range = ranges[partition];
            return Math.Max(0, range.End - Math.Max(range.Start, ends.GetValueOrDefault(partition)));
        }
    }
}
