using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Flushing;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Segments;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Storage.Compaction;

/// <summary>
/// The compaction of one group's log: what of it could be compacted, a way through all of its committed entries, and the
/// replacement of segments. One at a time for a group; not on the group's shard. What records go is the caller's to say.
/// <para>
/// Entries are never removed, and only sealed segments are rewritten: the last one, as long as it grows, is not.
/// </para>
/// </summary>
internal sealed class LogCompaction
{
    private readonly IStorageDisk _disk;
    private readonly StorageOptions _options;
    private readonly SegmentWriter _writer;
    private readonly Action<Exception> _fail;
    private readonly GroupProgress _progress;
    private readonly SegmentRewriter _rewriter;

    public LogCompaction(
        IStorageDisk disk,
        StorageOptions options,
        SegmentWriter writer,
        SegmentRewriter rewriter,
        GroupProgress progress,
        Action<Exception> fail)
    {
        (_disk, _options, _writer, _rewriter, _progress, _fail) = (disk, options, writer, rewriter, progress, fail);
    }

    /// <summary>Another object once the log was made anew: what was known of it before does not hold any more.</summary>
    public object Life => _progress.Life;

    /// <summary>
    /// The disk was full when this object was made, so a rewrite may use <see cref="StorageOptions.MinFreeBytes"/>.
    /// </summary>
    public bool IsDiskFull { get; init; }

    /// <summary>Called with the bytes that a rewrite on a full disk needs, if they are not free.</summary>
    public Action<long> RequestSpace { get; init; } = static _ => { };

    /// <summary>The offset behind the last record in sealed segments.</summary>
    public long SealedOffset => _progress.Segments is { Items.Count: > 0 } list
        ? list.HasEnded ? list.NextOffset : list.Items[^1].BaseOffset
        : 0;

    /// <summary>The bytes of the segment that grows; 0 when none does.</summary>
    public long GrowingBytes => _progress.Segments is { HasEnded: false, Items: [.., var last] } ? last.Length : 0;

    /// <summary>Whether the segment that grows holds records, and not just commands.</summary>
    public bool HasUnsealedRecords => _progress.Segments is { HasEnded: false, Items: [.., var last] }
        && last.NextOffset > last.BaseOffset;

    /// <summary>The bytes of sealed segments that hold records at or behind an offset, and of all.</summary>
    public (long Behind, long All) SealedBytes(long offset)
    {
        var (behind, all) = (0L, 0L);
        foreach (var segment in Sealed())
        {
            behind += segment.NextOffset > offset ? segment.Length : 0;
            all += segment.Length;
        }

        return (behind, all);
    }

    /// <summary>About the bytes of sealed segments in a range of offsets; 0 only if they hold none of it.</summary>
    public long SealedBytesWithin(long first, long end) => Sealed()
        .Where(segment => Math.Max(first, segment.BaseOffset) < Math.Min(end, segment.NextOffset))
        .Sum(segment => Math.Max(1, segment.BytesWithin(first, end)));

    /// <summary>
    /// Goes through the entries that are in segments, the one that grows included, from the one with an offset on: all
    /// are committed. Ends early when the visitor returns false.
    /// </summary>
    /// <inheritdoc cref="SegmentRewriter.WriteAsync" path="/exception"/>
    public async Task ReadAsync(long offset, Func<LogEntry, bool> visit, CancellationToken cancellationToken)
    {
        var goesOn = true;
        foreach (var segment in _progress.Segments.Items.Where(item => item.NextOffset > offset))
        {
            try
            {
                await _rewriter.ReadAsync(
                    segment,
                    (header, payload) =>
                        goesOn = header.BaseOffset + header.OffsetCount <= offset || visit(header.ToEntry(payload)),
                    cancellationToken);
            }
            catch (Exception error) when (IsOfChange(error, [segment]))
            {
                throw new SegmentReplacedException(segment.Path);
            }

            if (!goesOn)
            {
                return;
            }
        }
    }

