using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Managing;

/// <summary>Asks every broker how far subscriptions are in the partitions that it leads, and puts the answers together.</summary>
internal static class SubscriptionCollector
{
    public static Task<IReadOnlyList<SubscriptionDescription>> ListAsync(
        ClusterAccess access, CancellationToken cancellationToken) =>
        access.RetryAsync(token => CollectAsync(access, [], token), cancellationToken);

    public static async Task<SubscriptionDescription> DescribeAsync(
        ClusterAccess access, string name, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var found = await access.RetryAsync(token => CollectAsync(access, [name], token), cancellationToken)
            .ConfigureAwait(false);
        return found is [var subscription]
            ? subscription
            : throw new ClusterLogException(
                ErrorCode.UnknownSubscription, $"Subscription '{PrintableText.Shorten(name)}' does not exist.");
    }

    /// <summary>Asks once, for these subscriptions or all, and gives those that exist by name.</summary>
    /// <exception cref="ClusterLogException">No broker has answered; transient where another attempt may succeed.</exception>
    public static async Task<IReadOnlyList<SubscriptionDescription>> CollectAsync(
        ClusterAccess access, IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        var snapshot = await access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        string[] asked = [.. names, .. names.Select(RedriveSubscription.NameOf)];
        var answers = await Task.WhenAll(snapshot.Brokers.Select(broker => AskAsync(access, broker.Key, broker.Value, asked, cancellationToken)))
            .ConfigureAwait(false);
        if (Array.TrueForAll(answers, static answer => answer.Response is null))
        {
            throw answers.Select(static answer => answer.Error).FirstOrDefault()
                ?? new ClusterLogException(ErrorCode.MetadataNotAvailable, "No broker returned its subscriptions.");
        }

        var now = access.Time.GetUtcNow();
        var subscriptions = Merge(answers.Select(static answer => answer.Response), now);
        if (subscriptions.Length == 0)
        {
            return [];
        }

        var topics = await FindTopicsAsync(access, subscriptions, cancellationToken).ConfigureAwait(false);
        subscriptions = Array.ConvertAll(subscriptions, one => WithUnanswered(one, topics));
        subscriptions = await LettersLeft.AddAsync(access, topics, subscriptions, cancellationToken).ConfigureAwait(false);
        var wanted = Array.FindAll(subscriptions, one => names.Count == 0 || names.Contains(one.Name));
        return await ProducedLately.AddAsync(access, topics, wanted, now, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Combines the brokers' answers, without what takes further requests.</summary>
    public static SubscriptionDescription[] Merge(
        IEnumerable<DescribeSubscriptionsResponse?> answers, DateTimeOffset now) =>
    [
        .. answers.SelectMany(static answer => answer?.Subscriptions ?? [])
            .GroupBy(static subscription => subscription.Name)
            .OrderBy(static same => same.Key, StringComparer.Ordinal)
            .Select(same => ToDescription([.. same], now)),
    ];

    private static async Task<(DescribeSubscriptionsResponse? Response, ClusterLogException? Error)> AskAsync(
        ClusterAccess access, int brokerId, BrokerAddress broker, IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        try
        {
            return (await access.CallAsync<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>(
                broker, new DescribeSubscriptionsRequest(names), cancellationToken).ConfigureAwait(false), null);
        }
        catch (ClusterLogException error)
        {
            // The others tell what they lead.
            access.Outages.Warn(new PartitionLeader(brokerId, 0, broker), $"The partitions led by broker {brokerId} are left out. {error.Message}");
            return (null, error);
        }
    }

    private static SubscriptionDescription ToDescription(ListedSubscription[] told, DateTimeOffset now)
    {
        var topics = told.SelectMany(static one =>
            TopicName.IsPattern(one.Topic) ? one.Topics : [new SubscribedTopic(one.Topic, 0, one.Partitions)]).ToArray();
        SubscriptionProgress[] partitions =
        [
            .. topics.SelectMany(static topic => topic.Partitions.Select(partition => (Id: new TopicPartition(topic.Topic, partition.Partition), partition)))
                .GroupBy(static one => one.Id, static one => one.partition)
                .OrderBy(static same => same.Key)

                // While leadership moves two may answer: the one that is behind knows less.
                .Select(same => ToProgress(same.Key.Topic, same.MaxBy(static partition => partition.HighWatermark)!, now)),
        ];
        var problem = Array.Find(told, static one => one.LetterProblem.Length > 0)?.LetterProblem;
        if (problem is not null)
        {
            partitions = Array.ConvertAll(
                partitions, static partition => partition with { Parked = partition.Parked + partition.Dead });
        }

        return new SubscriptionDescription(told[0].Name, told[0].Topic, told[0].Settings, partitions)
        {
            Unanswered = FindUnanswered(topics.SelectMany(static topic => PartitionsOf(topic.Topic, topic.PartitionCount)), partitions),
            DeadLetterProblem = problem,
            LetterPlaces = LettersLeft.Merge(told),
            Consumers = told.Sum(static one => one.GatewayConsumers) + told.Max(static one => one.DirectConsumers),
        };
    }

    private static IEnumerable<TopicPartition> PartitionsOf(string topic, int count) =>
        Enumerable.Range(0, count).Select(partition => new TopicPartition(topic, partition));

    private static TopicPartition[] FindUnanswered(IEnumerable<TopicPartition> all, IEnumerable<SubscriptionProgress> answered) =>
        [.. all.Except(answered.Select(static one => new TopicPartition(one.Topic, one.Partition))).Order()];

    private static SubscriptionProgress ToProgress(string topic, SubscriptionPartition partition, DateTimeOffset now)
    {
        var progress = new SubscriptionProgress(
            partition.Partition,
            new Offset(partition.LowWatermark),
            new Offset(partition.Next),
            new Offset(partition.HighWatermark),
            partition.Leased,
            partition.Waiting,
            partition.Dead)
        {
            Topic = topic,
            Aside = partition.Aside,
            Uncounted = partition.Uncounted,
            Postponed = TimeSpan.FromMilliseconds(partition.PostponedMs),
            Delayed = partition.Delayed,
            Uninspected = partition.Uninspected,
            Parked = partition.Parked,
            Wait = partition.Parent < 0 ? null : ParentWait.Of(partition.Parent, partition.SplitOffset),
            WaitsPerKey = partition.WaitsPerKey,
            LastMinute = new SubscriptionActivity(partition.Delivered, partition.Redelivered, partition.Acked, partition.Failed)
            {
                Produced = partition.Produced > 0 ? partition.Produced : null,
                ProcessingTime = partition.Acked > 0 ? TimeSpan.FromMilliseconds((double)partition.WorkedMs / partition.Acked) : null,
            },
        };
        if (partition.OldestMs < 0)
        {
            var isDone = partition.LowWatermark >= partition.HighWatermark
                || progress is { Ready: 0, Delayed: 0, InFlight: 0, Waiting: 0, Dead: 0, Parked: 0 };
            return progress with { TimeLag = isDone ? TimeSpan.Zero : null };
        }

        // A producer's clock may be ahead of ours.
        var oldest = DateTimeOffset.FromUnixTimeMilliseconds(partition.OldestMs);
        return progress with { OldestTimestamp = oldest, TimeLag = now > oldest ? now - oldest : TimeSpan.Zero };
    }

    /// <summary>Their topics and those of their letters, of which the client may never have heard.</summary>
    private static async Task<ClusterSnapshot> FindTopicsAsync(
        ClusterAccess access, SubscriptionDescription[] subscriptions, CancellationToken cancellationToken)
    {
        var names = subscriptions.Select(static one => one.Topic).Where(static topic => !TopicName.IsPattern(topic))
            .Union(subscriptions.SelectMany(static one => one.Partitions).Select(static partition => partition.Topic))
            .Union(subscriptions.Select(static one => DeadLetterQueue.TopicOf(one.Settings)).OfType<string>());
        return ClusterSnapshot.Empty.With(
            await access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(new([.. names]), cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Only of patterns do brokers say how many partitions there are.</summary>
    private static SubscriptionDescription WithUnanswered(SubscriptionDescription subscription, ClusterSnapshot topics) =>
        topics.FindTopic(subscription.Topic) is { } topic
            ? subscription with { Unanswered = FindUnanswered(PartitionsOf(topic.Name, topic.Partitions.Count), subscription.Partitions) }
            : subscription;
}
