using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Fills a parent that ends below its split offset with empty offsets, because readers of its children wait for that
/// offset. Release 0.4.0 could lose those records with <c>durability=memory</c>. Owned by the group's shard.
/// </summary>
/// <remarks>
/// A split offset is a former high watermark, and a leader has every committed entry that still exists. Lowering the
/// split instead would make a reader that already starts there skip the parent's next records.
/// </remarks>
internal sealed class SplitFiller(Partition partition) : IPartitionFeature
{
    private const long ProposalTimeoutMs = 10_000;
    private const long LookAgainMs = 100;

    public void OnMetadataChanged() => LookSoon();

    public void OnLeaderChanged(bool leads) => LookSoon();

    public void OnDue(long nowMilliseconds)
    {
        if (FindMissedSplit() is not { } split)
        {
            return;
        }

        var proposal = new UnattendedProposal { DeadlineMilliseconds = nowMilliseconds + ProposalTimeoutMs };
        if (partition.IsServing && partition.Admits(proposal))
        {
            TrackEmptyCommand.ProposeBefore(partition, proposal);
            var batch = CopiedRange.EmptyBatch(partition.Replica.Log.NextOffset, split, timestamp: 0);
            _ = RecordBatchHeader.TryRead(batch, out var header);
            _ = PartitionImport.TryAppend(partition, proposal, batch, header);
        }

        // The log may have refused the batch.
        partition.Replica.CallAt(nowMilliseconds + LookAgainMs);
    }

    private void LookSoon()
    {
        if (FindMissedSplit() is not null)
        {
            partition.Replica.CallSoon();
        }
    }

    /// <summary>The highest split offset, if this replica leads and its log ends below that.</summary>
    private long? FindMissedSplit()
    {
        // A link or a restore has yet to bring the records.
        var address = partition.Address;
        if (!address.HasChildren || address.Config.IsReadOnly || address.Config.IsRestoring
            || !partition.MayHaveLost || partition.Replica is not { Leads: true } replica)
        {
            return null;
        }

        var split = address.Config.Splits!.Steps
            .Where(step => address.Partition < step.From)
            .Max(step => step.Offsets[address.Partition]);
        return replica.Log.NextOffset < split ? split : null;
    }
}
