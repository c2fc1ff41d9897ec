using ClusterLog.Client.Records;

namespace ClusterLog.Client.Groups;

/// <summary>Commits what a group's handler has sent together with its record's offset. Thread safe.</summary>
internal sealed class OutputCommitter(GroupConsumer consumer, OffsetCommitter committer)
{
    private static readonly Task<bool> Now = Task.FromResult(true);

    /// <summary>An offset also covers all earlier records, so those must be processed first.</summary>
    /// <returns>False if one of them will not be.</returns>
    public Task<bool> WaitForTurnAsync(WorkItem item) =>
        HasOffset(item) ? item.Partition.WaitUntilFirstAsync(item.Records!, item.Record.Offset.Value) : Now;

    /// <exception cref="ClusterLogException">The output is refused.</exception>
    public async Task<TransactionOutcome> CommitAsync(WorkItem item, HandlerOutput output)
    {
        var token = item.CancellationToken;
        if (item.Redrive is { } redrive)
        {
            var acked = await redrive.Worker.CommitAsync(redrive.Lease, output, token).ConfigureAwait(false);
            redrive.IsSettled = acked != TransactionOutcome.Aborted;
            return acked;
        }

        var committing = HasOffset(item) ? CommitOffsetAsync(item, output) : output.CommitAsync(input: null, token);
        return await committing.ConfigureAwait(false);
    }

    private bool HasOffset(WorkItem item) =>
        item.Records is not null && consumer.Options.CommitMode == CommitMode.AfterProcessing;

    private async Task<TransactionOutcome> CommitOffsetAsync(WorkItem item, HandlerOutput output)
    {
        var outcome = TransactionOutcome.Aborted;

        // An automatic commit has the offset before this record. Arriving later, it would take the transaction's back.
        item.Partition.HoldCommits();
        try
        {
            await committer.WaitForCommitAsync(item.CancellationToken).ConfigureAwait(false);
            var input = new OffsetInput(consumer, item.Partition, item.Record.Offset.Value + 1);
            outcome = await output.CommitAsync(input, item.CancellationToken).ConfigureAwait(false);
            return outcome;
        }
        finally
        {
            if (outcome != TransactionOutcome.Unknown)
            {
                item.Partition.AllowCommits();
            }
        }
    }
}

internal sealed record OffsetInput(GroupConsumer Consumer, GroupPartition Partition, long Next) : HandlerInput;
