using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Checking;

/// <summary>Finds records that the source has beyond the fences of promoted topics.</summary>
internal sealed class LateRecords(ILinkSource source, LinkInfo? link, SourceCluster cluster)
{
    public async Task CheckAsync(ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        var promoted = (
            from topic in cluster.Topics
            let mirror = link?.Mirrors.GetValueOrDefault(topic.Name)
            where mirror is { State: MirrorState.Promoted } && SourceIdentity.HasSameHistory(mirror)
            where link!.SourceClusterId == cluster.Id && mirror.SourceTopicId == topic.Id
            select mirror).ToList();
        if (promoted.Count == 0)
        {
            return;
        }

        var routes = await source.LocateAsync([.. promoted.Select(static one => one.Topic)], cancellationToken);
        var partitions = routes.Topics.SelectMany(
            static pair => pair.Value.Leaders.Select((_, number) => new TopicPartition(pair.Key, number))).ToList();
        var ranges = await source.ReadRangesAsync(partitions, cancellationToken);
        foreach (var partition in partitions)
        {
            var mirror = link!.Mirrors[partition.Topic];
            var fence = mirror.Fenced.ElementAtOrDefault(partition.Partition)?.EndOffset ?? 0;
            var severity = mirror.IsFailover ? FindingSeverity.Warning : FindingSeverity.Error;
            if (!ranges.TryGetValue(partition, out var range))
            {
                Add($"The source does not say where partition {partition.Partition} ends.");
            }
            else if (range.End > fence)
            {
                Add($"The source has offsets {fence} to {range.End - 1} of partition {partition.Partition}, which were "
                    + "not copied. Stop its producers, and send these records here if you need them.");
            }

            void Add(string message) => findings.Add(new(severity, "topic", partition.Topic, message));
        }
    }
}
