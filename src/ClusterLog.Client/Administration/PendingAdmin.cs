using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>
/// Lists and manages the <see cref="NamedConsumer">named consumers</see> of subscriptions and their pending records.
/// Each partition keeps its own. Every call can fail with <see cref="ErrorCode.UnknownSubscription"/>. Thread safe.
/// </summary>
public sealed class PendingAdmin
{
    private readonly ClusterAccess _access;

    internal PendingAdmin(ClusterAccess access) => _access = access;

    /// <summary>Gets the consumers, the pending count and the position in each partition.</summary>
    public async Task<IReadOnlyList<PendingSummary>> DescribeAsync(
        string subscription, CancellationToken cancellationToken = default)
    {
        var partitions = await CallsOf(subscription).FindPartitionsAsync(cancellationToken).ConfigureAwait(false);
        var described = partitions.Select(one => DescribePartitionAsync(subscription, one, cancellationToken));
        return await Task.WhenAll(described).ConfigureAwait(false);
    }

    /// <summary>Gets the consumers, the pending count and the position in one partition.</summary>
    public async Task<PendingSummary> DescribePartitionAsync(
        string subscription, TopicPartition partition, CancellationToken cancellationToken = default)
    {
        var query = new PendingQuery(0, 0, RecordsMax: 0, 0, string.Empty, ListsConsumers: true);
        var response = await CallsOf(subscription).ListAsync(partition, query, cancellationToken).ConfigureAwait(false);
        var totals = response.Totals;
        var consumers = response.Consumers.Select(static one =>
            new ConsumerSummary(one.Name, one.Pending, TimeSpan.FromMilliseconds(one.IdleMs)));
        return new(partition, totals.Count, ToOffset(totals.Lowest), ToOffset(totals.Highest), [.. consumers])
        {
            Position = new Offset(totals.Position),
            Lag = totals.Lag,
            RecordsRead = totals.RecordsRead < 0 ? null : totals.RecordsRead,
        };

        static Offset? ToOffset(long value) => value < 0 ? null : new Offset(value);
    }

    /// <summary>Lists pending records without their content, by partition and offset. Changes nothing.</summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="filter">Which records; default the first 100.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<IReadOnlyList<PendingRecord>> ListAsync(
        string subscription, PendingFilter? filter = null, CancellationToken cancellationToken = default)
    {
        filter ??= new PendingFilter();
        ArgumentOutOfRangeException.ThrowIfLessThan(filter.RecordsMax, 1, nameof(filter));
        TopicPartition[] partitions = filter.Partition is { } only
            ? [only]
            : await CallsOf(subscription).FindPartitionsAsync(cancellationToken).ConfigureAwait(false);
        return await ListInAsync(subscription, partitions, filter, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Acknowledges pending records, whoever holds them. Returns how many of them were pending.</summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="offsets">The records' offsets. Those that are not pending are ignored.</param>
    /// <param name="cancellationToken">Cancels the wait; the records may still be acknowledged.</param>
    public Task<long> AckAsync(
        string subscription,
        TopicPartition partition,
        IEnumerable<Offset> offsets,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        return CallsOf(subscription).AckAsync(partition, offsets, cancellationToken);
    }

    /// <summary>Creates a consumer, which its first receive also does. Returns false if it exists.</summary>
    public async Task<bool> CreateConsumerAsync(
        string subscription, TopicPartition partition, string consumer, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(consumer);
        var alteration = new PendingAlteration(PendingAction.CreateConsumer, consumer);
        var calls = CallsOf(subscription);
        return await calls.AlterAsync(partition, alteration, cancellationToken).ConfigureAwait(false) > 0;
    }

    /// <summary>
    /// Deletes a consumer, and returns how many pending records it held. Those are <b>not delivered again</b>, so claim
    /// them first. Returns 0 if there is no such consumer.
    /// </summary>
    public Task<long> DeleteConsumerAsync(
        string subscription, TopicPartition partition, string consumer, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(consumer);
        return CallsOf(subscription)
            .AlterAsync(partition, new PendingAlteration(PendingAction.DeleteConsumer, consumer), cancellationToken);
    }

    /// <summary>
    /// Makes the subscription continue at an offset, and returns that offset. Unlike a seek, it keeps pending records.
    /// Those that are delivered again go to the consumer that receives them, with a delivery count of 1.
    /// </summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="position">The next offset to deliver; clamped to the log. Earlier records are skipped.</param>
    /// <param name="recordsRead">The new value of <see cref="PendingSummary.RecordsRead"/>.</param>
    /// <param name="cancellationToken">Cancels the wait; the position may still be set.</param>
    public async Task<Offset> SetPositionAsync(
        string subscription,
        TopicPartition partition,
        Offset position,
        long? recordsRead = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(position.Value, nameof(position));
        ArgumentOutOfRangeException.ThrowIfNegative(recordsRead ?? 0, nameof(recordsRead));
        var alteration = new PendingAlteration(PendingAction.SetPosition, "", position.Value, recordsRead ?? -1);
        var calls = CallsOf(subscription);
        return new(await calls.AlterAsync(partition, alteration, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>The subscription's partitions that match a topic and a number, where those are given.</summary>
    /// <exception cref="ClusterLogException">UnknownPartition: they match none.</exception>
    internal async Task<TopicPartition[]> FindPartitionsAsync(
        string subscription, string? topic, int? partition, CancellationToken cancellationToken)
    {
        var all = await CallsOf(subscription).FindPartitionsAsync(cancellationToken).ConfigureAwait(false);
        var found = Array.FindAll(all, one =>
            one == new TopicPartition(topic ?? one.Topic, partition ?? one.Partition));
        return found.Length > 0 || (topic is null && partition is null)
            ? found
            : throw new ClusterLogException(
                ErrorCode.UnknownPartition, $"Subscription '{subscription}' reads no such topic or partition.");
    }

    /// <summary>Lists these partitions, instead of the filter's.</summary>
    internal async Task<IReadOnlyList<PendingRecord>> ListInAsync(
        string subscription, TopicPartition[] partitions, PendingFilter filter, CancellationToken cancellationToken)
    {
        var (calls, found) = (CallsOf(subscription), new List<PendingRecord>());
        var (last, idleMinMs) = (filter.To?.Value ?? long.MaxValue, PendingCalls.ToMilliseconds(filter.IdleMin));
        foreach (var partition in partitions)
        {
            for (var from = Math.Max(0, filter.From.Value); found.Count < filter.RecordsMax;)
            {
                var count = Math.Min(filter.RecordsMax - found.Count, PendingLimits.RecordsPerRequestMax);
                var query = new PendingQuery(from, last, count, idleMinMs, filter.Consumer ?? string.Empty, false);
                var page = await calls.ListAsync(partition, query, cancellationToken).ConfigureAwait(false);
                var (now, before) = (DateTimeOffset.FromUnixTimeMilliseconds(page.Totals.NowMs), found.Count);
                found.AddRange(PendingCalls.Expand(partition, page.Records, consumer: null).Select(record =>
                    record with { Idle = now > record.DeliveredAt ? now - record.DeliveredAt : TimeSpan.Zero }));
                if (found.Count - before < count)
                {
                    break;
                }

                from = found[^1].Offset.Value + 1;
            }
        }

        return found;
    }

    private PendingCalls CallsOf(string subscription) => new(_access, subscription);
}
