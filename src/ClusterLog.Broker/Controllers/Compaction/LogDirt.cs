using ClusterLog.Storage.Compaction;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <summary>How much of a log no run of compaction has seen, in bytes of segments.</summary>
/// <param name="Dirty">Of sealed segments, those with records that none has seen.</param>
/// <param name="Sealed">All sealed segments.</param>
/// <param name="Growing">The segment that grows.</param>
/// <param name="IsUrgent">The disk or the tenant is full, and the log has records that no run has seen.</param>
internal readonly record struct LogDirt(long Dirty, long Sealed, long Growing, bool IsUrgent = false)
{
    /// <summary>Whether the segment that grows has records that could be compacted.</summary>
    public bool HasUnsealedRecords { get; init; }

    /// <inheritdoc cref="CompactionLags.IsOverdue"/>
    public bool IsOverdue { get; init; }

    /// <summary>Records that are too young to be compacted do not count.</summary>
    /// <param name="from">Where the next run goes on.</param>
    public static LogDirt Of(LogCompaction log, long from, CompactionLags lags, bool isTenantFull)
    {
        var (dirty, all) = lags.End == long.MaxValue
            ? log.SealedBytes(from)
            : (log.SealedBytesWithin(from, lags.End), log.SealedBytesWithin(0, lags.End));
        var reachesGrowing = lags.End > Math.Max(from, log.SealedOffset);
        var hasUnsealed = reachesGrowing && log.HasUnsealedRecords;
        var isUrgent = (log.IsDiskFull || isTenantFull) && (dirty > 0 || hasUnsealed);
        return new LogDirt(dirty, Math.Max(dirty, all), reachesGrowing ? log.GrowingBytes : 0, isUrgent)
        {
            HasUnsealedRecords = hasUnsealed,
            IsOverdue = lags.IsOverdue,
        };
    }
}
