using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads;

/// <summary>How far somebody has come in each partition of the records' topic. Thread safe.</summary>
internal sealed class PartitionProgress
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly long[] _next;

    public PartitionProgress(int partitions) => _next = new long[partitions];

    /// <summary>The partition has been read up to, not including, this offset.</summary>
    public void Reach(int partition, Offset next)
    {
        lock (_lock)
        {
            _next[partition] = Math.Max(_next[partition], next.Value);
        }
    }

    /// <summary>The offset of the next record, by partition.</summary>
    public Dictionary<int, Offset> ToOffsets()
    {
        lock (_lock)
        {
            return Enumerable.Range(0, _next.Length).ToDictionary(static partition => partition, partition => new Offset(_next[partition]));
        }
    }

    /// <summary>Waits until everything has been read that is there now.</summary>
    /// <exception cref="OperationCanceledException">That took too long. The history tells how far it was.</exception>
    public async Task WaitForEndAsync(RunContext run, string who, CancellationToken cancellationToken)
    {
        IReadOnlyList<PartitionOffset> ends = [];
        try
        {
            ends = await FindEndsAsync(run, cancellationToken);
            while (Behind(ends).Length > 0)
            {
                await Task.Delay(Pause, run.Time, cancellationToken);
            }
        }
        catch (OperationCanceledException error)
        {
            run.NoteFailure(who, new TimeoutException(
                ends.Count == 0 ? "Nobody told where the partitions end." : $"It did not come to the end: {Behind(ends)}.", error));
            throw;
        }
    }

    private static async Task<IReadOnlyList<PartitionOffset>> FindEndsAsync(RunContext run, CancellationToken cancellationToken)
    {
        await using var client = run.NewClient("ends", TimeSpan.FromSeconds(5));
        IReadOnlyList<PartitionOffset> ends = [];

        // A broker may not know the newest partitions yet.
        while (ends.Count < run.Settings.Partitions)
        {
            await Task.Delay(Pause, run.Time, cancellationToken);
            await run.RetryAsync(
                async () => ends = await client.Admin.ListOffsetsAsync(run.RecordsTopic, StartPosition.Latest, cancellationToken),
                cancellationToken);
        }

        return ends;
    }

    /// <summary>The partitions that have not been read to the end, in words.</summary>
    private string Behind(IReadOnlyList<PartitionOffset> ends)
    {
        lock (_lock)
        {
            return string.Join(", ", ends.Where(end => end.Offset is { } offset && _next[end.Partition.Partition] < offset.Value)
                .Select(end => string.Create(
                    CultureInfo.InvariantCulture, $"{_next[end.Partition.Partition]} of {end.Offset} in partition {end.Partition.Partition}")));
        }
    }
}
