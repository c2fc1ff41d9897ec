using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Copying;

/// <summary>Keeps the source's end current for paused and stopped partitions, which no fetch covers.</summary>
internal sealed class SourceEndPoller(CopyContext context, ILinkSource source)
{
    private const long IntervalMs = 2_000;

    private long _dueAtMs = long.MinValue;

    /// <summary>Needs the gate.</summary>
    public void Tick(long nowMs, CancellationToken cancellationToken)
    {
        if (nowMs >= _dueAtMs && context.Partitions.All.Any(IsWatched))
        {
            var copies = context.Partitions.All.Where(IsWatched).ToList();
            _dueAtMs = long.MaxValue;
            context.Start(() => PollAsync(copies, cancellationToken), cancellationToken);
        }
    }

    private static bool IsWatched(PartitionCopy copy) => copy is
    {
        IsCopying: false,
        Progress: not null,
        Mirror.State: not MirrorState.Fencing,
        Mirror.StopReason: not (MirrorStopReason.SourceDeleted or MirrorStopReason.SourceRecreated),
    };

    private async Task PollAsync(List<PartitionCopy> copies, CancellationToken cancellationToken)
    {
        try
        {
            var ranges = await source.ReadRangesAsync(copies.ConvertAll(static copy => copy.Key), cancellationToken);
            lock (context.Gate)
            {
                foreach (var copy in copies.Where(copy => IsWatched(copy) && ranges.ContainsKey(copy.Key)))
                {
                    copy.Progress!.SourceEnd = ranges[copy.Key].End;
                }
            }
        }
        catch (SourceException)
        {
            // Links are often paused because the source is down. The last known ends remain.
        }
        finally
        {
            lock (context.Gate)
            {
                _dueAtMs = context.NowMs + IntervalMs;
            }
        }
    }
}
