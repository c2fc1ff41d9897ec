using ClusterLog.Client.Consuming;
using ClusterLog.Client.Metadata;

namespace ClusterLog.Client.Groups;

/// <summary>Commits records before they are handed out, for those who want each at most once; does nothing for all others.</summary>
internal sealed class CommitAhead(
    ClusterAccess access, GroupConsumerOptions options, GroupAssignment assignment, OffsetCommitter committer)
{
    /// <summary>
    /// Commits the ends of these batches, however long it takes: without that none of them may be handed out. A partition that is lost
    /// meanwhile is not read any more.
    /// </summary>
    public async ValueTask CommitAsync(IReadOnlyList<FetchedBatch> batches, CancellationToken cancellationToken)
    {
        while (options.CommitMode == CommitMode.BeforeProcessing)
        {
            try
            {
                await committer.CommitAsync(() => Find(batches), cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                GroupsLog.NotCommitted(access.Logger, options.Group, error.Message);
            }
        }
    }

    private IEnumerable<OffsetToKeep> Find(IReadOnlyList<FetchedBatch> batches)
    {
        var ends = batches.Where(static batch => !batch.Bytes.IsEmpty && !batch.Cursor.IsRemoved)
            .GroupBy(static batch => batch.Cursor, static batch => batch.Next);
        foreach (var end in ends)
        {
            if (assignment.Find(end.Key.Id) is { } partition)
            {
                partition.KeepStart();
                yield return new OffsetToKeep(partition, end.Max());
            }
        }
    }
}
