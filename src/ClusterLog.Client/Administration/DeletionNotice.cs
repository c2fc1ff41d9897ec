using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Administration;

/// <summary>
/// Says what a deletion discards, as the partitions' leaders count it just before. The text has no names, so it also
/// fits into an HTTP header. It is null if there is nothing to say, or the caller may not see the counts.
/// </summary>
internal static class DeletionNotice
{
    /// <summary>The feature level from which a broker keeps the dead letters of a queue that it deletes.</summary>
    private const int KeepingLevel = 38;

    /// <summary>A deletion must also work while partitions have no leader.</summary>
    private static readonly TimeSpan LookupMax = TimeSpan.FromSeconds(3);

    public static Task<string?> ForSubscriptionAsync(
        Func<CancellationToken, Task<SubscriptionDescription>> describe,
        Func<CancellationToken, Task<IReadOnlyList<BrokerDescription>>> listBrokers,
        TimeProvider time,
        CancellationToken cancellationToken) =>
        TryAsync(
            async token =>
            {
                var subscription = await describe(token).ConfigureAwait(false);
                var hasOlderBroker = subscription.Partitions.Any(static partition => partition.Dead > 0)
                    ? await HasOlderBrokerAsync(listBrokers, token).ConfigureAwait(false)
                    : false;
                return Describe(subscription, hasOlderBroker);
            },
            time,
            cancellationToken);

    public static Task<string?> ForTopicAsync(
        string topic,
        Func<CancellationToken, Task<IReadOnlyList<SubscriptionDescription>>> list,
        TimeProvider time,
        CancellationToken cancellationToken) =>
        TryAsync(async token => Describe(topic, await list(token).ConfigureAwait(false)), time, cancellationToken);

    private static async Task<string?> TryAsync(
        Func<CancellationToken, Task<string?>> describe, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(LookupMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await describe(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return "The unfinished records could not be counted.";
        }
        catch (ClusterLogException)
        {
            // The deletion itself reports a missing name or right.
            return null;
        }
    }

    /// <summary>Null if the caller may not list the brokers.</summary>
    private static async Task<bool?> HasOlderBrokerAsync(
        Func<CancellationToken, Task<IReadOnlyList<BrokerDescription>>> listBrokers,
        CancellationToken cancellationToken)
    {
        try
        {
            var brokers = await listBrokers(cancellationToken).ConfigureAwait(false);
            return brokers.Any(static broker => broker.HighestFeatureLevel < KeepingLevel);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
        {
            return null;
        }
    }

    private static string? Describe(SubscriptionDescription subscription, bool? hasOlderBroker)
    {
        var unfinished = subscription.Partitions.Sum(CountUnfinished);
        var dead = subscription.Partitions.Sum(static partition => partition.Dead);
        List<string> sentences = [];
        if (unfinished > 0)
        {
            sentences.Add($"Discarded {HumanFormat.Count(unfinished, "unfinished record")}.");
        }

        if (dead > 0)
        {
            var letters = HumanFormat.Count(dead, "dead letter");
            sentences.Add(hasOlderBroker is true
                ? $"{letters} not yet stored may be lost, because not all brokers are upgraded."
                : DescribeLetters(subscription, letters));
            if (hasOlderBroker is null)
            {
                sentences.Add("Brokers before 0.5.0 discard such letters, and this login may not see their versions.");
            }
        }

        if (subscription.Unanswered.Count > 0)
        {
            sentences.Add($"{HumanFormat.Count(subscription.Unanswered.Count, "partition")} could not be counted.");
        }

        return sentences.Count == 0 ? null : string.Join(' ', sentences);
    }

    private static string DescribeLetters(SubscriptionDescription subscription, string letters)
    {
        var isRetired = subscription.Settings.Any(static setting => setting.Key == RetiredTopics.FormerNameSetting);
        if (!isRetired && subscription.DeadLetterProblem is not null)
        {
            return $"Kept {letters} without a dead-letter topic. To give them up, also delete the queue "
                + $"NAME{RetiredTopics.Marker}N.";
        }

        return isRetired || subscription.DeadLetterTopic is null
            ? $"Discarded {letters} not yet stored."
            : $"{letters} will still be stored.";
    }

    private static string? Describe(string topic, IReadOnlyList<SubscriptionDescription> subscriptions)
    {
        var partitions = subscriptions.SelectMany(static subscription => subscription.Partitions)
            .Where(partition => partition.Topic == topic)
            .ToList();
        var unfinished = partitions.Sum(static partition => CountUnfinished(partition) + partition.Dead);
        return unfinished == 0
            ? null
            : $"Discarded {HumanFormat.Count(unfinished, "unfinished record")} of its subscriptions.";
    }

    private static long CountUnfinished(SubscriptionProgress partition) =>
        partition.Ready + partition.Delayed + partition.Retrying + partition.InFlight;
}
