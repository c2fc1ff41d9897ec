using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Notes that a dead letter is in its topic: its record is done, or parked where the subscription wants that. To repeat it does no harm.
/// </summary>
/// <param name="address">The partition that the record is in.</param>
/// <param name="subscription">Whose queue it was in.</param>
/// <param name="letter">The letter's number.</param>
/// <param name="offset">The record's, for those who trace it; -1 where that is not to be noted.</param>
internal sealed class CopiedWork(PartitionInfo address, SubscriptionInfo subscription, long letter, long offset = -1) : QueueWork(address)
{
    private readonly TaskCompletionSource<bool> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>If set, no letter was stored, and the record is delivered again after so many milliseconds.</summary>
    public long? RetryAfterMs { get; init; }

    /// <summary>Whether it is committed; where not, it may still be. Never fails.</summary>
    public Task<bool> Answer => _answer.Task;

    /// <inheritdoc/>
    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes) =>
        changes.Add(new CopiedChange(subscription.Id, letter, subscription.Settings.IsParking, offset)
        {
            RetryAt = RetryAfterMs is { } delay ? Math.Max(1, unixNow + delay) : 0,
        });

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<QueueOutcome> outcomes)
    {
        // It has no way to fail.
    }

    protected override void OnCompleted() => _answer.TrySetResult(true);

    protected override void OnFailed(ErrorCode code, string message) => _answer.TrySetResult(false);
}
