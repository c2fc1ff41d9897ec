using ClusterLog.Client.Connections;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Copying;

/// <summary>
/// Finds the source's leader of each partition, and checks the source's cluster and topic ids with every answer.
/// Requests that arrive during a locate share the next one.
/// </summary>
internal sealed class SourceRouter(CopyContext context, ILinkSource source, TopicStopper stopper)
{
    /// <summary>Routes are renewed this often, which also moves partitions away from a leader that hangs.</summary>
    private const long RenewalMs = 5_000;

    /// <summary>Other ids must last this long to stop a topic: a source broker may have outdated metadata.</summary>
    private const long MismatchMs = 1_500;

    private readonly AsyncSignal _asked = new() { KeepsContext = true };
    private readonly RetryState _retry = new();
    private HashSet<string> _topics = [];
    private TaskCompletionSource<SourceRoutes?> _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _renewedAtMs = context.NowMs;

    /// <summary>Called under the gate for a partition that has a leader.</summary>
    public Action<PartitionCopy> OnRouted { get; set; } = static _ => { };

    /// <summary>Asks for the routes that are missing or old. Needs the gate.</summary>
    public void Tick(long nowMs)
    {
        var renews = nowMs - _renewedAtMs >= RenewalMs;
        _renewedAtMs = renews ? nowMs : _renewedAtMs;
        foreach (var copy in context.Partitions.All)
        {
            var isMissing = copy.Broker == PartitionCopy.NoBroker && nowMs >= copy.SourceRetry.DueAtMs;
            if (copy.IsCopying && (renews || isMissing) && _topics.Add(copy.Info.Topic))
            {
                _asked.Set();
            }
        }
    }

    /// <summary>Whether a locate that starts after this call still shows the topic that the mirror copies.</summary>
    public async Task<bool> ConfirmAsync(PartitionCopy copy, CancellationToken cancellationToken)
    {
        Task<SourceRoutes?> located;
        lock (context.Gate)
        {
            _topics.Add(copy.Info.Topic);
            located = NextRoutesAsync();
        }

        _asked.Set();
        return await located.WaitAsync(cancellationToken) is { } routes
            && routes.Topics.ContainsKey(copy.Info.Topic)
            && SourceIdentity.FindOtherIds(context.Link, copy.Mirror, routes) is null;

        // WaitAsync on _next.Task itself would leave the simulator's thread.
        async Task<SourceRoutes?> NextRoutesAsync() => await _next.Task;
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _asked.WaitAsync(cancellationToken);
            HashSet<string> topics;
            TaskCompletionSource<SourceRoutes?> located;
            lock (context.Gate)
            {
                (topics, _topics) = (_topics, []);
                (located, _next) = (_next, new(TaskCreationOptions.RunContinuationsAsynchronously));
            }

            try
            {
                located.SetResult(topics.Count == 0 ? null : await LocateAsync(topics, cancellationToken));
            }
            finally
            {
                located.TrySetResult(null);
            }

            if (_retry.Error.Length > 0)
            {
                var backoff = TimeSpan.FromMilliseconds(Math.Max(0, _retry.DueAtMs - context.NowMs));
                await Task.Delay(backoff, context.Services.Time, cancellationToken);
            }
        }
    }

    private async Task<SourceRoutes?> LocateAsync(HashSet<string> topics, CancellationToken cancellationToken)
    {
        SourceRoutes? routes = null;
        try
        {
            routes = await source.LocateAsync(topics, cancellationToken);
            _retry.Succeed();
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            context.SourceFailed(exception);
            _retry.Fail(exception.Message, context.NowMs);
        }

        lock (context.Gate)
        {
            context.Partitions.FollowMetadata();
            var nowMs = context.NowMs;
            foreach (var copy in context.Partitions.All.Where(one => one.IsCopying && topics.Contains(one.Info.Topic)))
            {
                if (routes is not null)
                {
                    Route(copy, routes, nowMs, cancellationToken);
                }
                else if (copy.Broker == PartitionCopy.NoBroker)
                {
                    copy.FailAtSource(_retry.Error, nowMs);
                }
            }
        }

        return routes;
    }

    private void Route(PartitionCopy copy, SourceRoutes routes, long nowMs, CancellationToken cancellationToken)
    {
        if (copy.Broker == PartitionCopy.NoBroker && nowMs < copy.SourceRetry.DueAtMs)
        {
            return;
        }

        if (SourceIdentity.FindOtherIds(context.Link, copy.Mirror, routes) is { } change)
        {
            copy.FailAtSource(change, nowMs);
            if (nowMs - (copy.MismatchSinceMs ??= nowMs) >= MismatchMs)
            {
                stopper.Stop(copy, new(MirrorStopReason.SourceRecreated, change), cancellationToken);
            }

            return;
        }

        copy.MismatchSinceMs = null;
        var leaders = routes.Topics.GetValueOrDefault(copy.Info.Topic)?.Leaders;
        var leader = copy.Info.Partition < leaders?.Count ? leaders[copy.Info.Partition] : PartitionCopy.NoBroker;
        if (leader >= 0)
        {
            copy.Route(leader);
            OnRouted(copy);
            return;
        }

        var error = leaders is null
            ? $"The source does not show {copy.Info.Topic}: it was deleted, or the link's user may not read it."
            : $"{copy.Info} has no leader at the source.";
        copy.FailAtSource(error, nowMs);
        context.Warn(copy, copy.SourceRetry);
    }
}
