using ClusterLog.Client.Connections;
using ClusterLog.Links.History;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Copying;

/// <summary>
/// Fetches the partitions that one source broker leads, and hands the results over without waiting for their appends.
/// It ends when it has had no partition for a while.
/// </summary>
/// <param name="ready">Set when one of its partitions may have become fetchable.</param>
internal sealed class FetchLoop(CopyContext context, int broker, AsyncSignal ready, FetchResults results)
{
    /// <summary>The longest poll, and so the longest that a partition waits to join the fetches.</summary>
    private const long WaitMsMax = 500;

    private const long PromotionWaitMs = 100;
    private const long WaitMsMin = 5;
    private const long UnusedMsMax = 30_000;

    /// <summary>A request lists every partition, so small fetches are spaced by a millisecond for this many.</summary>
    private const int PartitionsPerPauseMs = 20;

    private readonly List<PartitionCopy> _copies = [];
    private readonly List<int> _versions = [];
    private readonly Dictionary<int, HistoryComparison> _comparisons = [];
    private object? _connection;
    private long _usedAtMs = context.NowMs;
    private bool _hasBacklog;

    public async Task RunAsync(ILinkSource source, CancellationToken cancellationToken)
    {
        ISourceReader? reader = null;
        try
        {
            while (context.NowMs - _usedAtMs < UnusedMsMax)
            {
                reader ??= source.OpenReader(broker);
                await FetchOnceAsync(reader, cancellationToken);
            }
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            Fail(exception);
        }
        finally
        {
            SetBacklog(false);
            lock (context.Gate)
            {
                // A partition that was routed here meanwhile gets a new loop with its next locate.
                context.Wakers.Remove(broker);
                Routed().ToList().ForEach(static copy => copy.Route(PartitionCopy.NoBroker));
            }

            await (reader?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    private async Task FetchOnceAsync(ISourceReader reader, CancellationToken cancellationToken)
    {
        var (time, clock) = (context.Services.Time, context.Services.Clock);
        await context.Bandwidth.WaitAsync(cancellationToken);
        if (!context.Memory.Held.TryTake(0))
        {
            await context.Memory.Held.TakeAsync(0, Timeout.InfiniteTimeSpan, cancellationToken);
        }

        var (positions, waitMs) = Plan();
        if (positions.Count == 0)
        {
            await ready.WaitAsync(TimeSpan.FromMilliseconds(WaitMsMax), time, cancellationToken);
            return;
        }

        var (startMs, askedAtMs) = (context.NowMs, clock.EarliestMs);
        var bytesMax = (int)Math.Min(
            _hasBacklog ? context.Memory.BacklogFetchBytes : CopyMemory.FetchBytesMin,
            context.Bandwidth.FetchBytesMax(positions.Count));
        SourceFetch fetch;
        try
        {
            fetch = await reader.FetchAsync(positions, bytesMax, TimeSpan.FromMilliseconds(waitMs), cancellationToken);
        }
        catch (SourceException exception)
        {
            Fail(exception);
            return;
        }

        context.Bandwidth.Spend(fetch.WireBytes);
        var hasNews = await DeliverAsync(fetch, new(askedAtMs, clock.LatestMs), cancellationToken);

        // The pause after an empty answer protects against a source that does not wait.
        var intervalMs = hasNews
            ? positions.Count / PartitionsPerPauseMs
            : Math.Clamp(waitMs, WaitMsMin, PromotionWaitMs);
        if (!_hasBacklog && startMs + intervalMs - context.NowMs is > 0 and var pauseMs)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), time, cancellationToken);
        }
    }

    private (List<SourcePosition> Positions, long WaitMs) Plan()
    {
        lock (context.Gate)
        {
            context.Partitions.FollowMetadata();
            var (nowMs, waitMs, mayPrefetch) = (context.NowMs, WaitMsMax, context.Memory.MayPrefetch);
            _copies.Clear();
            foreach (var copy in Routed())
            {
                _usedAtMs = nowMs;
                if (copy.IsFetchable(mayPrefetch))
                {
                    _copies.Add(copy);
                    waitMs = !copy.Progress!.IsAnswered || copy.IsHistoryInDoubt ? 0
                        : copy.Mirror.State == MirrorState.Promoting ? Math.Min(waitMs, PromotionWaitMs)
                        : waitMs;
                }
                else if (copy.IsWriting)
                {
                    // It rejoins after its write. The longer that has taken, the less likely it is to end soon.
                    waitMs = Math.Min(waitMs, Math.Max(WaitMsMin, nowMs - copy.WroteAtMs));
                }
            }

            _copies.Sort(static (left, right) => left.Turn.CompareTo(right.Turn));
            var positions = _copies.ConvertAll(static copy => copy.BeginFetch());
            _versions.Clear();
            _versions.AddRange(_copies.Select(static copy => copy.Version));
            _comparisons.Clear();
            for (var i = 0; i < _copies.Count; i++)
            {
                if (_copies[i].Comparing is { } comparing)
                {
                    _comparisons[i] = comparing.History;
                }
            }

            return (positions, waitMs);
        }
    }

    /// <summary>Returns whether any partition had something new.</summary>
    private async Task<bool> DeliverAsync(SourceFetch fetch, FetchTimes times, CancellationToken cancellationToken)
    {
        var (shared, hasNews) = (new SharedFetch(fetch, context.Memory), false);
        try
        {
            SetBacklog(shared.BatchBytes >= CopyMemory.FetchBytesMin / 4);
            Dictionary<int, FetchedPartition?> verdicts = [];
            foreach (var (i, comparison) in _comparisons)
            {
                verdicts[i] = await comparison.StepAsync(fetch.Partitions[i], cancellationToken);
            }

            lock (context.Gate)
            {
                if (_connection != fetch.Connection)
                {
                    _connection = fetch.Connection;
                    context.ConnectedAtMs = times.AnsweredAtMs;
                }

                // A pause or a failover during the long poll makes its answer obsolete.
                context.Partitions.FollowMetadata();
                for (var i = 0; i < _copies.Count; i++)
                {
                    if (_copies[i].Version != _versions[i])
                    {
                        continue;
                    }

                    if (verdicts.TryGetValue(i, out var verdict))
                    {
                        results.TakeVerdict(_copies[i], verdict, shared, times, cancellationToken);
                    }
                    else
                    {
                        hasNews |= results.Take(_copies[i], fetch.Partitions[i], shared, times, cancellationToken);
                    }
                }
            }

            return hasNews;
        }
        finally
        {
            shared.Release();
        }
    }

    /// <summary>The next connection may reach another cluster, so every partition must be located again.</summary>
    private void Fail(Exception exception)
    {
        context.SourceFailed(exception);
        SetBacklog(false);
        lock (context.Gate)
        {
            var nowMs = context.NowMs;
            Routed().ToList().ForEach(copy => copy.FailAtSource(exception.Message, nowMs));
        }
    }

    private IEnumerable<PartitionCopy> Routed() => context.Partitions.All.Where(copy => copy.Broker == broker);

    private void SetBacklog(bool hasBacklog)
    {
        if (hasBacklog != _hasBacklog)
        {
            context.Memory.CountBacklog(hasBacklog ? 1 : -1);
            _hasBacklog = hasBacklog;
        }
    }
}
