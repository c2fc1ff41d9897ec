using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Tiering;

/// <summary>The part of a partition that is in the object store. Replicated, and immutable so that readers off the shard can keep it.</summary>
/// <param name="Segments">In offset order, without gaps.</param>
/// <param name="LocalStart">Replicas may delete their local log below this offset.</param>
/// <param name="LastUpload">The newest upload applied. Older ones are ignored from then on.</param>
/// <param name="Key">The data key of encrypted objects; empty before the first. Encryption at rest protects it like any other state.</param>
[WireRecord]
internal sealed partial record RemoteManifest(
    ImmutableArray<RemoteSegment> Segments,
    [WireField(Min = 0)] long LocalStart,
    [WireField(Inline = true)] UploadId LastUpload,
    [WireCodec(typeof(DataKeyField))] byte[] Key)
{
    /// <summary>
    /// Keeps the manifest, which is part of every checkpoint, at about 8 MiB. At the limit, uploads stop.
    /// </summary>
    public const int SegmentsMax = 131_072;

    public static RemoteManifest Empty { get; } = new([], 0, default, []);

    /// <summary>Null without a key, and for a key that was made below feature level 23.</summary>
    [WireOptional]
    public DataKeyHistory? History { get; init; }

    public long FirstOffset => Segments.IsEmpty ? long.MaxValue : Segments[0].BaseOffset;

    public long NextOffset => Segments.IsEmpty ? 0 : Segments[^1].NextOffset;

    /// <summary>Appends a segment, or replaces the segments that it covers. One that does not fit is ignored and becomes an orphan.</summary>
    public RemoteManifest Apply(UploadedCommand command)
    {
        var added = command.Segment;
        if (!added.Id.IsAfter(LastUpload))
        {
            return this;
        }

        var (first, end) = (IndexOf(added.BaseOffset), IndexOf(added.NextOffset));
        var fits = (first == 0 ? added.BaseOffset <= FirstOffset : Segments[first - 1].NextOffset == added.BaseOffset)
            && (end == Segments.Length || Segments[end].BaseOffset == added.NextOffset)
            && (Key.Length == 0 || Key.AsSpan().SequenceEqual(command.Key));
        return fits
            ? WithSegments([.. Segments.AsSpan()[..first], added, .. Segments.AsSpan()[end..]])
                with { LastUpload = added.Id, Key = command.Key }
            : this with { LastUpload = added.Id };
    }

    /// <summary>Retires the current key, which stays until no listed object needs it.</summary>
    public RemoteManifest Apply(DataKeyCommand command)
    {
        if (command.Key.Length == 0)
        {
            return this with { History = History?.WithMasterKeys(command.MasterKeys) };
        }

        if (!command.Id.IsAfter(LastUpload))
        {
            return this;
        }

        ImmutableArray<RetiredKey> retired = [.. History?.Retired ?? [], new(command.Id, Key)];
        var history = new DataKeyHistory(command.Id, command.MasterKeys, retired);
        return this with { LastUpload = command.Id, Key = command.Key, History = history.For(Segments) };
    }

    /// <summary>Whether a listed object is from before the current key.</summary>
    public bool IsOutdated(RemoteSegment segment) => History is { } history && !segment.Id.IsAfter(history.Since);

    /// <summary>The key that decrypts a listed object; empty for none.</summary>
    public byte[] KeyOf(RemoteSegment segment) => History?.RetiredKeyOf(segment.Id)?.Key ?? Key;

    public RemoteManifest Apply(LocalStartCommand command) => this with { LocalStart = Math.Max(LocalStart, Math.Min(command.Offset, NextOffset)) };

    /// <summary>Drops the segments that lie wholly below an offset.</summary>
    public RemoteManifest TrimTo(long offset) =>
        IndexOf(offset) is > 0 and var count ? WithSegments(Segments[count..]) : this;

    /// <summary>Whether an upload can no longer enter the manifest, given that every committed entry before a term is applied.</summary>
    public bool IsFenced(UploadId id, Term term) => id.Term < term.Value || !id.IsAfter(LastUpload);

    /// <summary>The position of the first segment that ends after an offset.</summary>
    public int IndexOf(long offset)
    {
        var (low, high) = (0, Segments.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = Segments[middle].NextOffset > offset ? (low, middle) : (middle + 1, high);
        }

        return low;
    }

    public RemoteSegment? Find(long offset) => offset >= FirstOffset && offset < NextOffset ? Segments[IndexOf(offset)] : null;

    /// <summary>The bytes of an offset range. Partly covered segments count in proportion, or not at all for a lower bound.</summary>
    public long BytesWithin(long first, long end, bool isLowerBound = false)
    {
        var bytes = 0L;
        for (var i = IndexOf(first); first < end && i < Segments.Length && Segments[i].Info is var info && info.BaseOffset < end; i++)
        {
            var share = (double)(Math.Min(end, info.NextOffset) - Math.Max(first, info.BaseOffset)) / (info.NextOffset - info.BaseOffset);
            bytes += isLowerBound && share < 1 ? 0 : (long)(info.SizeBytes * share);
        }

        return bytes;
    }

    /// <summary>The latest segment boundary with at least so many bytes after it; 0 if there are fewer.</summary>
    public long OffsetOfLastBytes(long bytes)
    {
        for (var i = Segments.Length - 1; i >= 0; bytes -= Segments[i--].Info.SizeBytes)
        {
            if (bytes <= 0)
            {
                return Segments[i].NextOffset;
            }
        }

        return 0;
    }

    /// <summary>Advances an offset past the segments whose timestamps are all before a time.</summary>
    public long SkipOlder(long offset, long unixMilliseconds)
    {
        for (var i = IndexOf(offset); i < Segments.Length && Segments[i].Info.MaxTimestamp < unixMilliseconds; i++)
        {
            offset = Segments[i].NextOffset;
        }

        return offset;
    }

    private RemoteManifest WithSegments(ImmutableArray<RemoteSegment> segments) =>
        this with { Segments = segments, History = History?.For(segments) };

    private void Validate(ref WireReader reader)
    {
        for (var i = 1; i < Segments.Length && reader.Ok; i++)
        {
            var (end, start) = (Segments[i - 1].NextOffset, Segments[i].BaseOffset);
            if (start != end)
            {
                reader.Fail($"a segment that follows the previous one at offset {end}", $"offset {start}");
            }
        }
    }
}
