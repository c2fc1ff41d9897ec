using System.Buffers;
using System.Globalization;
using ClusterLog.Storage.Disk;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace ClusterLog.Client.Spool.Files;

/// <summary>
/// One DotNext <see cref="WriteAheadLog"/>. An entry is a group of records: its command id is their count, and its term is the append
/// time in Unix milliseconds. Entries are flushed but never committed, since there is no state machine. One caller at a time.
/// </summary>
/// <remarks>Private memory makes DotNext write with O_SYNC, which reports errors. With memory mapping, a full disk raises SIGBUS.</remarks>
internal sealed class Segment : IAsyncDisposable
{
    private const int ChunkBytes = 4 << 20;
    private const int Chunks = 4;
    private const int MetadataPages = 16;

    // A metadata page holds 64 entries.
    private const int EntriesMax = 1000;

    private readonly List<(long First, int Count, int Bytes)> _entries = [];
    private readonly WriteAheadLog _wal;
    private readonly string _path;
    private int _bytes;

    private Segment(string path, long first)
    {
        (_path, First, End) = (path, first, first);
        var options = new WriteAheadLog.Options
        {
            Location = path,
            ChunkSize = ChunkBytes,
            MemoryManagement = WriteAheadLog.MemoryManagementStrategy.PrivateMemory,
            HashAlgorithm = WriteAheadLog.IntegrityHashAlgorithm.XxHash3,
        };
        _wal = new WriteAheadLog(options, IStateMachine.CreateNoOp(snapshotThreshold: long.MaxValue));
    }

    public long First { get; }

    /// <summary>The sequence number after the last durable record.</summary>
    public long End { get; private set; }

    /// <summary>Opens or creates a segment and verifies its checksums.</summary>
    public static async Task<Segment> OpenAsync(string path, long first)
    {
        Segment? segment = null;
        try
        {
            segment = new Segment(path, first);
            await segment._wal.InitializeAsync().ConfigureAwait(false);
            using var entries = await segment._wal.ReadAsync(1, segment._wal.LastEntryIndex).ConfigureAwait(false);
            for (var i = 0; i < entries.Count; i++)
            {
                segment.Track(entries[i].CommandId!.Value, (int)entries[i].Length!.Value);
            }

            return segment;
        }
        catch (Exception error) when (
            error is DotNext.IO.Log.IntegrityException or not (IOException or UnauthorizedAccessException or OutOfMemoryException))
        {
            await CloseAsync(segment).ConfigureAwait(false);
            throw new SpoolCorruptException(path, error.Message, error);
        }
    }

    public static ValueTask CloseAsync(Segment? segment) => segment is null ? default : segment.DisposeAsync();

    /// <summary>Durably creates every file that appends will need, because DotNext syncs no directory.</summary>
    public void PrepareForAppends()
    {
        foreach (var (name, count) in new[] { ("data", Chunks), ("metadata", MetadataPages) })
        {
            for (var page = 0; page < count; page++)
            {
                var file = Path.Combine(_path, name, page.ToString(CultureInfo.InvariantCulture));
                File.OpenHandle(file, FileMode.OpenOrCreate, FileAccess.Write).Dispose();
            }

            DiskSync.SyncDirectory(Path.Combine(_path, name));
        }

        DiskSync.SyncDirectory(_path);
        DiskSync.SyncDirectory(Path.GetDirectoryName(_path)!);
    }

    public bool HasRoom(int bytes) => _entries.Count < EntriesMax && _bytes + bytes < Chunks * ChunkBytes;

    public long BytesFrom(long sequence) => _entries.Where(entry => entry.First >= sequence).Sum(entry => entry.Bytes);

    public async ValueTask AppendAsync(ReadOnlyMemory<byte> records, int count, long time)
    {
        await _wal.AppendAsync(new BinaryLogEntry { Content = records, CommandId = count, Term = time }).ConfigureAwait(false);
        await _wal.FlushAsync().ConfigureAwait(false);
        Track(count, records.Length);
    }

    /// <summary>Copies whole entries of a range, at least one, up to a size. Returns the first one's append time.</summary>
    public async ValueTask<long> ReadAsync(long first, long end, int bytesMax, ArrayBufferWriter<byte> output)
    {
        var start = _entries.FindLastIndex(entry => entry.First == first);
        if (start < 0)
        {
            throw new SpoolCorruptException(_path, $"no entry starts at record {first}");
        }

        using var entries = await _wal.ReadAsync(1, _entries.Count).ConfigureAwait(false);
        for (var i = start; i == start || (i < _entries.Count && _entries[i].First < end && output.WrittenCount + _entries[i].Bytes <= bytesMax); i++)
        {
            foreach (var block in entries[i].GetPayload())
            {
                output.Write(block.Span);
            }
        }

        return entries[start].Term;
    }

    public ValueTask DisposeAsync() => _wal.DisposeAsync();

    private void Track(int count, int bytes)
    {
        _entries.Add((End, count, bytes));
        End += count;
        _bytes += bytes;
    }
}
