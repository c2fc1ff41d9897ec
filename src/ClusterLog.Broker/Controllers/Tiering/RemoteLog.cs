using System.Numerics;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Storage.Objects;
using ClusterLog.Storage.Payloads;
using ClusterLog.Storage.Segments;
using static ClusterLog.Storage.Objects.SegmentObjectFormat;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// Reads batches from the object store through a cache. Any failure becomes <see cref="ErrorCode.StorageFailed"/>, which clients of all
/// versions retry. Thread safe.
/// </summary>
internal sealed class RemoteLog(RemoteStore store, long cacheBytes) : IAsyncDisposable
{
    // Each request has a fixed cost, so read-ahead takes several blocks at a time if the cache has room for that for every reader.
    private const int WideBlocks = 4;
    private const int WideReaderBytes = 4 * WideBlocks * BlockBytes;
    private const int ExtentsAhead = 2;
    private const int IndexShare = 16;

    // A download that takes longer continues, and serves the client's retry.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    // During an outage, reads must not hold up other partitions or outlast leases.
    private static readonly TimeSpan TimeoutAfterFailure = TimeSpan.FromMilliseconds(250);

    private readonly BlockCache<List<LogEntry>> _blocks = new(cacheBytes - (cacheBytes / IndexShare));
    private readonly BlockCache<SegmentObjectReader> _indexes = new(cacheBytes / IndexShare);
    private readonly long _wideReadersMax = cacheBytes / WideReaderBytes;
    private readonly CancellationTokenSource _stopping = new();

    // The partitions of the latest read-aheads, as a ring. Races only blur the estimate.
    private readonly GroupId[] _recent = new GroupId[32];
    private uint _readAheads;
    private volatile bool _isFailing;

    public ReadMemory Memory => _blocks.Memory;

    public static RemoteLog Require(RemoteLog? log) =>
        log ?? throw new BrokerException(ErrorCode.StorageFailed, "The records are in the object store, and this broker has no TieredStorage.Location.");

    /// <summary>Reads from the batch that holds an offset, at most to the end of its download. The first batch may exceed the limit.</summary>
    /// <param name="memory">Gets a copy of the payloads, so that a slow client pins nothing in the cache.</param>
    public Task<LogEntry[]> ReadAsync(PartitionInfo partition, RemoteManifest manifest, long offset, LogIndex upTo, int bytesMax, ReadBuffers memory) =>
        GuardAsync(partition, async token =>
        {
            var source = SourceOf(partition, manifest, manifest.Find(offset) ?? throw new IOException($"No object holds offset {offset}."));
            var reader = await OpenAsync(source, token);
            var at = Array.FindIndex(reader.Blocks, block => block.NextOffset > offset);
            var extent = ExtentAt(source, reader, at, isWide: false);
            var item = await _blocks.AcquireAsync(extent.Key, extent.Bytes, Load(extent), token);
            var entries = Copy(item.Value!.Where(entry => entry.NextOffset > offset && entry.Index <= upTo), bytesMax, memory);
            _blocks.Release(item);
            if (entries is [.., var last] && last.NextOffset >= reader.Blocks[at].NextOffset)
            {
                _recent[Interlocked.Increment(ref _readAheads) % _recent.Length] = partition.Group;
                var readers = _recent.Distinct().Count(static group => group != default);
                ReadAhead(source, reader, extent.End, ExtentsAhead, isWide: readers <= _wideReadersMax);
            }

            return entries;
        });

