using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>Subscriptions for people.</summary>
internal static class SubscriptionText
{
    private static readonly string[] Figures =
        [">READY", ">DELAYED", ">IN FLIGHT", ">RETRYING", ">DEAD-LETTERING", ">PARKED", ">OLDEST"];

    /// <summary>All subscriptions, one a line.</summary>
    public static string List(IReadOnlyList<SubscriptionDescription> subscriptions, Palette palette)
    {
        if (subscriptions.Count == 0)
        {
            return "No subscriptions.\n";
        }

        var table = new TextTable(["SUBSCRIPTION", "TOPIC", .. Figures, ">DEAD LETTERS"]);
        foreach (var subscription in subscriptions)
        {
            var name = subscription.Name + PausedNote(subscription);
            table.Add([name, subscription.Topic, .. Row(subscription.Partitions), Letters(subscription)]);
        }

        var text = new StringBuilder();
        table.AppendTo(text, palette);
        return text.ToString();
    }

    /// <summary>One subscription: its settings, then its partitions and their sum.</summary>
    public static string Describe(SubscriptionDescription subscription, Palette palette)
    {
        var text = new StringBuilder();
        text.Append(palette.Paint(Tone.Strong, subscription.Name)).Append(": to ").Append(Topics(subscription))
            .Append(subscription.IsPaused ? palette.Paint(Tone.Warning, PausedNote(subscription)) : "").Append('\n')
            .Append(TopicText.Settings(subscription.Settings)).Append("\n\n");
        var isPattern = IsPattern(subscription);
        var table = new TextTable([isPattern ? "PARTITION" : ">PARTITION", .. Figures]);
        foreach (var partition in subscription.Partitions)
        {
            table.Add([Partition(isPattern, new TopicPartition(partition.Topic, partition.Partition)), .. Row([partition])]);
        }

        table.Add(["all", .. Row(subscription.Partitions)]);
        table.AppendTo(text, palette);
        foreach (var waiting in subscription.Partitions.Where(static one => one.Wait is not null))
        {
            text.Append("Partition ").Append(Partition(isPattern, new(waiting.Topic, waiting.Partition)))
                .Append(' ').Append(TopicText.Wait(waiting.Wait!))
                .Append(waiting.WaitsPerKey ? ", but only with keys unfinished there.\n" : ".\n");
        }

        text.Append("Dead letters: ").Append(Letters(subscription)).Append('\n');
        if (subscription.DeadLetterProblem is { } problem)
        {
            text.Append(palette.Paint(Tone.Warning, PrintableText.Escape(problem))).Append('\n');
        }

        text.Append(Describe(LastMinute(subscription.Partitions))).Append('\n');
        if (subscription.Unanswered.Count > 0)
        {
            var missing = $"No response for {HumanFormat.Count(subscription.Unanswered.Count, "partition")}: "
                + $"{string.Join(", ", subscription.Unanswered.Select(partition => Partition(isPattern, partition)))}.";
            text.Append(palette.Paint(Tone.Warning, missing)).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>What it is to: "topic orders", or "topics orders.*".</summary>
    public static string Topics(SubscriptionDescription subscription) =>
        $"{(IsPattern(subscription) ? "topics" : "topic")} {PrintableText.Escape(subscription.Topic)}";

    /// <summary>A count of delayed records, which ends with "?" while some due times are yet to be read.</summary>
    public static string Delayed(long delayed, long uninspected)
    {
        if (uninspected == 0)
        {
            return TopicText.Number(delayed);
        }

        return delayed == 0 ? TopicText.Unknown : TopicText.Number(delayed) + TopicText.Unknown;
    }

    private static string PausedNote(SubscriptionDescription subscription) => subscription.IsPaused ? " (paused)" : "";

    // No name has the characters of a pattern.
    private static bool IsPattern(SubscriptionDescription subscription) => !TopicName.IsValid(subscription.Topic);

    private static string Partition(bool isPattern, TopicPartition partition) =>
        isPattern ? partition.ToString() : TopicText.Number(partition.Partition);

    /// <summary>From where on the records of each partition are new to a subscription.</summary>
    public static string Sought(string name, IReadOnlyList<PartitionOffset> places, Palette palette)
    {
        var text = new StringBuilder($"Subscription {name} now resumes at these offsets:\n");
        var table = new TextTable("PARTITION", ">OFFSET");
        foreach (var place in places)
        {
            table.Add(place.Partition.ToString(), TopicText.Number(place.Offset!.Value.Value));
        }

        table.AppendTo(text, palette);
        return text.ToString();
    }

    /// <summary>What has happened in all these partitions together; what came is not known where it is not of one of them.</summary>
    public static SubscriptionActivity LastMinute(IReadOnlyList<SubscriptionProgress> partitions)
    {
        var acked = partitions.Sum(static one => one.LastMinute.Acked);
        var worked = partitions.Sum(static one => one.LastMinute.Acked * (one.LastMinute.ProcessingTime ?? TimeSpan.Zero).TotalSeconds);
        return new SubscriptionActivity(
            partitions.Sum(static one => one.LastMinute.Delivered),
            partitions.Sum(static one => one.LastMinute.Redelivered),
            acked,
            partitions.Sum(static one => one.LastMinute.Failed))
        {
            Produced = partitions.All(static one => one.LastMinute.Produced is not null)
                ? partitions.Sum(static one => one.LastMinute.Produced)
                : null,
            ProcessingTime = acked > 0 ? TimeSpan.FromSeconds(worked / acked) : null,
        };
    }

    private static string Describe(SubscriptionActivity lately)
    {
        var produced = lately.Produced is { } count ? HumanFormat.Count(count) : TopicText.Unknown;
        var time = lately.ProcessingTime is { } mean ? $" after {HumanFormat.Duration(mean)} on average" : string.Empty;
        return $"Last minute: {produced} produced, {HumanFormat.Count(lately.Acked)} acknowledged{time}, "
            + $"{HumanFormat.Count(lately.Failed)} failed, {HumanFormat.Count(lately.Delivered)} delivered "
            + $"({HumanFormat.Count(lately.Redelivered)} redelivered).";
    }

    private static string Letters(SubscriptionDescription subscription) =>
        subscription.DeadLetters is { } count ? TopicText.Number(count) : TopicText.Unknown;

    private static Cell[] Row(IReadOnlyList<SubscriptionProgress> partitions) =>
    [
        TopicText.Number(partitions.Sum(static one => one.Ready)),
        Delayed(partitions.Sum(static one => one.Delayed), partitions.Sum(static one => one.Uninspected)),
        TopicText.Number(partitions.Sum(static one => one.InFlight)),
        TopicText.Number(partitions.Sum(static one => one.Retrying)),
        TopicText.Number(partitions.Sum(static one => one.Dead)),
        TopicText.Number(partitions.Sum(static one => one.Parked)),
        partitions.Max(static one => one.TimeLag) is { } age ? HumanFormat.Duration(age) : TopicText.Unknown,
    ];
}
