using ClusterLog.Client;
using ClusterLog.Client.Administration;

namespace ClusterLog.Web.Records;

/// <summary>
/// Pages through the matching records of fixed offset ranges, from their starts or their ends. Partitions take turns, a window of
/// offsets each. A window counts only once it is complete, so a page that is cut short skips and repeats nothing. Not thread safe.
/// </summary>
internal sealed class RecordSearch(
    Func<OffsetSpan, CancellationToken, IAsyncEnumerable<DecodedRecord>> read,
    IEnumerable<OffsetSpan> spans,
    RecordFilter filter,
    bool isNewestFirst,
    TimeProvider time)
{
    public const int RowsMax = 50;
    public const int PageRecordsMax = 100_000;
    public const int PageBytesMax = 64 << 20;
    public static readonly TimeSpan PageTimeMax = TimeSpan.FromSeconds(10);

    // A window that reaches this fraction of a page's limits stops growing.
    private const int WindowsPerPage = 16;

    private readonly List<OffsetSpan> _left = [.. spans.Where(static span => span.Length > 0)];
    private long _records;
    private long _bytes;

    /// <summary>Offsets that were searched, on all pages.</summary>
    public long Searched { get; private set; }

    /// <summary>Offsets that are yet to be searched.</summary>
    public long Remaining => _left.Sum(static span => span.Length);

    /// <summary>The next page. At a limit, or when cancelled, it has the matches found so far.</summary>
    public async Task<IReadOnlyList<RecordRow>> NextAsync(CancellationToken cancellationToken)
    {
        using var stop = new CancellationTokenSource(PageTimeMax, time);
        using var link = cancellationToken.Register(stop.Cancel);
        List<RecordRow> rows = [];
        try
        {
            await FillAsync(rows, stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The next page reads the unfinished window again.
        }
        catch (ClusterLogException) when (rows.Count > 0)
        {
            // These rows would be lost. A lasting error recurs when its partition has its next turn.
        }

        var ordered = rows.OrderBy(static row => (row.Time, row.Partition, row.Offset));
        return [.. isNewestFirst ? ordered.Reverse() : ordered];
    }

    private async Task FillAsync(List<RecordRow> rows, CancellationToken cancellationToken)
    {
        (_records, _bytes) = (0, 0);
        var widths = new Dictionary<int, long>();
        var share = Math.Max(1, RowsMax / Math.Max(1, _left.Count));
        while (_left.Count > 0 && rows.Count < RowsMax)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // Moved to the back first, so that an unavailable partition does not block the next page.
            var span = _left[0];
            _left.RemoveAt(0);
            _left.Add(span);
            var quota = Math.Min(share, RowsMax - rows.Count);
            var width = Math.Min(span.Length, widths.GetValueOrDefault(span.Partition, filter.IsEmpty ? quota : RowsMax));
            var window = isNewestFirst ? span with { Start = span.End - width } : span with { End = span.Start + width };
            var (records, bytes) = (_records, _bytes);
            if (await ReadAsync(window, quota, isFirst: widths.Count == 0, cancellationToken) is not { } found)
            {
                return;
            }

            rows.AddRange(found);
            var isFull = found.Count == quota;
            var isLight = _records - records < PageRecordsMax / WindowsPerPage && _bytes - bytes < PageBytesMax / WindowsPerPage;
            widths[span.Partition] = !isFull && isLight ? width * 4 : width;
            _left[^1] = isNewestFirst
                ? span with { End = isFull ? found.Peek().Offset : window.Start }
                : span with { Start = isFull ? found.Last().Offset + 1 : window.End };
            Searched += span.Length - _left[^1].Length;
            _left.RemoveAll(static one => one.Length == 0);
        }
    }

    /// <summary>The first or last matches of a window; null at a limit. A page's first window is exempt, so that each page advances.</summary>
    private async Task<Queue<RecordRow>?> ReadAsync(OffsetSpan window, int quota, bool isFirst, CancellationToken cancellationToken)
    {
        var found = new Queue<RecordRow>();
        await foreach (var record in read(window, cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            _bytes += record.TotalBytes;
            if ((++_records > PageRecordsMax || _bytes > PageBytesMax) && !isFirst)
            {
                return null;
            }

            if (filter.MatchesDecoded(record))
            {
                found.Enqueue(RecordRow.OfDecoded(record));
            }

            if (found.Count > quota)
            {
                found.Dequeue();
            }
            else if (found.Count == quota && !isNewestFirst)
            {
                break;
            }
        }

        return found;
    }
}
