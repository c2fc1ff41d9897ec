using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>
/// Sums up the leaders' counts of dead letters. Below feature level 22 it counts the records of the dead-letter topic
/// that the <see cref="RedriveSubscription"/> has not done.
/// </summary>
internal static class LettersLeft
{
    /// <summary>Merges the brokers' answers about one subscription: only a topic's leader has its count.</summary>
    public static LetterPlace[] Merge(IEnumerable<ListedSubscription> answers) =>
    [
        .. answers.SelectMany(static answer => answer.Letters)
            .GroupBy(static place => place.Topic)
            .Select(static same => same.MaxBy(static place => place.Count)!),
    ];

    /// <summary>Adds that to subscriptions, as far as it can be told now. Those to their letters have to be among them.</summary>
    public static async Task<SubscriptionDescription[]> AddAsync(
        ClusterAccess access, ClusterSnapshot topics, SubscriptionDescription[] subscriptions, CancellationToken cancellationToken)
    {
        var byName = subscriptions.ToDictionary(static one => one.Name);
        var positions = subscriptions.Where(one => one.LetterPlaces.Count == 0 && RedriveOf(one) is null)
            .Select(static one => DeadLetterQueue.TopicOf(one.Settings)).OfType<string>().Distinct()
            .SelectMany(topic => EndsOf(topics, topic));
        var found = await new OffsetLookup(access).FindEachAsync(topics, positions, cancellationToken).ConfigureAwait(false);
        var ends = found.ToLookup(static one => one.Id.Topic);
        return Array.ConvertAll(subscriptions, one => one with
        {
            DeadLetters = DeadLetterQueue.TopicOf(one.Settings) is not { } topic ? 0
                : one.LetterPlaces.Count > 0 ? Sum(one.LetterPlaces)
                : RedriveOf(one) is { } redrive ? CountUndone(redrive)
                : CountBetween([.. ends[topic]]),
        });

        SubscriptionDescription? RedriveOf(SubscriptionDescription one) =>
            byName.GetValueOrDefault(RedriveSubscription.NameOf(one.Name)) is { } found
            && found.Topic == DeadLetterQueue.TopicOf(one.Settings) ? found : null;
    }

    private static IEnumerable<ListOffsetsPartition> EndsOf(ClusterSnapshot topics, string topic)
    {
        foreach (var partition in topics.FindTopic(topic)?.Partitions ?? [])
        {
            yield return new(topic, partition.Partition, OffsetLookup.Earliest);
            yield return new(topic, partition.Partition, OffsetLookup.Latest);
        }
    }

    private static long? Sum(IReadOnlyList<LetterPlace> places) =>
        places.Any(static place => place.Count < 0) ? null : places.Sum(static place => place.Count);

    private static long? CountUndone(SubscriptionDescription redrive) =>
        redrive.Unanswered.Count > 0 ? null : redrive.Partitions.Sum(static one => one.Ready + one.InFlight + one.Waiting);

    private static long? CountBetween(FoundOffset[] ends) => Array.Exists(ends, static one => one.Error is not null)
        ? null
        : ends.Sum(static one => one.Asked.Timestamp == OffsetLookup.Latest ? one.Offset : -one.Offset);
}
