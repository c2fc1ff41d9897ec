using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Cli.Commands.Links.Failback;

/// <summary>
/// Saves the records that only the old site has. Those that could do harm if they were simply produced on the new
/// primary go to a directory of their own.
/// </summary>
internal sealed class TailSaver(ClusterLogClient client, SiteReader here, SiteReader there, string path)
{
    private const int OffsetsPerRead = 100;

    private HashSet<string>? _streams;

    public SaveDirectory Directory { get; } = new(path);

    public SaveDirectory Review { get; } = new(Path.Combine(path, "review"));

    /// <summary>The saved topics that never reached the new primary, and that a definition file can create.</summary>
    public HashSet<string> NewTopics { get; } = [];

    public async Task<SavedTopicJson> SaveAsync(
        StaleTopic stale, SourceRangeResult[] ranges, CancellationToken cancellationToken)
    {
        var name = stale.Topic.Name;
        _streams ??= await ListStreamsAsync(cancellationToken);
        var isStream = _streams.Contains(name);
        var other = there.Topics.GetValueOrDefault(name);
        var canCreate = other is null && !stale.WasCopied && !isStream;
        if (canCreate)
        {
            NewTopics.Add(name);
        }

        var reason = other is null && !canCreate
            ? "the new primary does not have this topic"
            : await FindRiskAsync(stale.Topic, other, cancellationToken);
        var count = 0L;
        var file = reason is null ? await SaveInAsync(Directory, isStream ? false : null) : null;
        var held = reason is not null || isStream ? await SaveInAsync(Review, reason is null ? true : null) : null;
        return new(name, count, file, held, held is null ? null : reason ?? "XDEL has deleted these entries");

        Task<string?> SaveInAsync(SaveDirectory directory, bool? isHidden) => directory.SaveAsync(
            $"{name}.jsonl",
            async output => count += await WriteAsync(output, stale, ranges, isHidden, cancellationToken),
            cancellationToken);
    }

    private async Task<HashSet<string>> ListStreamsAsync(CancellationToken cancellationToken)
    {
        var entries = await here.Admin.Catalog.ListAsync(QueueNameEntry.StreamKind, cancellationToken);
        return [.. entries.Select(static entry => entry.Key.Resource)];
    }

    private async Task<string?> FindRiskAsync(
        DescribedSourceTopic topic, DescribedSourceTopic? other, CancellationToken cancellationToken)
    {
        if (DeadLetterRoute.QueueOf(topic.Name) is not null)
        {
            return "these dead letters may also be in the file of their destination";
        }

        if (RouteTopics.SourceOf(topic.Name) is not null)
        {
            return "only brokers write to this topic of an exchange or SNS topic";
        }

        if (other is null)
        {
            return null;
        }

        var settings = (await here.Admin.DescribeTopicAsync(topic.Name, cancellationToken)).Config;
        var cleanup = settings.FirstOrDefault(static setting => setting.Key == TopicSetting.Cleanup).Value ?? "";
        if (cleanup.Contains("compact", StringComparison.Ordinal))
        {
            return "the topic is compacted, so these records would replace newer values of their keys";
        }

        return other.Leaders.Count < topic.Leaders.Count
            ? $"the new primary has only {other.Leaders.Count} of its {topic.Leaders.Count} partitions"
            : null;
    }

    /// <param name="isHidden">Writes only the hidden or only the visible records; null for all.</param>
    private async Task<long> WriteAsync(
        Stream file, StaleTopic stale, SourceRangeResult[] ranges, bool? isHidden, CancellationToken token)
    {
        var count = 0L;
        var output = new OutputBuffer(file);
        using var writer = new JsonRecordWriter(output);
        foreach (var (partition, range) in ranges.Index())
        {
            var from = Math.Max(range.Start, stale.Fences.ElementAtOrDefault(partition));
            var log = client.GetLog(stale.Topic.Name, partition, stale.Topic.Id);
            var hidden = isHidden is null ? [] : await FindHiddenAsync(log, from, range.End, token);
            await foreach (var record in here.ReadAsync(stale.Topic, partition, from, range.End, token))
            {
                if (isHidden is null || isHidden == hidden.Contains(record.Offset.Value))
                {
                    writer.Write(record);
                    count++;
                }

                if (output.IsFull)
                {
                    await output.FlushAsync(token);
                }
            }
        }

        await output.FlushAsync(token);
        return count;
    }

    private static async Task<HashSet<long>> FindHiddenAsync(
        RecordLog log, long from, long end, CancellationToken cancellationToken)
    {
        HashSet<long> hidden = [];
        for (var first = from; first < end; first += OffsetsPerRead)
        {
            long[] offsets = [.. Enumerable.Sequence(first, Math.Min(first + OffsetsPerRead, end) - 1, 1)];
            var visible = await log.ReadAtAsync(offsets, cancellationToken);
            hidden.UnionWith(offsets.Where((_, index) => visible[index] is null));
        }

        return hidden;
    }
}
