using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Has records freed that all subscriptions are done with, where the partition's start cannot pass them since an earlier one is not done.
/// As for the start, they must have been done at two looks of the same leader. Owned by the group's shard.
/// </summary>
internal sealed class DoneSweeper(IRetentionHost partition)
{
    /// <summary>The most ranges of one command; the others follow with the next looks.</summary>
    private const int RangesMax = 10_000;

    private List<(long First, long End)> _seen = [];
    private bool _sawYoung;
    private LogIndex _seenAt;
    private PartitionInfo? _seenOf;
    private UnattendedProposal? _proposal;

    /// <summary>Whether another look may come to anything.</summary>
    public bool HasToLook => IsOn
        && (_seen.Count > 0 || _sawYoung || _seenAt != Replica.Applied || !ReferenceEquals(_seenOf, partition.Address));

    private Replica Replica => partition.Replica;

    private bool IsOn => !partition.Address.ServedSubscriptions.IsEmpty && Replica.Services.FeatureLevel() >= FeatureLevel.WideQueues;

    /// <summary>Another replica leads, or this one.</summary>
    public void Reset() => (_seen, _seenOf, _proposal) = ([], null, null);

    /// <summary>This replica leads, and the grace of what it saw at the last look is over.</summary>
    /// <param name="keptFrom">Records from this offset on stay for now, even if they are done.</param>
    public void Look(long nowMilliseconds, long keptFrom)
    {
        var before = _seen;
        var done = HasToLook ? partition.Queues.FindDoneBehind() : [];
        _sawYoung = done is [.., var last] && last.End > keptFrom;
        _seen = [.. partition.Freed.Admit(OffsetRanges.Intersect([(0, keptFrom)], done))];
        (_seenAt, _seenOf) = (Replica.Applied, IsOn ? partition.Address : null);
        var command = new FreeCommand([.. OffsetRanges.Intersect(before, _seen).Take(RangesMax)]);
        if (command.Ranges.Count > 0 && _proposal is not { IsAnswered: false })
        {
            _proposal = new UnattendedProposal { DeadlineMilliseconds = nowMilliseconds + PartitionRetention.TrimTimeoutMilliseconds };
            Replica.Propose(_proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command.Encode());
        }
    }
}