    /// <summary>
    /// Rewrites the sealed segments that begin before an offset, in order, and merges small neighbours. Each is in place,
    /// durably, before the next is begun. When space is short, nothing is merged and a segment needs space only for
    /// what stays. One that does not fit is skipped, and <see cref="DiskFullException"/> is thrown after the others.
    /// </summary>
    /// <param name="offset">What begins at or behind it stays as it is.</param>
    /// <param name="rewrite">The payload that an entry is to have; null where it stays.</param>
    /// <param name="concerns">
    /// Whether anything may change in a segment that holds offsets from the first number to before the second: no other is
    /// read, and none are merged. Where none is given, all are gone through.
    /// </param>
    /// <param name="cancellationToken">Ends it between two chunks; what is in place stays.</param>
    /// <returns>False when the log was cut, replaced or removed meanwhile: not all was rewritten.</returns>
    /// <inheritdoc cref="SegmentRewriter.WriteAsync" path="/exception"/>
    public async Task<bool> RewriteAsync(
        long offset,
        Func<LogEntry, byte[]?> rewrite,
        Func<long, long, bool>? concerns,
        CancellationToken cancellationToken)
    {
        var segments = Sealed().Where(segment => segment.BaseOffset < offset).ToList();
        DiskFullException? skipped = null;
        for (var next = 0; next < segments.Count;)
        {
            if (concerns?.Invoke(segments[next].BaseOffset, segments[next].NextOffset) == false)
            {
                next++;
                continue;
            }

            var run = concerns is null ? RunFrom(segments, next) : [segments[next]];
            var fitsWhole = _disk.FreeBytes >= run.Sum(segment => segment.Length) + _options.MinFreeBytes;
            run = fitsWhole ? run : [segments[next]];
            next += run.Count;
            try
            {
                if (run.Count == 1 && !await _rewriter.ChangesAsync(run[0], rewrite, cancellationToken))
                {
                    continue;
                }

                if (!fitsWhole)
                {
                    RequireRoom(await _rewriter.MeasureAsync(run[0], rewrite, cancellationToken));
                }

                var replacement = await _rewriter.WriteAsync(run, rewrite, cancellationToken);
                _writer.Enqueue(new SegmentWrite(_progress, Replacement: replacement));
                if (!await replacement.Done.WaitAsync(cancellationToken))
                {
                    return false;
                }
            }
            catch (Exception error) when (error is SegmentReplacedException || IsOfChange(error, run))
            {
                return false;
            }
            catch (DiskFullException full)
            {
                // A later segment may shrink more, and free the space for this one.
                skipped ??= full;
            }
            catch (IOException error)
            {
                // A failed write or sync is not tried again, here as elsewhere: the disk cannot be believed any more.
                _fail(error);
                throw;
            }
        }

        return skipped is null ? true : throw skipped;
    }

    /// <summary>Has the segment ended that grows, a little later: then it is sealed too.</summary>
    public void EndGrowing() =>
        _writer.Enqueue(new SegmentWrite(_progress, Step: () => _writer.EndLast(_progress), EndsSegment: true));

    // The files are being deleted, or are already those of a replica that has come back, or the log begins behind them now, and
    // the WAL files that had parts of them are written anew: neither a fault nor damage.
    private bool IsOfChange(Exception error, IReadOnlyList<SegmentSnapshot> segments) =>
        (_progress.Removed && error is IOException or CorruptLogException)
        || (error is CorruptLogException && !segments.All(_progress.Segments.Holds));

    // Old and new files lie side by side for a while, and what was acknowledged already needs its room too.
    private void RequireRoom(long bytes)
    {
        var needed = IsDiskFull ? bytes : bytes + _options.MinFreeBytes;
        if (_disk.FreeBytes < needed)
        {
            if (IsDiskFull)
            {
                RequestSpace(needed);
            }

            throw new DiskFullException(
                $"Compaction needs {needed} free bytes, found {_disk.FreeBytes}.");
        }
    }

    private IEnumerable<SegmentSnapshot> Sealed() => _progress is { IsQuarantined: false, Segments: var list }
        ? list.Items.Take(list.SealedCount)
        : [];

    // As many as fit one file together; they can only shrink.
    private List<SegmentSnapshot> RunFrom(List<SegmentSnapshot> segments, int first)
    {
        List<SegmentSnapshot> run = [segments[first]];
        var bytes = segments[first].Length;
        for (var i = first + 1; i < segments.Count; i++)
        {
            bytes += segments[i].Length;
            if (bytes > _options.SegmentBytesMax)
            {
                break;
            }

            run.Add(segments[i]);
        }

        return run;
    }
}
