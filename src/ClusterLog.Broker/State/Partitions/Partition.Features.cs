using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.State.Partitions;

/// <content>The table that the replica's callbacks, checkpoints and restores walk.</content>
internal sealed partial class Partition
{
    /// <summary>In the order of their calls. Each is looked up in its turn: an earlier one may create it.</summary>
    private static readonly Feature[] Features =
    [
        new(one => one._appender,
            (one, state) => state with { Producers = one.Producers },
            (one, state) => one._appender.Restore(state.Producers)),
        new(one => one.Transactions,
            (one, state) => state with { Transactions = one.UsedTransactions },
            (one, state) => one.Transactions = state.Transactions),
        new(one => one.Ages,
            (one, state) => state with { AppendTimes = one.Ages.Times },
            (one, state) => one.Ages.Times = state.AppendTimes),
        new(one => one._retention,
            (one, state) => state with { Empty = one.Records.Empty },
            (one, state) => one.Records.Empty = state.Empty),
        new(one => one.Trimmer,
            (one, state) => one.Trimmer.Capture(state),
            (one, state) => one.Trimmer.Restore(state)),
        new(one => one._durability,
            (one, state) => state with { Durability = one._durability.Noted },
            (one, state) => one._durability.Restore(state.Durability)),
        new(one => one._queues,
            (one, state) => state with { Queues = one._queues?.Table },
            (one, state) => one.RestoreQueues(state.Queues)),
        new(one => one._messageIds,
            (one, state) => state with { MessageIds = one._messageIds?.Span },
            (one, state) => one.RestoreMessageIds(state.MessageIds)),
        new(_ => null,
            (one, state) => state with { Mirror = one.MirrorProgress },
            (one, state) => one.RestoreMirror(state.Mirror)),
        new(_ => null,
            (one, state) => state with { Terms = one.Terms },
            (one, state) => one.Terms = state.Terms),
        new(one => one.Ids,
            (one, state) => state with { Ids = one.Ids?.Capture() },
            (one, state) => one.Ids = state.Ids is { } ids ? PartitionIds.Restore(one, ids) : null),
        new(_ => null,
            (one, state) => state with { Horizon = one.Tombstones.Horizon },
            (one, state) => one.Tombstones.Restore(state.Horizon)),
        new(_ => null,
            (one, state) => state with { Fence = one.Fence.Applied },
            (one, state) => one.Fence.Applied = state.Fence),
        new(one => one._splitFiller,
            (_, state) => state,
            (_, _) => { }),
    ];

    private PartitionTransactions? UsedTransactions => Transactions is { Ledger.IsEmpty: false } ? Transactions : null;

    private void RestoreQueues(QueueTable? table)
    {
        if (table is not null || _queues is not null)
        {
            Queues.Restore(table ?? new QueueTable());
        }

        if (DeliveriesFrom < HighWatermark)
        {
            Queues.Priorities.AddUnknown(HighWatermark);
        }
    }

    private void RestoreMirror(MirrorProgress? progress)
    {
        if (progress is not null || _mirror is not null)
        {
            Mirror.Progress = progress;
        }
    }

    private void RestoreMessageIds(MessageIdSpan? span)
    {
        if (span is not null || _messageIds is not null)
        {
            _messageIds = Begin(span ?? new MessageIdSpan());
        }
    }

    /// <param name="Find">What receives the replica's events; null if it needs none, or does not exist yet.</param>
    /// <param name="Capture">Adds its part to a checkpoint.</param>
    /// <param name="Restore">Takes its part from one, and creates the feature if that is needed.</param>
    private sealed record Feature(
        Func<Partition, IPartitionFeature?> Find,
        Func<Partition, PartitionState, PartitionState> Capture,
        Action<Partition, PartitionState> Restore);
}
