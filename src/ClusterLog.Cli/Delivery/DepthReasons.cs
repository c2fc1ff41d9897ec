using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Delivery;

/// <summary>Whether a subscription's depth limits keep new records out, or push old ones out. Pure.</summary>
internal static class DepthReasons
{
    private static readonly string[] UnmeasuredLimits = [SubscriptionSetting.DepthBytes, SubscriptionSetting.DepthAge];

    public static void Explain(QueueFacts facts, Explanation answer)
    {
        var partitions = facts.Subscription.Partitions.Where(static progress => CountWaiting(progress) > 0).ToList();
        if (long.TryParse(facts.Setting(SubscriptionSetting.DepthRecords), CultureInfo.InvariantCulture, out var limit)
            && partitions.FindAll(progress => CountWaiting(progress) >= limit) is [_, ..] full)
        {
            answer.Add(Full(facts, full, limit));
            return;
        }

        foreach (var name in UnmeasuredLimits)
        {
            if (partitions.Count > 0 && facts.Setting(name) is { } value and not "none")
            {
                answer.Unchecked.Add($"The subscription may have reached its limit {name}={value}.");
            }
        }
    }

    private static Reason Full(QueueFacts facts, List<SubscriptionProgress> partitions, long limit)
    {
        var overflow = facts.Setting(SubscriptionSetting.Overflow);
        var lines = partitions.Select(static progress =>
            $"{progress.Topic}/{progress.Partition} has {Wording.Records(CountWaiting(progress))} waiting.");
        return new(
            ReasonKind.Full,
            overflow == "drop-oldest"
                ? "The subscription is full, so each new record pushes out the oldest."
                : "The subscription is full, so producers cannot add records.",
            [.. Wording.FirstOf(lines), $"It has {SubscriptionSetting.DepthRecords}={limit}."],
            "Add workers, or raise the limit. To remove it:",
            $"clusterlog subscription alter --config {SubscriptionSetting.DepthRecords}=none "
            + QueueReasons.NameOf(facts));
    }

    private static long CountWaiting(SubscriptionProgress progress) =>
        progress.Ready + progress.Delayed + progress.Retrying;
}
