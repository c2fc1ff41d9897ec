using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Links.Tests.Copying;

/// <summary>A source with one topic in memory, on two brokers. A record's value is its offset.</summary>
internal sealed class ScriptedSource(string topic, int partitions) : ILinkSource, ISourceReader
{
    private int _openFetches;

    public Log[] Logs { get; } = [.. Enumerable.Range(0, partitions).Select(_ => new Log())];

    public string ClusterId { get; set; } = "scripted";

    public Guid TopicId { get; set; } = Guid.NewGuid();

    /// <summary>A new one makes the link compare the histories.</summary>
    public object? Connection { get; set; }

    /// <summary>Runs first in every call, and may throw or hang.</summary>
    public Func<CancellationToken, Task> BeforeCall { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Runs after a fetch has read records, and delays its answer.</summary>
    public Func<Task> BeforeRecords { get; set; } = static () => Task.CompletedTask;

    public ConcurrentQueue<(IReadOnlyList<SourcePosition> Positions, int BytesMax)> Fetches { get; } = [];

    public int OpenFetches => Volatile.Read(ref _openFetches);

    public async Task<SourceRoutes> LocateAsync(IReadOnlyCollection<string> topics, CancellationToken cancellationToken)
    {
        await BeforeCall(cancellationToken);
        var route = new SourceRoute(TopicId, [.. Logs.Select((log, index) => log.HasLeader ? index % 2 : -1)]);
        return new(ClusterId, new Dictionary<string, SourceRoute> { [topic] = route });
    }

    public async Task<IReadOnlyDictionary<TopicPartition, SourceRange>> ReadRangesAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellationToken)
    {
        await BeforeCall(cancellationToken);
        return partitions.ToDictionary(partition => partition, partition => Logs[partition.Partition].Range);
    }

    public ISourceReader OpenReader(int broker) => this;

    public async Task<SourceFetch> FetchAsync(
        IReadOnlyList<SourcePosition> positions, int bytesMax, TimeSpan wait, CancellationToken cancellationToken)
    {
        await BeforeCall(cancellationToken);
        Fetches.Enqueue((positions, bytesMax));
        var (results, bytes) = (new List<FetchedPartition>(), 0);
        foreach (var position in positions)
        {
            results.Add(Logs[position.Partition.Partition].Read(position.Offset, bytesMax - bytes));
            bytes += (int)results[^1].Batches.Sum(batch => batch.Length);
        }

        await (bytes > 0 ? BeforeRecords() : Task.CompletedTask);
        Interlocked.Increment(ref _openFetches);
        return new(results, bytes, new Lease(this)) { Connection = Connection };
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public Task<SourceCluster> DescribeAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<IReadOnlyList<SourceOffset>> ReadOffsetsAsync(
        IReadOnlySet<string> topics, ICollection<LinkFinding> findings, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<IReadOnlyList<AclEntry>?> ReadAclsAsync(
        ICollection<LinkFinding> findings, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task InspectAsync(
        SourceCluster cluster, ICollection<LinkFinding> findings, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    /// <summary>One partition, with one record per batch.</summary>
    internal sealed class Log
    {
        private readonly Lock _gate = new();
        private readonly List<long> _offsets = [];
        private readonly long _timestampMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

        public SourceRange Range { get; private set; }

        public bool HasLeader { get; set; } = true;

        /// <summary>Changes each result.</summary>
        public Func<FetchedPartition, FetchedPartition> Edit { get; set; } = static fetched => fetched;

        /// <summary>Atomically adds a gap, then records, and deletes the offsets below a new start.</summary>
        public void Append(int records, int gap = 0, long start = 0)
        {
            lock (_gate)
            {
                var first = Range.End + gap;
                _offsets.AddRange(Enumerable.Range(0, records).Select(index => first + index));
                Range = new(Math.Max(start, Range.Start), first + records, first + records);
            }
        }

        /// <summary>Removes the records below an offset, without moving the start.</summary>
        public void Compact(long below)
        {
            lock (_gate)
            {
                _offsets.RemoveAll(offset => offset < below);
            }
        }

        /// <summary>Replaces all records by those at the given offsets, without moving the start or the end.</summary>
        public void Keep(long[] offsets)
        {
            lock (_gate)
            {
                _offsets.Clear();
                _offsets.AddRange(offsets);
            }
        }

        public FetchedPartition Read(long from, int bytesMax)
        {
            lock (_gate)
            {
                if (from < Range.Start)
                {
                    return new(FetchOutcome.OutOfRange, Range, [], from, Mark: -1);
                }

                var (batches, next) = (new List<ReadOnlySequence<byte>>(), Range.End);
                foreach (var offset in _offsets.Where(offset => offset >= from))
                {
                    if (bytesMax <= 0)
                    {
                        next = offset;
                        break;
                    }

                    batches.Add(BatchAt(offset));
                    bytesMax -= (int)batches[^1].Length;
                }

                var hasGap = batches.Count < next - from;
                return Edit(new(FetchOutcome.Read, Range, batches, next, Mark: next) { HasCompactedGap = hasGap });
            }
        }

        private ReadOnlySequence<byte> BatchAt(long offset)
        {
            using var builder = new RecordBatchBuilder(256);
            var value = Encoding.UTF8.GetBytes($"{offset}");
            builder.Append(_timestampMs, value, value);
            var batch = builder.Build().ToArray();
            BinaryPrimitives.WriteInt64LittleEndian(batch, offset);
            return new(batch);
        }
    }

    private sealed class Lease(ScriptedSource source) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref source._openFetches);
    }
}
