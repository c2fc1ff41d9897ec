using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>Tells how far subscriptions are in the partitions that this broker leads. Safe to use from any thread.</summary>
internal sealed class SubscriptionReader(
    IShardSet shards,
    LagReader lags,
    Func<MetadataSnapshot> metadata,
    Func<IReadOnlyList<ParentQuestion>, Task<HeldKeys[]>> askParents)
{
    // A producer can send any timestamp, but clients fail on one that is no date.
    private static readonly long TimestampMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>Answers in the order of the subscriptions, with all topics of each by name, and their partitions that are led here by number.</summary>
    /// <exception cref="OperationCanceledException">The broker has stopped its shards.</exception>
    public async Task<IReadOnlyList<SubscribedTopic>[]> ReadAsync(IReadOnlyList<SubscriptionInfo> subscriptions)
    {
        var snapshot = metadata();
        var topics = subscriptions.Select(subscription => snapshot.TopicsOf(subscription).ToArray()).ToArray();
        var asked = subscriptions.SelectMany((subscription, position) => topics[position]
            .SelectMany(static topic => topic.Partitions)
            .Select(partition => new Asked(position, subscription, partition))).ToArray();
        var found = (await shards.AskAllAsync(shard => Look(shard, asked))).SelectMany(static shard => shard).ToArray();
        var reading = lags.ReadAsync(
            [.. found.Select(static one => new AskedOffset(one.Asked.Partition.Group, one.Queue.LowWatermark))]);
        await Task.WhenAll(reading, DescribeWaitsAsync(found));
        var oldest = await reading;
        var byTopic = found
            .Zip(oldest, static (one, lag) => (one.Asked, Queue: one.Queue with { OldestMs = Math.Clamp(lag.OldestAt, -1, TimestampMax) }))
            .ToLookup(static one => (one.Asked.Position, one.Asked.Partition.Topic), static one => one.Queue);
        return
        [
            .. topics.Select((ofOne, position) => Array.ConvertAll(ofOne, topic => new SubscribedTopic(
                topic.Name,
                topic.Partitions.Length,
                [.. byTopic[(position, topic.Name)].OrderBy(static partition => partition.Partition)]))),
        ];
    }

    /// <summary>
    /// Has the sorter inspect the records that a filter or a delay may keep from being ready. Returns whether any are
    /// left.
    /// </summary>
    /// <param name="appliesFilters">Whether a filter alone is a reason to read the log.</param>
    /// <exception cref="OperationCanceledException">The broker has stopped its shards.</exception>
    public async Task<bool> RequestSortingAsync(IReadOnlyList<SubscriptionInfo> subscriptions, bool appliesFilters)
    {
        var snapshot = metadata();
        var asked = subscriptions.SelectMany(subscription => snapshot.TopicsOf(subscription)
            .SelectMany(static topic => topic.Partitions)
            .Select(partition => new Asked(0, subscription, partition))).ToArray();
        var unsorted = await shards.AskAllAsync(
            shard => asked.Count(one => RequestSorting(shard, one, appliesFilters)));
        return unsorted.Sum() > 0;
    }

    /// <summary>A child asks its ancestors only when a worker comes, so it may not know what they hold back.</summary>
    private async Task DescribeWaitsAsync((Asked Asked, SubscriptionPartition Queue)[] found)
    {
        var waiting = Enumerable.Range(0, found.Length)
            .Where(i => found[i].Queue.Parent >= 0 && found[i].Queue.SplitOffset != ParentSplit.Pending)
            .ToDictionary(static i => i, i => QuestionsOf(found[i].Asked));
        if (waiting.Count == 0)
        {
            return;
        }

        var distinct = waiting.Values.SelectMany(static questions => questions).Distinct().ToArray();
        var answers = distinct.Zip(await askParents(distinct)).ToDictionary();
        foreach (var (i, questions) in waiting)
        {
            // An ancestor that holds back all keys is named first.
            var holder = questions.Where(question => !answers[question].IsEmpty)
                .MinBy(question => answers[question].IsPerKey);
            found[i].Queue = found[i].Queue with
            {
                Parent = holder?.Parent ?? -1,
                SplitOffset = holder?.SplitOffset ?? 0,
                WaitsPerKey = holder is not null && answers[holder].IsPerKey,
            };
        }

        static ParentQuestion[] QuestionsOf(Asked asked) =>
            SubscriptionGate.QuestionsOf(asked.Partition, asked.Subscription.Id);
    }

    private static bool RequestSorting(Shard shard, Asked asked, bool appliesFilters)
    {
        if (PartitionQueues.LedOn(shard, asked.Partition.Group) is not { } queues)
        {
            return false;
        }

        return appliesFilters && asked.Subscription.Filter is not null
            ? queues.RequestSorting(asked.Subscription) is not null
            : queues.RequestDueTimes(asked.Subscription);
    }

    private static List<(Asked Asked, SubscriptionPartition Queue)> Look(Shard shard, Asked[] asked)
    {
        var found = new List<(Asked, SubscriptionPartition)>();
        foreach (var one in asked)
        {
            if (shard.Find(one.Partition.Group) is { IsReadyToServe: true, Machine: Partition partition })
            {
                // The replica may know of a split that the caller's snapshot lacks.
                found.Add((one with { Partition = partition.Address }, Describe(partition, one.Subscription)));
            }
        }

        return found;
    }

    private static SubscriptionPartition Describe(Partition partition, SubscriptionInfo subscription)
    {
        var queue = partition.Queues.QueueOf(subscription);
        var lately = partition.Queues.LastMinuteOf(queue);

        // Clients count every offset from the next one on as a record. So those between freed ones are told as aside.
        var next = Math.Max(queue.Next, queue.Freed.End);
        var count = partition.Queues.EstimateOf(subscription);
        var fromNext = partition.Records.Count(next, count.End);
        var split = partition.Queues.UnfinishedSplitOf(subscription);
        return new SubscriptionPartition(
            partition.Address.Partition,
            queue.LowWatermark,
            next,
            partition.HighWatermark,
            count.InFlight,
            count.Retrying,
            queue.Runs.Dead,
            OffsetLag.Unknown)
        {
            Aside = count.Ready + count.Delayed - fromNext,
            Uncounted = Math.Max(0, partition.HighWatermark - next) - fromNext,
            Delayed = count.Delayed,
            Uninspected = partition.Queues.UninspectedOf(subscription),
            Parked = queue.Runs.Parked,
            Delivered = lately.Delivered,
            Redelivered = lately.Redelivered,
            Acked = lately.Acked,
            Failed = lately.Failed + lately.Expired,
            WorkedMs = lately.WorkedMs,
            Produced = partition.Address.Config.DeletesAcked ? partition.ProducedLastMinute : 0,
            Parent = split?.Parent ?? -1,
            SplitOffset = split?.Offset ?? 0,
            PostponedMs = FindPostponement(queue.Runs.NextDue, partition.Queues.UnixNow),
        };
    }

    /// <summary>No lease or backoff lasts a day, unless the clocks were ahead when it was stored.</summary>
    private static long FindPostponement(long nextDue, long now) =>
        nextDue != long.MaxValue && nextDue - now > TimeSpan.MillisecondsPerDay ? nextDue - now : 0;

    private sealed record Asked(int Position, SubscriptionInfo Subscription, PartitionInfo Partition);
}
