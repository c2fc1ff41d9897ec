using System.Runtime.CompilerServices;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>The records of subscriptions: going back to them, looking at them, and what has become of each.</content>
public sealed partial class Admin
{
    /// <summary>
    /// Has the records of a subscription worked on again from a position on, in all partitions or one: all of them, whatever had become of
    /// them, as if nobody had ever had them. Who has one of them at that time finds its lease lost. Tells from where on each partition's
    /// records are new to the subscription now.
    /// </summary>
    /// <param name="name">The subscription's name.</param>
    /// <param name="to">The position. A time stands for the first record that was produced then or later.</param>
    /// <param name="options">What becomes of the records before it; by default nothing does.</param>
    /// <param name="cancellationToken">Ends the waiting; some partitions may go on elsewhere all the same.</param>
    /// <exception cref="ArgumentException">
    /// It is to go to <see cref="StartPosition.Latest"/> without <see cref="SeekOptions.SkipEarlier"/>, which would change nothing.
    /// </exception>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>; <see cref="ErrorCode.UnknownPartition"/>; <see cref="ErrorCode.OffsetOutOfRange"/>: a
    /// partition does not hold the offset, and nothing has changed; <see cref="ErrorCode.FeatureLevelTooLow"/>: not all brokers know of this.
    /// </exception>
    public async Task<IReadOnlyList<PartitionOffset>> SeekSubscriptionAsync(
        string name, StartPosition to, SeekOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        options ??= new SeekOptions();
        if (to == StartPosition.Latest && !options.SkipEarlier)
        {
            throw new ArgumentException(
                "Behind the last record there is nothing to work on again: skip what lies before, or go back.", nameof(to));
        }

        var topic = options.Topic ?? (await new SubscriptionLookup(_access).FindAsync(name, cancellationToken).ConfigureAwait(false)).Topic;
        var places = await _access.RetryAsync(
            async token => await PlaceAsync(
                await FindTopicsAsync(topic, name, token).ConfigureAwait(false), to, options.Partition, token).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);
        return await Task.WhenAll(places.Select(async place =>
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
        })).ConfigureAwait(false);
    }

    /// <summary>
    /// Looks at records of a subscription, partition by partition, in the order in which workers get them. Nobody gets them by that. But
    /// brokers look for them as they do for workers, and what the filter leaves out then stays out if it is altered later:
    /// <see cref="SeekSubscriptionAsync"/> brings it back.
    /// </summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="options">Which records, and how many; default the next 100.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.UnknownSubscription"/>: there is none.</exception>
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

    /// <summary>As <see cref="PeekAsync"/>, with one response in memory at a time.</summary>
    internal async IAsyncEnumerable<PeekedRecord> PeekEachAsync(
        string subscription, PeekOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var topic = (await new SubscriptionLookup(_access).FindAsync(subscription, cancellationToken).ConfigureAwait(false)).Topic;
        var topics = await FindTopicsAsync(topic, subscription, cancellationToken).ConfigureAwait(false);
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
    /// Tells what has become of one record as work of a subscription: who had it, when, and why it came again. The partition's log is read
    /// for that from the record on, which takes a while where much has come since.
    /// </summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="partition">The number of the partition that the record is in.</param>
    /// <param name="offset">The record's offset.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>What has happened, in this order, beginning with the record itself.</returns>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>; <see cref="ErrorCode.UnknownPartition"/>; <see cref="ErrorCode.OffsetOutOfRange"/>:
    /// retention has deleted the record, and with it what is known of it, or there never was one;
    /// <see cref="ErrorCode.FeatureLevelTooLow"/>: not all brokers know of this; <see cref="ErrorCode.InvalidArgument"/>: the subscription
    /// is to a pattern of topics.
    /// </exception>
    public async Task<IReadOnlyList<WorkEvent>> TraceRecordAsync(
        string subscription, int partition, Offset offset, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        var topic = (await new SubscriptionLookup(_access).FindAsync(subscription, cancellationToken).ConfigureAwait(false)).Topic;
        return TopicName.IsPattern(topic)
            ? throw new ClusterLogException(
                ErrorCode.InvalidArgument, $"Subscription '{subscription}' is to topics '{topic}': say which one the record is in.")
            : await TraceRecordAsync(subscription, new TopicPartition(topic, partition), offset, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The same for a record of any topic that the subscription is to, by name or by pattern.</summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="partition">The partition that the record is in.</param>
    /// <param name="offset">The record's offset.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>What has happened, in this order, beginning with the record itself.</returns>
    /// <exception cref="ClusterLogException">As of the other one.</exception>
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

    /// <summary>The topic of this name; of a pattern, the topics that a subscription is to.</summary>
    /// <param name="topic">The name, or the pattern.</param>
    /// <param name="subscription">The subscription's name, or the pattern again where there is none yet.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    internal async Task<IReadOnlyList<MetadataTopic>> FindTopicsAsync(string topic, string subscription, CancellationToken cancellationToken) =>
        TopicName.IsPattern(topic)
            ? (await _access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(
                new MetadataRequest(null) { Subscription = subscription }, cancellationToken).ConfigureAwait(false)).Topics
            : [await _access.Metadata.GetCurrentTopicAsync(topic, cancellationToken).ConfigureAwait(false)];

    /// <summary>The offset of a position in each partition, or in the one of each topic that has this number.</summary>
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
                $"There is no partition {partition}: no topic of the subscription has more than "
                + $"{topics.Select(static topic => topic.Partitions.Count).DefaultIfEmpty().Max()}.")
            : new OffsetPlanner(_access).PlaceAsync(positions, cancellationToken);
    }
}