    /// <summary>The first batch in an offset range with a timestamp at or after a time; null if there is none.</summary>
    public Task<LogEntry?> FindAsync(PartitionInfo partition, RemoteManifest manifest, long timestamp, long first, long end) =>
        GuardAsync(partition, async token =>
        {
            while ((first = manifest.SkipOlder(first, timestamp)) < end && manifest.Find(first) is { } segment)
            {
                var source = SourceOf(partition, manifest, segment);
                var reader = await OpenAsync(source, token);
                var at = Array.FindIndex(reader.Blocks, block => block.NextOffset > first && block.MaxTimestamp >= timestamp);
                if (at < 0)
                {
                    first = segment.NextOffset;
                    continue;
                }

                var extent = ExtentAt(source, reader, at, isWide: false);
                var item = await _blocks.AcquireAsync(extent.Key, extent.Bytes, Load(extent), token);
                var found = item.Value!.Find(entry => entry.NextOffset > first && entry.MaxTimestamp >= timestamp);
                found = found is null ? null : found with { Payload = found.Payload.ToArray() };
                _blocks.Release(item);
                if (found is not null)
                {
                    return found;
                }

                first = reader.Blocks[at].NextOffset;
            }

            return null;
        });

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_blocks.DrainAsync(), _indexes.DrainAsync());
        _stopping.Dispose();
    }

    private async Task<T> GuardAsync<T>(PartitionInfo partition, Func<CancellationToken, Task<T>> read)
    {
        using var timeout = new CancellationTokenSource(_isFailing ? TimeoutAfterFailure : Timeout, store.Time);
        try
        {
            return await read(timeout.Token);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            _isFailing = true;
            var reason = error is IOException ? error.Message : "the object store request timed out";
            store.Report(TieringOperation.Read, partition, reason);
            throw new BrokerException(ErrorCode.StorageFailed, $"Records of {partition} cannot be read from the object store now. See the broker's log.");
        }
    }

    private async Task<SegmentObjectReader> OpenAsync(Source source, CancellationToken cancellationToken)
    {
        var item = await _indexes.AcquireAsync((source.Key, 0), source.IndexBytes, Load(source), cancellationToken);
        _indexes.Release(item);
        return item.Value!;
    }

    private void ReadAhead(Source source, SegmentObjectReader reader, int first, int count, bool isWide)
    {
        for (var at = first; count > 0 && at < reader.Blocks.Length; count--)
        {
            var extent = ExtentAt(source, reader, at, isWide);
            _blocks.Prefetch(extent.Key, extent.Bytes, Load(extent));
            at = extent.End;
        }

        if (count > 0 && source.Manifest.Find(source.Segment.NextOffset) is { } segment && segment.BaseOffset < source.Manifest.LocalStart)
        {
            var next = SourceOf(source.Partition, source.Manifest, segment);
            if (_indexes.Prefetch((next.Key, 0), next.IndexBytes, Load(next)) is { } opened)
            {
                ReadAhead(next, opened, 0, count, isWide);
            }
        }
    }

    /// <summary>The wide extent that holds a block if that is cached, or is wanted and starts there; otherwise the block alone.</summary>
    private Extent ExtentAt(Source source, SegmentObjectReader reader, int at, bool isWide)
    {
        var first = at - (at % WideBlocks);
        var wide = new Extent(source.Key, reader, first, Math.Min(first + WideBlocks, reader.Blocks.Length));
        return (isWide && at == first) || _blocks.Contains(wide.Key) ? wide : wide with { First = at, End = at + 1 };
    }

    private Func<BlockCache<SegmentObjectReader>.Item, Task<SegmentObjectReader>> Load(Source source) =>
        _ => store.OpenAsync(source.Partition.Group, source.Segment, source.DataKey, _stopping.Token);

    private Func<BlockCache<List<LogEntry>>.Item, Task<List<LogEntry>>> Load(Extent extent) => async item =>
    {
        item.Buffer = Memory.Rent(item.Bytes);
        var entries = await extent.Reader.ReadBlocksAsync(extent.Blocks, item.Buffer, _stopping.Token);
        store.Counters.Downloaded.Add(extent.Length);
        _isFailing = false;
        return entries;
    };

    private Source SourceOf(PartitionInfo partition, RemoteManifest manifest, RemoteSegment segment) =>
        new(partition, manifest, segment, store.KeyOf(partition.Group, segment.Id));

    private static LogEntry[] Copy(IEnumerable<LogEntry> entries, int bytesMax, ReadBuffers memory)
    {
        var bytes = 0L;
        var taken = entries.TakeWhile((entry, i) => (bytes += entry.Payload.Length) <= bytesMax || i == 0).ToArray();
        Memory<byte> free = memory.Rent(taken.Sum(static entry => entry.Payload.Length));
        foreach (ref var entry in taken.AsSpan())
        {
            entry.Payload.CopyTo(free);
            entry = entry with { Payload = free[..entry.Payload.Length] };
            free = free[entry.Payload.Length..];
        }

        return taken;
    }

    /// <summary>Adjacent blocks that are downloaded and cached together.</summary>
    private readonly record struct Extent(string Name, SegmentObjectReader Reader, int First, int End)
    {
        public (string, long) Key => (Name, ((long)First << 32) + End);

        public BlockInfo[] Blocks => Reader.Blocks[First..End];

        public int Length => Blocks.Sum(static block => block.Length);

        /// <summary>The size of its buffer.</summary>
        public int Bytes => Math.Max(ReadMemory.BufferBytesMin, (int)BitOperations.RoundUpToPowerOf2((uint)Length));
    }

    private sealed record Source(PartitionInfo Partition, RemoteManifest Manifest, RemoteSegment Segment, string Key)
    {
        public byte[] DataKey => Manifest.KeyOf(Segment);

        /// <summary>An estimate, with the reader and its cipher. Blocks are at least half full on average.</summary>
        public int IndexBytes => 1024 + (int)(2 * Segment.Info.SizeBytes / BlockBytes * BlockInfoBytes);
    }
}
