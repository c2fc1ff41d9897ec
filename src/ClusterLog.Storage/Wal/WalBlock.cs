using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Records;

namespace ClusterLog.Storage.Wal;

/// <summary>Lays out one group commit in aligned memory. Reused from commit to commit; owned by the WAL lane.</summary>
internal sealed class WalBlock : IDisposable
{
    /// <summary>Copying less than this takes about as long as waking other threads.</summary>
    private const int ParallelBytesMin = 128 << 10;

    private readonly List<(GroupId Group, LogEntry Entry, int Position)> _deferred = [];
    private readonly SyncThreads? _copiers;
    private readonly AlignedBuffer _buffer;
    private readonly DataCipher? _cipher;
    private ulong _epoch;

    /// <param name="copiers">If given, they copy and checksum a large block's entries. The block owns them.</param>
    public WalBlock(int initialBytes, DataCipher? cipher = null, SyncThreads? copiers = null)
    {
        _copiers = copiers;
        _cipher = cipher;
        _buffer = new AlignedBuffer(initialBytes);
    }

    public ulong Sequence { get; private set; }

    public int RecordCount { get; private set; }

    /// <summary>Bytes laid out, header included, padding not.</summary>
    public int Length { get; private set; }

    public void Begin(ulong epoch, ulong sequence)
    {
        _deferred.Clear();
        (_epoch, Sequence) = (epoch, sequence);
        (RecordCount, Length) = (0, WalBlockHeader.SizeBytes);
    }

    /// <summary>The bytes that <see cref="AddEntry"/> takes.</summary>
    public int BytesOf(LogEntry entry) => RecordHeader.RecordBytes(entry.Payload.Length, _cipher);

    /// <summary>The payload must stay valid until <see cref="Finish"/>.</summary>
    public void AddEntry(GroupId group, LogEntry entry)
    {
        var position = Length;
        Reserve(BytesOf(entry));
        if (_copiers is not null && Length > ParallelBytesMin)
        {
            _deferred.Add((group, entry, position));
        }
        else
        {
            WriteEntry(group, entry, position);
        }
    }

    public void AddGroupState(in GroupStateRecord state) =>
        state.Write(Reserve(GroupStateRecord.RecordBytes), _epoch, Sequence);

    public void AddGroupStart(GroupId group, in LogStart start) =>
        GroupStartRecord.Write(Reserve(GroupStartRecord.RecordBytes), group, start, _epoch, Sequence);

    public void AddGroupRemoved(GroupId group)
    {
        var target = Reserve(RecordHeader.RecordBytes(0));
        new RecordHeader(RecordType.GroupRemoved, _epoch, Sequence, group).Write(target, []);
    }

    public void AddFileList(ReadOnlySpan<ListedFile> files) =>
        FileListRecord.Write(Reserve(FileListRecord.RecordBytes(files.Length)), files, _epoch, Sequence);

    /// <summary>Writes the header and the zeros up to a whole page; returns all of it, ready for the disk.</summary>
    /// <param name="syncedThrough">The sequence up to which all earlier blocks are synced.</param>
    public ReadOnlySpan<byte> Finish(ulong syncedThrough)
    {
        if (_deferred.Count > 0)
        {
            _copiers!.Run(_deferred, one => WriteEntry(one.Group, one.Entry, one.Position));
            _deferred.Clear();
        }

        var padded = (int)AlignedBuffer.RoundUp(Length);
        _buffer.Grow(padded, Length);
        new WalBlockHeader(_epoch, Sequence, Length, RecordCount, syncedThrough).Write(_buffer.Span);
        _buffer.Span[Length..padded].Clear();
        return _buffer.Span[..padded];
    }

    public void Dispose()
    {
        _copiers?.Dispose();
        _buffer.Dispose();
    }

    private void WriteEntry(GroupId group, LogEntry entry, int position)
    {
        var target = _buffer.Span.Slice(position, BytesOf(entry));
        RecordHeader.ForEntry(entry, group, _epoch, Sequence).Write(target, entry.Payload.Span, _cipher);
    }

    private Span<byte> Reserve(int bytes)
    {
        _buffer.Grow(Length + bytes, Length);
        var target = _buffer.Span.Slice(Length, bytes);
        Length += bytes;
        RecordCount++;
        return target;
    }
}
