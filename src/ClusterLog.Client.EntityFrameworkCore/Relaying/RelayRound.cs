using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.EntityFrameworkCore.Relaying;

/// <summary>Assigns the rows of one read to partitions.</summary>
internal sealed class RelayRound(OutboxTable table, Producer producer, SendPool pool)
{
    /// <summary>The rows that have no valid partition.</summary>
    public SendResult Unroutable { get; } = new();

    /// <summary>
    /// Fixes the rows' partitions in the database, and starts a lookup of each topic that is not known.
    /// </summary>
    /// <returns>The rows to send now, in id order, by partition.</returns>
    public async Task<ILookup<TopicPartition, OutboxRow>> RouteAsync(
        List<OutboxRow> rows, CancellationToken cancellationToken)
    {
        List<OutboxRow> routed = [];
        foreach (var group in rows.GroupBy(static row => row.Topic))
        {
            var topic = producer.Access.Metadata.Current.FindTopic(group.Key);
            if (topic is not { Error: ErrorCode.None, Partitions.Count: > 0 })
            {
                pool.StartLookup(group.Key, [.. group], cancellationToken);
            }
            else if (!await FollowGrowthAsync(group, topic, cancellationToken).ConfigureAwait(false)
                && await FixPartitionsAsync(group, topic, cancellationToken).ConfigureAwait(false))
            {
                // An unroutable row and the later ones of its key have no partition yet.
                routed.AddRange(group.Where(row => row.TopicId == topic.TopicId));
            }
        }

        return routed.Where(row => !pool.Busy.Contains(PartitionOf(row))).ToLookup(PartitionOf);
    }

    private static TopicPartition PartitionOf(OutboxRow row) => new(row.Topic, row.Partition.GetValueOrDefault());

    /// <summary>
    /// Moves the rows that were fixed before a growth, once no send by the earlier count is under way. A row that is
    /// stored already is a duplicate in its new partition too, because message ids follow their keys.
    /// </summary>
    /// <returns>Whether the topic's rows must be read again before any is sent.</returns>
    private async Task<bool> FollowGrowthAsync(
        IEnumerable<OutboxRow> rows, MetadataTopic topic, CancellationToken cancellationToken)
    {
        // A partitioner may choose otherwise on a second call, and a resend would then be stored twice.
        if (producer.Options.Partitioner is not null)
        {
            return false;
        }

        var count = topic.Partitions.Count;
        var hasMoved = topic.Splits?.Growths[^1].To == count
            && (pool.Counts.GetValueOrDefault(topic.TopicId) != count || rows.Any(IsMisplaced));
        if (hasMoved && pool.TryDrain(topic.Name))
        {
            return true;
        }

        if (hasMoved)
        {
            await table.RepartitionAsync(topic, cancellationToken).ConfigureAwait(false);
        }

        pool.Counts[topic.TopicId] = count;
        return hasMoved;

        bool IsMisplaced(OutboxRow row) => row.TopicId == topic.TopicId && row.RequestedPartition is null
            && row.Partition != row.PartitionHash % count;
    }

    private async Task<bool> FixPartitionsAsync(
        IEnumerable<OutboxRow> rows, MetadataTopic topic, CancellationToken cancellationToken)
    {
        List<(OutboxRow Row, int? Partition)> choices = [];
        foreach (var row in rows.Where(row => row.TopicId != topic.TopicId && !Unroutable.IsBlocked(row)))
        {
            try
            {
                choices.Add((row, Choose(row, topic.Partitions.Count)));
            }
            catch (Exception error)
            {
                var code = (error as ClusterLogException)?.Code ?? ErrorCode.InvalidArgument;
                Unroutable.Refuse([row], code, error.Message);
            }
        }

        foreach (var group in choices.GroupBy(static one => one.Partition, static one => one.Row))
        {
            if (!await table.FixPartitionAsync([.. group], topic, group.Key, cancellationToken).ConfigureAwait(false))
            {
                return false;
            }
        }

        return true;
    }

    /// <returns>Null for the partition of the row's hash.</returns>
    private int? Choose(OutboxRow row, int count)
    {
        var chosen = row.RequestedPartition ?? producer.Options.Partitioner?.Invoke(OutboxRecords.ToRecord(row), count);
        return chosen is { } partition && (uint)partition >= (uint)count
            ? throw new ClusterLogException(
                ErrorCode.UnknownPartition, PartitionText.NotFound(row.Topic, partition, count))
            : chosen;
    }
}
