using System.Runtime.CompilerServices;
using ClusterLog.Client.Administration;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>Seeking subscriptions, and peeking at and tracing their records.</content>
public sealed partial class Admin
{
    /// <summary>
    /// Rewinds or advances a subscription to a position, in one partition or all. Every record from that position on is
    /// delivered as new, whatever its previous state. Workers that hold such a record lose their lease. Returns, for
    /// each partition, the first offset that is now treated as new.
    /// </summary>
    /// <param name="name">The subscription's name.</param>
    /// <param name="to">The position. A time selects the first record produced at or after that time.</param>
    /// <param name="options">How to treat earlier records; by default they are unchanged.</param>
    /// <param name="cancellationToken">Cancels the wait; the seek may still take effect in some partitions.</param>
    /// <exception cref="ArgumentException">
    /// The position is <see cref="StartPosition.Latest"/> without <see cref="SeekOptions.SkipEarlier"/>, which would
    /// have no effect.
    /// </exception>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>; <see cref="ErrorCode.UnknownPartition"/>;
    /// <see cref="ErrorCode.OffsetOutOfRange"/>: the offset is outside a partition's range, and nothing was changed;
    /// <see cref="ErrorCode.FeatureLevelTooLow"/>: some brokers are too old to seek.
    /// </exception>
    public async Task<IReadOnlyList<PartitionOffset>> SeekSubscriptionAsync(
        string name, StartPosition to, SeekOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        options ??= new SeekOptions();
        if (to == StartPosition.Latest && !options.SkipEarlier)
        {
            throw new ArgumentException(
                "Seeking to the end has no effect unless earlier records are skipped. "
                + "Skip them, or seek to an earlier position.",
                nameof(to));
        }

        var topic = options.Topic ?? (await new SubscriptionLookup(_access).FindAsync(name, cancellationToken).ConfigureAwait(false)).Topic;
        var places = await _access.RetryAsync(
            async token => await PlaceAsync(
                await SubscribedTopics.FindAsync(_access, topic, name, token).ConfigureAwait(false),
                to,
                options.Partition,
                token).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);
        await StepPreview.RequireReadAsync(_access, places.Select(static place => place.Topic), cancellationToken)
            .ConfigureAwait(false);
        return await SeekOrder.RunAsync(places, static place => place.Partition, async place =>
        {
            var partition = new TopicPartition(place.Topic, place.Partition);

            // Delayed work can lie below the earliest readable offset. The broker raises 0 to the first record that it has.
            var offset = to == StartPosition.Earliest ? 0 : place.Offset;
            var response = await _access.AskLeaderAsync<SeekRequest, SeekResponse>(
                partition,
                new SeekRequest(name, place.Topic, place.Partition, _access.BrokerTimeoutMs, offset, options.SkipEarlier)
                {
                    TopicId = place.TopicId,
                },
                cancellationToken).ConfigureAwait(false);
            return new PartitionOffset(partition, new Offset(response.Next), null);
        }).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns a subscription's records without leasing them, partition by partition, in delivery order. Brokers scan
    /// for them as they do for workers, so records that the filter skips stay skipped if the filter is changed later.
    /// Use <see cref="SeekSubscriptionAsync"/> to deliver those records.
    /// </summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="options">The state and maximum number of records; default the next 100 ready records.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>: the subscription does not exist.
    /// </exception>
    public async Task<IReadOnlyList<PeekedRecord>> PeekAsync(
        string subscription, PeekOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        options ??= new PeekOptions();
        options.Validate();
        var found = new List<PeekedRecord>();
        await foreach (var peeked in PeekEachAsync(subscription, options, cancellationToken).ConfigureAwait(false))
        {
            found.Add(peeked);
        }

        return found;
    }

    /// <summary>Streams the results of <see cref="PeekAsync"/>, keeping one response in memory.</summary>
    internal async IAsyncEnumerable<PeekedRecord> PeekEachAsync(
        string subscription, PeekOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var topic = (await new SubscriptionLookup(_access).FindAsync(subscription, cancellationToken).ConfigureAwait(false)).Topic;
        var topics = await SubscribedTopics.FindAsync(_access, topic, subscription, cancellationToken)
            .ConfigureAwait(false);
        var left = options.RecordsMax;
        foreach (var partition in topics.SelectMany(static one => one.Partitions.Select(partition => new TopicPartition(one.Name, partition.Partition))))
        {
            var reader = new PeekReader(_access, subscription, partition, options.State);
            await foreach (var peeked in reader.ReadAsync(left, cancellationToken).ConfigureAwait(false))
            {
                left--;
                yield return peeked;
            }
        }
    }

    /// <summary>
    /// Gets a record's delivery history in a subscription: which workers leased it, when, and why it was redelivered.
    /// Scans the partition's log from the record on, which can be slow if much has been written since.
    /// </summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="partition">The number of the partition that the record is in.</param>
    /// <param name="offset">The record's offset.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The events in order, starting with the record being produced.</returns>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>; <see cref="ErrorCode.UnknownPartition"/>;
    /// <see cref="ErrorCode.OffsetOutOfRange"/>: the record never existed, or retention has deleted it and its history;
    /// <see cref="ErrorCode.FeatureLevelTooLow"/>: some brokers are too old to trace records;
    /// <see cref="ErrorCode.InvalidArgument"/>: the subscription uses a topic pattern.
    /// </exception>
    public async Task<IReadOnlyList<WorkEvent>> TraceRecordAsync(
        string subscription, int partition, Offset offset, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        var topic = (await new SubscriptionLookup(_access).FindAsync(subscription, cancellationToken).ConfigureAwait(false)).Topic;
        return TopicName.IsPattern(topic)
            ? throw new ClusterLogException(
                ErrorCode.InvalidArgument,
                $"Subscription '{subscription}' reads the topic pattern '{topic}'. Specify the record's topic.")
            : await TraceRecordAsync(subscription, new TopicPartition(topic, partition), offset, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Gets the delivery history of a record in any topic that the subscription matches, by name or by pattern.
    /// </summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="partition">The partition that the record is in.</param>
    /// <param name="offset">The record's offset.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The events in order, starting with the record being produced.</returns>
    /// <exception cref="ClusterLogException">
    /// See the other overload; this one also accepts subscriptions with a topic pattern.
    /// </exception>
    public async Task<IReadOnlyList<WorkEvent>> TraceRecordAsync(
        string subscription, TopicPartition partition, Offset offset, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        var events = new List<TracedEvent>();
        var next = 0ul;
        do
        {
            var response = await _access.AskLeaderAsync<TraceRecordRequest, TraceRecordResponse>(
                partition,
                new TraceRecordRequest(subscription, partition.Topic, partition.Partition, offset.Value, next),
                cancellationToken).ConfigureAwait(false);
            events.AddRange(response.Events);
            next = response.Next;
        }
        while (next != 0);
        return RecordStory.Tell(events);
    }

    /// <summary>Resolves a position to an offset in every partition, or only in the given one of each topic.</summary>
    private Task<OffsetToCommit[]> PlaceAsync(
        IReadOnlyList<MetadataTopic> topics, StartPosition to, int? partition, CancellationToken cancellationToken)
    {
        GroupPosition[] positions =
        [
            .. from topic in topics
               from number in Enumerable.Range(0, topic.Partitions.Count)
               where partition is null || number == partition
               select new GroupPosition(new TopicPartition(topic.Name, number), to),
        ];
        return positions.Length == 0 && partition is not null
            ? throw new ClusterLogException(
                ErrorCode.UnknownPartition,
                $"There is no partition {partition}: the highest partition count of the subscription's topics is "
                + $"{topics.Select(static topic => topic.Partitions.Count).DefaultIfEmpty().Max()}.")
            : new OffsetPlanner(_access).PlaceAsync(positions, cancellationToken);
    }
}
