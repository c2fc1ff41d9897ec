using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Logs;

/// <summary>
/// Reads one page from either end of a range of offsets. The log can only be read forwards, so each round selects a
/// span of offsets and reads it. The span grows over offsets without records, and shrinks if a reverse round does
/// not fit into the page.
/// </summary>
internal sealed class RangeRead(ServiceRequest request, LogView view, bool isReverse, int countMax, int bytesMax)
{
    /// <summary>A page ends early once this much has been read for it.</summary>
    private const int ScanBytesMax = 16 << 20;

    private const long SpanMax = 1L << 56;

    private readonly IdSearch _search = new(request.Services, view.Address);
    private readonly List<IdentifiedBatch> _batches = [];
    private int _count;
    private long _bytes;
    private long _scannedBytes;

    /// <summary>Returns the batches in offset order, and the part of the range that is left.</summary>
    public async Task<(List<IdentifiedBatch> Batches, long First, long End)> ReadAsync(long first, long end)
    {
        var (span, hasMoved) = (Math.Max(1, bytesMax / view.RecordBytes), false);
        span = Math.Min(span, countMax);
        while (first < end && _count < countMax && !(hasMoved && _scannedBytes >= ScanBytesMax))
        {
            var (part, rest) = await ReadSpanAsync(first, end, span);
            var isWhole = part.Next == long.MaxValue;
            if (isWhole || !isReverse)
            {
                _batches.InsertRange(isReverse ? 0 : _batches.Count, part.Batches);
                (_count, _bytes, hasMoved) = (_count + part.Count, _bytes + part.Bytes, true);
                (first, end) = isReverse ? (first, rest) : (Math.Min(rest, part.Next), end);
            }

            var isFull = _count > 0 && _bytes >= bytesMax;
            if (isFull || (!isWhole && (!isReverse || _count > 0)))
            {
                break;
            }

            span = !isWhole ? Math.Max(1, span / 2)
                : part.Count == 0 ? Math.Min(4 * span, SpanMax)
                : Math.Min(span, countMax - _count);
        }

        return (_batches, first, end);
    }

    private async Task<(RecordSelection Part, long Bound)> ReadSpanAsync(long first, long end, long span)
    {
        var (ranges, rest) = await _search.AskAsync((_, ids) => ids.Visible.Select(first, end, span, isReverse));
        var scan = new BatchScan(request, view, ranges);
        var part = await RecordSelection.ReadAsync(scan, countMax - _count, bytesMax - _bytes, needsOne: _count == 0);
        _scannedBytes += scan.ScannedBytes;
        return (part, rest);
    }
}
