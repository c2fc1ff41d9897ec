using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>
/// Brings what was read for a queue back to its shard. New records are passed by an entry of the log first, which sets those aside that
/// are to be delivered.
/// </summary>
internal sealed class SortedWork(SortTask task, SortRead read) : QueueWork(task.Partition)
{
    private readonly TaskCompletionSource<QueueStep> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PartitionQueues? _queues;
    private ErrorCode _refusal;

    /// <summary>Whether to go on at once, be it that the backlog wants the same again. Never fails.</summary>
    public Task<QueueStep> Answer => _answer.Task;

    /// <inheritdoc/>
    public override bool Begin(PartitionQueues queues)
    {
        _queues = queues;
        if (!task.Gap.IsNew)
        {
            Complete();
            queues.WakeReceivers();
        }

        return !IsAnswered;
    }

    /// <inheritdoc/>
    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes)
    {
        AddOpening(queues, task.Subscription, changes);
        changes.Add(new SortChange(task.Subscription.Id, task.Gap.First, read.End, KeptRanges()));
    }

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<QueueOutcome> outcomes) => _refusal = outcomes[^1].Error;

    protected override void OnCompleted()
    {
        if (_refusal == ErrorCode.None)
        {
            _queues!.Fill(task, read);
        }

        // Others have passed the same records, or too many are aside.
        _answer.TrySetResult(_refusal == ErrorCode.TooManyRequests ? QueueStep.Failed : QueueStep.Done);
    }

    protected override void OnFailed(ErrorCode code, string message) => _answer.TrySetResult(QueueStep.Failed);

    private List<(long First, long End)> KeptRanges()
    {
        if (read.Records is PlainRecords)
        {
            return [(task.Gap.First, read.End)];
        }

        List<(long First, long End)> kept = [];
        foreach (var record in read.Records)
        {
            if (kept.Count > 0 && kept[^1].End == record.Offset)
            {
                kept[^1] = (kept[^1].First, record.Offset + 1);
            }
            else
            {
                kept.Add((record.Offset, record.Offset + 1));
            }
        }

        return kept;
    }
}
