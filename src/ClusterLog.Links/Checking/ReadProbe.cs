using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Checking;

/// <summary>
/// Fetches from every broker of the source, and from every topic. That finds addresses that cannot be reached or are
/// not allowed, and missing rights. While time remains, it also samples each topic's oldest records.
/// </summary>
internal sealed class ReadProbe(ILinkSource source, TimeProvider time, IReadOnlyList<SourceTopic> topics)
{
    private const int BrokersAtOnceMax = 8;
    private const int SampleBytes = 256 << 10;

    private static readonly TimeSpan SamplingTime = TimeSpan.FromSeconds(5);

    /// <param name="findings">Several threads add to it.</param>
    public async Task RunAsync(ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        var routes = await source.LocateAsync([.. topics.Select(static topic => topic.Name)], cancellationToken);
        var leaders = routes.Topics
            .SelectMany(static pair => pair.Value.Leaders.Select(
                (leader, partition) => (new TopicPartition(pair.Key, partition), leader)))
            .ToDictionary();
        var ranges = await source.ReadRangesAsync(leaders.Keys, cancellationToken);
        findings.Add(Summarize(ranges.Values));

        // The fullest partition stands for its topic.
        var probes = leaders.Where(static pair => pair.Value >= 0)
            .Select(pair => new Probe(
                pair.Key, routes.Topics[pair.Key.Topic].TopicId, pair.Value, ranges.GetValueOrDefault(pair.Key)))
            .GroupBy(static probe => probe.Partition.Topic)
            .Select(static topic => topic.MaxBy(static probe => probe.Range.Stable - probe.Range.Start)!)
            .ToList();
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = BrokersAtOnceMax,
            CancellationToken = cancellationToken,
        };
        var startedAt = time.GetTimestamp();
        await Parallel.ForEachAsync(
            probes.Count == 0 ? [] : routes.Brokers,
            options,
            async (broker, token) => await ProbeAsync(broker, probes, startedAt, findings, token));
    }

    private LinkFinding Summarize(IEnumerable<SourceRange> ranges)
    {
        var partitions = HumanFormat.Count(topics.Sum(static topic => (long)topic.Partitions), "partition");
        var records = HumanFormat.Count(ranges.Sum(static range => range.Stable - range.Start), "record");
        var count = HumanFormat.Count(topics.Count, "topic");
        return FindingList.Summary("topic", $"{count} with {partitions} and up to {records}");
    }

    private async Task ProbeAsync(
        int broker, List<Probe> probes, long startedAt, ICollection<LinkFinding> findings, CancellationToken token)
    {
        try
        {
            await using var reader = source.OpenReader(broker);

            // A broker that leads none of them must be reachable too, because it may become a leader.
            var led = probes.FindAll(probe => probe.Leader == broker);
            var ends = (led.Count > 0 ? led : [probes[0]]).ConvertAll(static probe => probe.At(probe.Range.End));
            using var fetch = await reader.FetchAsync(ends, bytesMax: 1, TimeSpan.Zero, token);
            foreach (var (probe, result) in led.Zip(fetch.Partitions))
            {
                if (Judge(probe, result, findings)
                    && probe.Range.Start < probe.Range.Stable
                    && time.GetElapsedTime(startedAt) < SamplingTime)
                {
                    using var sample =
                        await reader.FetchAsync([probe.At(probe.Range.Start)], SampleBytes, TimeSpan.Zero, token);
                    Judge(probe, sample.Partitions[0], findings);
                }
            }
        }
        catch (SourceException error)
        {
            findings.Add(new(FindingSeverity.Error, "source", $"broker {broker}", error.Message));
        }
    }

    /// <summary>Returns whether the partition could be read.</summary>
    private static bool Judge(Probe probe, FetchedPartition result, ICollection<LinkFinding> findings)
    {
        var problem = result.Outcome switch
        {
            FetchOutcome.Retry => $"{probe.Partition} cannot be read.",
            FetchOutcome.Invalid => $"The copy of {probe.Partition} would stop at a record.",
            _ => null,
        };
        if (problem is not null)
        {
            findings.Add(new(FindingSeverity.Error, "topic", probe.Partition.Topic, $"{problem} {result.Message}"));
        }

        return problem is null;
    }

    private sealed record Probe(TopicPartition Partition, Guid TopicId, int Leader, SourceRange Range)
    {
        public SourcePosition At(long offset) => new(Partition, TopicId, offset, Mark: -1);
    }
}
