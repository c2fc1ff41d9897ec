using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Notes that dead letters are in their topic: their records are done, or parked where the subscription wants that. To
/// repeat it does no harm.
/// </summary>
/// <param name="address">The partition that the records are in.</param>
/// <param name="subscription">Whose queue they were in.</param>
/// <param name="dead">The records. Only one below <see cref="FeatureLevel.Letters"/>.</param>
/// <param name="featureLevel">The cluster's.</param>
internal sealed class CopiedWork(
    PartitionInfo address, SubscriptionInfo subscription, IReadOnlyList<QueueRun> dead, int featureLevel)
    : QueueWork(address)
{
    private readonly TaskCompletionSource<bool> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>If set, no letter was stored, and the records are delivered again after their backoff.</summary>
    public bool IsRetried { get; init; }

    /// <summary>Whether it is committed; where not, it may still be. Never fails.</summary>
    public Task<bool> Answer => _answer.Task;

    /// <inheritdoc/>
    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes)
    {
        var settings = subscription.Settings;
        foreach (var run in dead)
        {
            var offset = featureLevel >= FeatureLevel.QueueControl ? run.First : -1;
            var backoff = SubscriptionSettings.BackoffAfter(
                Math.Max(1, run.Failures), settings.BackoffMs, settings.BackoffMaxMs);
            changes.Add(new CopiedChange(subscription.Id, run.At, settings.IsParking, offset)
            {
                RetryAt = IsRetried ? Math.Max(1, unixNow + backoff) : 0,
                Count = featureLevel >= FeatureLevel.Letters ? (int)run.Count : 0,
            });
        }
    }

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<QueueOutcome> outcomes)
    {
        // It has no way to fail.
    }

    protected override void OnCompleted() => _answer.TrySetResult(true);

    protected override void OnFailed(ErrorCode code, string message) => _answer.TrySetResult(false);
}
