using System.Collections.Concurrent;
using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>The offset range of the last records of each partition.</summary>
/// <param name="Starts">The first offset by partition. A partition that is to be read from its earliest record has none.</param>
/// <param name="Ends">The end offset by partition, at the time of the search.</param>
internal sealed record TopicTail(IReadOnlyDictionary<int, Offset> Starts, IReadOnlyDictionary<int, long> Ends)
{
    private const int ParallelSearchesMax = 8;

    /// <summary>Finds the last <paramref name="count"/> records of each partition that the options select.</summary>
    public static async Task<TopicTail> FindAsync(ICluster cluster, ConsumeOptions options, int count, CancellationToken cancellationToken)
    {
        var topic = await cluster.DescribeTopicAsync(options.Topic, cancellationToken);
        var selected = topic.Partitions.Where(one => options.Partitions?.Contains(one.Partition) ?? true).ToArray();

        // A description lacks the offsets of a partition that is electing a leader; ListOffsets waits for it.
        var ends = selected.All(one => one.LatestOffset is not null)
            ? selected.ToDictionary(one => one.Partition, one => one.LatestOffset!.Value.Value)
            : (await cluster.ListOffsetsAsync(options.Topic, StartPosition.Latest, cancellationToken))
                .ToDictionary(one => one.Partition.Partition, one => one.Offset!.Value.Value);
        var starts = new ConcurrentDictionary<int, Offset>();
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = ParallelSearchesMax, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(selected, parallel, async (one, token) =>
        {
            IAsyncEnumerable<Offset> ReadFrom(long offset) => cluster.ConsumeAsync(
                options with
                {
                    Partitions = [one.Partition],
                    FromOffsets = new Dictionary<int, Offset> { [one.Partition] = new(offset) },
                    UntilEnd = true,
                    WhenOutOfRange = OffsetResetPolicy.Earliest,
                    OnReset = null,
                },
                token).Select(record => record.Offset);

            if (await FindStartAsync(ReadFrom, one.EarliestOffset?.Value ?? 0, ends[one.Partition], count, token) is { } start)
            {
                starts[one.Partition] = start;
            }
        });
        return new TopicTail(starts, ends);
    }

    /// <summary>
    /// The offset of the record that is <paramref name="count"/> records before the end; null if all records are needed.
    /// Compaction leaves gaps in the offsets, so records are counted, backwards in windows that double in size.
    /// </summary>
    public static async Task<Offset?> FindStartAsync(
        Func<long, IAsyncEnumerable<Offset>> readFrom, long earliest, long end, int count, CancellationToken cancellationToken)
    {
        for (long window = count; end - earliest > count; window *= 2)
        {
            var start = Math.Max(earliest, end - window);
            var found = await readFrom(start).TakeWhile(offset => offset.Value < end).TakeLast(count).ToListAsync(cancellationToken);
            if (found.Count == count)
            {
                return found[0];
            }

            (end, count) = (start, count - found.Count);
        }

        return null;
    }
}
