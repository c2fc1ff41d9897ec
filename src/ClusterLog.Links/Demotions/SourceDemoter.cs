using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Control;
using ClusterLog.Links.Native;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Links.Demotions;

/// <summary>
/// Demotes the promoted topics of one link at its source, from the metadata leader. The metadata says which are left,
/// so the work survives restarts and the end of the link.
/// </summary>
internal sealed class SourceDemoter(LinkInfo first, LinkEnvironment environment)
{
    private const int ConcurrentCallsMax = 32;
    private const int CommitTimeoutMs = 5_000;

    public static bool HasWork(LinkInfo link, LinkEnvironment environment) =>
        link.Definition.FencesSource
        && link.Secrets is not null
        && environment.Services.Metadata.IsLeader
        && link.Mirrors.Values.Any(static mirror => mirror.AwaitsDemotion);

    /// <summary>Returns when it is cancelled, has no work left, or the link was deleted or has changed.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var source = new NativeSource(environment.ContextOf(first.Definition, first.Secrets!));
        var lastFailure = "";
        while (!cancellationToken.IsCancellationRequested && FindWork() is { } link)
        {
            try
            {
                await DemoteAllAsync(link, source, cancellationToken);
            }
            catch (Exception error)
            {
                // The source may be down for days, so each failure is logged once.
                var failure = environment.Explain(link, error);
                if (failure != lastFailure && !cancellationToken.IsCancellationRequested)
                {
                    environment.Logger.DemotionFailed(link.Name, failure);
                }

                lastFailure = failure;
            }

            await environment.PauseAsync(environment.Timings.Discovery, cancellationToken);
        }

        await environment.JoinAsync(source.DisposeAsync().AsTask());
    }

    private LinkInfo? FindWork() =>
        LinkEnvironment.Find(environment.Snapshot, first) is { } link && HasWork(link, environment) ? link : null;

    private async Task DemoteAllAsync(LinkInfo link, NativeSource source, CancellationToken cancellationToken)
    {
        string[] names = [.. link.Mirrors.Values.Where(static one => one.AwaitsDemotion).Select(one => one.Topic)];
        var (cluster, broker) =
            await source.Brokers.DescribeAsync(new([], names, [], WithSettings: false), cancellationToken);
        var clusterId = $"{cluster.FirstClusterId:x16}";
        if (clusterId != link.SourceClusterId)
        {
            throw new SourceException($"Its addresses lead to cluster {clusterId}, not to {link.SourceClusterId}.");
        }

        // With old metadata, a deposed or new leader could repeat a demotion that an operator has undone.
        var isCurrent = await environment.Services.MetadataBarrier.TryPassAsync().WaitAsync(cancellationToken);
        if (!isCurrent || FindWork() is not { } current)
        {
            return;
        }

        var topics = cluster.Topics.ToLookup(static topic => topic.Name);
        var waiting = names.Select(name => current.Mirrors[name]).Where(static mirror => mirror.AwaitsDemotion);
        foreach (var mirrors in waiting.Chunk(ConcurrentCallsMax))
        {
            await Task.WhenAll(
                mirrors.Select(one => DemoteAsync(one, topics[one.Topic].FirstOrDefault(), broker, cancellationToken)));
        }
    }

    private async Task DemoteAsync(
        MirrorInfo mirror, DescribedSourceTopic? topic, SourceChannel broker, CancellationToken cancellationToken)
    {
        var result = Classify(mirror, topic);
        if (result == SourceDemotion.Pending)
        {
            var how = mirror.IsFailover ? "failed it over" : "promoted it";
            var reason = $"link '{first.Name}' {how} on cluster {environment.Snapshot.ClusterId:x16}; use that cluster";
            await broker.CallAsync<DemoteTopicRequest, DemoteTopicResponse>(
                new(mirror.Topic, mirror.SourceTopicId, reason, CommitTimeoutMs), TimeSpan.Zero, cancellationToken);
            environment.Logger.Demoted(first.Name, mirror.Topic);
            result = SourceDemotion.Done;
        }

        if (result != mirror.SourceDemotion)
        {
            await environment.Store.RecordDemotionAsync(first, mirror.Topic, result, cancellationToken);
        }
    }

    private static SourceDemotion Classify(MirrorInfo mirror, DescribedSourceTopic? topic)
    {
        if (topic?.Error == ErrorCode.AccessDenied)
        {
            return SourceDemotion.Refused;
        }

        if (topic is null || topic.Id != mirror.SourceTopicId || topic.MirrorOf.Length > 0)
        {
            return SourceDemotion.Spared;
        }

        if (topic.IsDemoted)
        {
            return SourceDemotion.Done;
        }

        return topic.MayDemote ? SourceDemotion.Pending : SourceDemotion.Refused;
    }
}
