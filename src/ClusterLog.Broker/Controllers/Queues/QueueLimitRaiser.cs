using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// On the metadata leader, applies <see cref="GatewayQueueLimits"/> to queues that were created below its feature
/// level, or restored from a backup of such a cluster.
/// </summary>
internal sealed class QueueLimitRaiser(
    IMetadataGroup metadata, MetadataService service, CoreOptions options, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>The rest waits for the next round.</summary>
    private const int ChangesPerRoundMax = 256;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private Rounds? _rounds;
    private MetadataSnapshot? _finished;

    public void Start() => (_rounds = new(Interval, time, RunOnceAsync, logger.LimitRaiserFailed)).Start();

    public ValueTask DisposeAsync() => _rounds?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var snapshot = metadata.Snapshot;
        if (metadata.IsLeader && metadata.HasCaughtUp && !ReferenceEquals(snapshot, _finished))
        {
            var due = FindDue(snapshot).Take(ChangesPerRoundMax).ToList();
            _finished = due.Count == 0 ? snapshot : null;
            await Task.WhenAll(due.Select(command => ProposeAsync(command, cancellationToken)));
        }
    }

    private IEnumerable<AlterTopicCommand> FindDue(MetadataSnapshot snapshot)
    {
        foreach (var entry in GatewayQueueLimits.Kinds.SelectMany(snapshot.Catalog.List))
        {
            if (snapshot.Subscriptions.GetValueOrDefault(entry.Key.Resource) is { } queue
                && snapshot.Topics.GetValueOrDefault(queue.Topic) is { Config.IsRestoring: false } topic
                && !topic.Config.IsReadOnly
                && GatewayQueueLimits.For(entry.Key.Kind, topic.Config, snapshot.FeatureLevel, options) is { } bytes
                && QueueRules.OwnsTopic(snapshot, queue))
            {
                var change = new TopicConfigChange().With(TopicDescriptors.MaxRecordBytes, bytes);
                yield return new(queue.Topic, change) { IsWide = true, Guard = TopicGuard.Of(queue.Topic, topic.Id) };
            }
        }
    }

    private async Task ProposeAsync(AlterTopicCommand command, CancellationToken cancellationToken)
    {
        try
        {
            await service.ProposeAsync(command, cancellationToken);
        }
        catch (BrokerException)
        {
            // The queue is gone, or the next round retries.
        }
    }
}
