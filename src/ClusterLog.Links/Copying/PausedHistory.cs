using ClusterLog.Broker.State.Partitions;
using ClusterLog.Links.History;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Copying;

/// <summary>
/// Stops the topics of a paused link whose source has come back with another history. It keeps a connection to each
/// source leader, and compares that leader's partitions whenever the connection is new.
/// </summary>
internal sealed class PausedHistory(CopyContext context, ILinkSource source, TopicStopper stopper)
{
    private const int FetchBytes = 64 << 10;

    private static readonly TimeSpan FetchWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<int, ISourceReader> _readers = [];
    private Task _watching = Task.CompletedTask;

    /// <summary>Needs the gate.</summary>
    public void Tick(CancellationToken cancellationToken)
    {
        if (context.Link.IsPaused && _watching.IsCompleted)
        {
            _watching = context.Start(() => RunAsync(cancellationToken), cancellationToken);
        }
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (context.Link.IsPaused)
            {
                await Task.Delay(Interval, context.Services.Time, cancellationToken);
                await WatchAsync(cancellationToken);
            }
        }
        finally
        {
            foreach (var reader in _readers.Values)
            {
                await reader.DisposeAsync();
            }

            _readers.Clear();
        }
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        List<PartitionCopy> copies;
        lock (context.Gate)
        {
            copies = [.. context.Partitions.All.Where(IsDue)];
        }

        if (copies.Count == 0)
        {
            return;
        }

        try
        {
            var topics = copies.Select(static copy => copy.Info.Topic).ToHashSet();
            var routes = await source.LocateAsync(topics, cancellationToken);
            foreach (var copy in copies)
            {
                if (SourceIdentity.FindOtherIds(context.Link, copy.Mirror, routes) is { } change)
                {
                    Stop(copy, new(MirrorStopReason.SourceRecreated, change), cancellationToken);
                }
            }

            foreach (var led in copies.GroupBy(copy => LeaderOf(copy, routes)))
            {
                await WatchLeaderAsync(led.Key, [.. led], cancellationToken);
            }
        }
        catch (SourceException)
        {
            // Links are often paused because the source is down.
            SetDoubt(copies, static _ => true);
        }
    }

    private async Task WatchLeaderAsync(int leader, List<PartitionCopy> copies, CancellationToken cancellationToken)
    {
        if (leader < 0)
        {
            SetDoubt(copies, static _ => true);
            return;
        }

        // A fetch at the source's end tests the connection, and brings few records or none.
        var reader = _readers[leader] = _readers.GetValueOrDefault(leader) ?? source.OpenReader(leader);
        var end = Math.Max(0, copies[0].Progress!.SourceEnd);
        var position = new SourcePosition(copies[0].Key, copies[0].Mirror.SourceTopicId, end, MirrorCheckpoint.NoMark);
        using var probe = await reader.FetchAsync([position], bytesMax: 1, TimeSpan.Zero, cancellationToken);
        SetDoubt(copies, copy => copy.ComparedOn != probe.Connection);
        foreach (var copy in copies.Where(copy => copy.IsHistoryInDoubt && IsDue(copy)))
        {
            await CompareAsync(reader, copy, cancellationToken);
        }
    }

    private void SetDoubt(List<PartitionCopy> copies, Func<PartitionCopy, bool> isInDoubt)
    {
        lock (context.Gate)
        {
            copies.FindAll(IsDue).ForEach(copy => copy.IsHistoryInDoubt = isInDoubt(copy));
        }
    }

    private bool IsDue(PartitionCopy copy)
    {
        lock (context.Gate)
        {
            return context.Link.IsPaused && copy.IsLoaded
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
                copy.ComparedOn = atEnd.Connection;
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
