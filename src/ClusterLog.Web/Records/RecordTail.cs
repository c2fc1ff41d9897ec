namespace ClusterLog.Web.Records;

/// <summary>The newest matches since a tail began. Each poll reads one page and skips the rest, so a busy topic costs no more.</summary>
internal sealed class RecordTail(IEnumerable<OffsetSpan> start, Func<IEnumerable<OffsetSpan>, RecordSearch> searchNewestFirst)
{
    public const int RowsMax = 100;

    private readonly Dictionary<int, long> _ends = start.ToDictionary(static span => span.Partition, static span => span.End);

    public IReadOnlyList<RecordRow> Rows { get; private set; } = [];

    /// <summary>Offsets that were passed over to keep up.</summary>
    public long Skipped { get; private set; }

    public async Task PollAsync(IEnumerable<OffsetSpan> stored, CancellationToken cancellationToken)
    {
        OffsetSpan[] added = [.. stored.Select(span => span with { Start = Math.Max(span.Start, _ends.GetValueOrDefault(span.Partition)) })];
        var search = searchNewestFirst(added);
        Rows = [.. (await search.NextAsync(cancellationToken)).Concat(Rows).Take(RowsMax)];
        Skipped += search.Remaining;
        foreach (var span in added)
        {
            _ends[span.Partition] = Math.Max(span.Start, span.End);
        }
    }
}
