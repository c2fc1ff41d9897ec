using ClusterLog.Broker.State.Partitions;
using ClusterLog.Links.History;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Copying;

/// <summary>Stops the topics of a paused link whose source has come back with another history.</summary>
internal sealed class PausedHistory(CopyContext context, ILinkSource source, TopicStopper stopper)
{
    private const int FetchBytes = 64 << 10;

    private static readonly TimeSpan FetchWait = TimeSpan.FromMilliseconds(100);

    /// <exception cref="SourceException">The source cannot be read.</exception>
    public async Task CompareAsync(List<PartitionCopy> copies, CancellationToken cancellationToken)
    {
        var doubted = copies.FindAll(IsDue);
        if (doubted.Count == 0)
        {
            return;
        }

        var topics = doubted.Select(static copy => copy.Info.Topic).ToHashSet();
        var routes = await source.LocateAsync(topics, cancellationToken);
        foreach (var copy in doubted)
        {
            if (SourceIdentity.FindOtherIds(context.Link, copy.Mirror, routes) is { } change)
            {
                Stop(copy, new(MirrorStopReason.SourceRecreated, change), cancellationToken);
            }
        }

        foreach (var led in doubted.GroupBy(copy => LeaderOf(copy, routes)).Where(static led => led.Key >= 0))
        {
            await using var reader = source.OpenReader(led.Key);
            foreach (var copy in led.Where(IsDue))
            {
                await CompareAsync(reader, copy, cancellationToken);
            }
        }
    }

    private bool IsDue(PartitionCopy copy)
    {
        lock (context.Gate)
        {
            return context.Link.IsPaused && copy.IsLoaded && copy.IsHistoryInDoubt
                && copy.Mirror.State is MirrorState.Copying or MirrorState.Promoting;
        }
    }

    private int LeaderOf(PartitionCopy copy, SourceRoutes routes)
    {
        var leaders = routes.Topics.GetValueOrDefault(copy.Info.Topic)?.Leaders ?? [];
        var isSameTopic = SourceIdentity.FindOtherIds(context.Link, copy.Mirror, routes) is null;
        return isSameTopic && copy.Info.Partition < leaders.Count ? leaders[copy.Info.Partition] : -1;
    }

    private async Task CompareAsync(ISourceReader reader, PartitionCopy copy, CancellationToken cancellationToken)
    {
        MirrorPosition mirror;
        lock (context.Gate)
        {
            mirror = copy.Progress!.Committed;
        }

        // As when it copies, a fetch at the mirror's end comes first, and finds a log that has become shorter.
        var position = new SourcePosition(copy.Key, copy.Mirror.SourceTopicId, mirror.End, mirror.Checkpoint.Mark);
        using var atEnd = await reader.FetchAsync([position], bytesMax: 1, TimeSpan.Zero, cancellationToken);
        var isDecided = mirror.End == 0 || atEnd.Partitions[0].Outcome is FetchOutcome.Truncated or FetchOutcome.Retry;
        FetchedPartition? verdict = isDecided ? atEnd.Partitions[0] : null;
        var comparison = new HistoryComparison(context.Services, copy.Info, mirror, context.Link.Definition.Protocol);
        while (verdict is null && IsDue(copy))
        {
            await context.Bandwidth.WaitAsync(cancellationToken);
            position = position with { Offset = comparison.Offset, Mark = MirrorCheckpoint.NoMark };
            using var fetch = await reader.FetchAsync([position], FetchBytes, FetchWait, cancellationToken);
            context.Bandwidth.Spend(fetch.WireBytes);
            verdict = await comparison.StepAsync(fetch.Partitions[0], cancellationToken);
        }

        if (verdict?.Outcome == FetchOutcome.Truncated)
        {
            Stop(copy, StopRules.Truncated(copy.Info, mirror.End, verdict.Value.Message), cancellationToken);
        }
        else if (verdict is { Outcome: not FetchOutcome.Retry })
        {
            lock (context.Gate)
            {
                copy.IsHistoryInDoubt = false;
            }
        }
    }

    private void Stop(PartitionCopy copy, CopyStop stop, CancellationToken cancellationToken)
    {
        lock (context.Gate)
        {
            stopper.Stop(copy, stop, cancellationToken);
        }
    }
}
