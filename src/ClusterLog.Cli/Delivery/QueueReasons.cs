using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Delivery;

/// <summary>Why the records of a queue or subscription do not arrive. Pure.</summary>
internal static class QueueReasons
{
    public static void Explain(QueueFacts facts, Explanation answer)
    {
        var subscription = facts.Subscription;
        CommonReasons.AddMissingRights(facts.Common.MissingRights, answer);
        if (subscription.Topic == NameFilter.Hidden)
        {
            answer.Add(new(
                ReasonKind.MissingRight,
                "This login may not read the subscription's topic.",
                ["The broker hides the topic's name from this login."],
                "If the consumer uses this login, it needs Read on the topic. An administrator sees its name with:",
                $"clusterlog subscription describe {NameOf(facts)}"));
            return;
        }

        if (facts.Common.Position is { } position)
        {
            QueueRecordReasons.Explain(facts, position, answer);
            return;
        }

        AddStops(facts, answer);
        DepthReasons.Explain(facts, answer);
        CommonReasons.AddNoLeader(subscription.Unanswered, answer);
        CommonReasons.AddOpenTransaction(facts.Common, facts.Common.Held ?? [], answer);
        if (subscription.Partitions.FirstOrDefault(static one => one is { Wait: not null, Ready: > 0 }) is { } child)
        {
            answer.Add(ParentPartition(facts, child));
        }

        AddKeyOrder(facts, answer);
        AddUnfinished(facts, answer);
        CommonReasons.AddDeadLetters(facts.Common, NameOf(facts), answer);
        if (subscription.DeadLetterProblem is { } problem)
        {
            answer.Add(new(ReasonKind.DeadLetter, "Failed records cannot be dead-lettered.", [], problem));
        }

        if (facts.Filters.Count > 0)
        {
            answer.Add(Filter(facts, "Records that do not match the subscription's filter are skipped.", []));
        }

        if (answer.Reasons.Count == 0 && Sum(facts, static progress => progress.Ready) > 0)
        {
            answer.Add(Backlog(facts, "Records are ready, and wait for a worker to take them."));
        }
    }

    /// <summary>What stops all records.</summary>
    public static void AddStops(QueueFacts facts, Explanation answer)
    {
        CommonReasons.AddReadOnlyTopics(facts.Common, answer);
        if (facts.Subscription.IsPaused)
        {
            answer.Add(new(
                ReasonKind.Paused,
                "Delivery is paused.",
                [$"The subscription has the setting {SubscriptionSetting.Paused}=true.", Activity(facts)],
                "Resume it:",
                $"clusterlog subscription resume {NameOf(facts)}"));
        }

        if (facts.Consumers == 0)
        {
            answer.Add(new(
                ReasonKind.NoConsumer,
                "No consumer is receiving.",
                ["No open connection has asked for its records in the last minute.", Activity(facts)],
                CommonReasons.StartConsumerAdvice,
                CommonReasons.ListDenialsCommand));
        }
    }

    /// <summary>The subscription as a command's last argument, or the one before further arguments.</summary>
    public static string NameOf(QueueFacts facts) => ShellWord.LastArgument(facts.Common.Name);

    public static Reason ParentPartition(QueueFacts facts, SubscriptionProgress child)
    {
        var parent = facts.ProgressOf(new(child.Topic, child.Wait!.Parent));
        var reason = CommonReasons.ParentPartition(
            new(child.Topic, child.Partition), child.Wait, $"clusterlog why {NameOf(facts)}", parent?.LowWatermark);
        return child.WaitsPerKey
            ? reason with { Evidence = [.. reason.Evidence, "Only the keys that are unfinished there wait."] }
            : reason;
    }

    public static Reason Filter(QueueFacts facts, string summary, string[] evidence)
    {
        var settings = facts.Filters.Select(static setting => $"The subscription has {setting.Key}={setting.Value}");
        var removals = facts.Filters.Select(static setting => $"--config {setting.Key}=none ");
        return new(
            ReasonKind.Filter,
            summary,
            [.. settings, .. evidence],
            "Change what the producer sends, or the filter. To deliver all further records:",
            $"clusterlog subscription alter {string.Concat(removals)}{NameOf(facts)}");
    }

    public static Reason Backlog(QueueFacts facts, string summary) => new(
        ReasonKind.Backlog,
        summary,
        [Activity(facts)],
        "If that lasts, add workers or check the ones that are connected:",
        $"clusterlog connection list --subscription {ShellWord.Quote(facts.Common.Name)}");

    /// <summary>A lease, a retry or a delay, with the command for one record of that state.</summary>
    public static Reason Unfinished(QueueFacts facts, string summary, UnfinishedRecord record)
    {
        var position = record.Position;
        string[] evidence = [.. Describe(record, facts.Common.Now)];
        var trace = $"clusterlog subscription trace --topic {ShellWord.Quote(position.Topic)} {NameOf(facts)} "
            + $"{position.Partition.Partition} {position.Offset}";
        return record.State switch
        {
            WorkState.InFlight => new(
                ReasonKind.Lease,
                summary,
                evidence,
                "A live worker extends its leases, so restart it if its handler hangs. To see the record's history:",
                trace),
            WorkState.Retrying => new(
                ReasonKind.Retry, summary, evidence, "Fix what makes the handler fail. To see every attempt:", trace),
            _ => new(
                ReasonKind.Delay,
                summary,
                evidence,
                "To deliver that record now, to all subscriptions of its topic:",
                $"clusterlog record reschedule --partition {position.Partition.Partition} --offset {position.Offset} "
                + $"--deliver-after 0s {ShellWord.LastArgument(position.Topic)}"),
        };
    }

    /// <summary>A record's state, its holder and its last failure.</summary>
    public static IEnumerable<string> Describe(UnfinishedRecord record, DateTimeOffset now)
    {
        var until = record.Until is { } time ? $" until {Wording.Time(time, now)}" : "";
        var lease = record.History.LastOrDefault(static step => step.Kind == WorkEventKind.Leased);
        yield return record.State switch
        {
            WorkState.InFlight => $"{record.Position} is leased to {Wording.Worker(lease?.Worker)}{until}.",
            WorkState.Retrying => $"{record.Position} waits for its next attempt{until}.",
            WorkState.Delayed => $"{record.Position} is delayed{until}.",
            WorkState.Parked => $"{record.Position} has failed, and is parked until it is redriven or purged.",
            _ => $"{record.Position} is ready, and waits for a worker.",
        };

        if (LastFailure(record.History) is { } failure)
        {
            yield return failure;
        }
    }

    public static string? LastFailure(IReadOnlyList<WorkEvent> history)
    {
        var failure = history.LastOrDefault(static step =>
            step is { Kind: WorkEventKind.Failed or WorkEventKind.Rejected, IsTooLate: false });
        return failure is null
            ? null
            : $"It last failed at {Wording.Worker(failure.Worker)}: {PrintableText.Shorten(failure.Reason)}";
    }

    /// <summary>For a dead letter that no worker has seen, such as the message of a delay queue.</summary>
    public static Reason Discarded(QueueFacts facts) => new(
        ReasonKind.DeadLetter,
        "The record expired or overflowed before it was delivered, and was dead-lettered.",
        [
            $"The queue's dead letters go to {facts.Setting(SubscriptionSetting.DeadLetterTopic)}.",
            .. CommonReasons.Describe(facts.Common.Letter),
        ],
        "With a dead-letter exchange, look in the queue that it routes to. To see the ttl and the depth limits:",
        $"clusterlog subscription describe {NameOf(facts)}");

    public static string LeaseLimit(QueueFacts facts, SubscriptionProgress progress) =>
        $"{progress.Topic}/{progress.Partition} leases nothing more, because it has reached "
        + $"{SubscriptionSetting.InFlightMax}={facts.Setting(SubscriptionSetting.InFlightMax)}.";

    private static void AddKeyOrder(QueueFacts facts, Explanation answer)
    {
        var lines = facts.BlockedByKeys.Select(static progress =>
            $"{progress.Topic}/{progress.Partition} has {Wording.Records(progress.Ready)} ready, but delivers none.");
        List<string> evidence = [.. Wording.FirstOf(lines)];
        var parked = Sum(facts, static progress => progress.Parked);
        if (facts.IsOrderedByKey && parked > 0)
        {
            evidence.Add($"Dead letters that block their keys until they are redriven or purged: {parked}.");
        }

        if (evidence.Count > 0)
        {
            answer.Add(new(
                ReasonKind.KeyOrder,
                "With order=key, records wait for the earlier records of their keys.",
                evidence,
                "Finish the records that are leased, retrying or parked. To see them:",
                $"clusterlog subscription peek --state in-flight {NameOf(facts)}",
                $"clusterlog subscription peek --state retrying {NameOf(facts)}",
                $"clusterlog subscription peek --state parked {NameOf(facts)}"));
        }
    }

    private static void AddUnfinished(QueueFacts facts, Explanation answer)
    {
        if (Sum(facts, static progress => progress.InFlight) is > 0 and var leased)
        {
            var full = facts.Subscription.Partitions.Where(facts.IsAtLeaseLimit);
            var limits = Wording.FirstOf(full.Select(progress => LeaseLimit(facts, progress)));
            var reason = Several(facts, WorkState.InFlight, $"Workers hold {Wording.Records(leased)}.");
            answer.Add(reason with { Evidence = [.. reason.Evidence, .. limits] });
        }

        if (Sum(facts, static progress => progress.Retrying) is > 0 and var retrying)
        {
            answer.Add(Several(facts, WorkState.Retrying, $"A retry delay holds {Wording.Records(retrying)}."));
        }

        if (Sum(facts, static progress => progress.Delayed) is > 0 and var delayed)
        {
            answer.Add(Several(facts, WorkState.Delayed, $"A delay holds {Wording.Records(delayed)}."));
        }
    }

    /// <summary>The records of a state, with one of them as the evidence if the caller could peek at it.</summary>
    private static Reason Several(QueueFacts facts, WorkState state, string summary)
    {
        if (facts.Examples.FirstOrDefault(record => record.State == state) is { } example)
        {
            return Unfinished(facts, summary, example);
        }

        var (kind, option) = state switch
        {
            WorkState.InFlight => (ReasonKind.Lease, "in-flight"),
            WorkState.Retrying => (ReasonKind.Retry, "retrying"),
            _ => (ReasonKind.Delay, "delayed"),
        };
        return new(kind, summary, [], "To see them:", $"clusterlog subscription peek --state {option} {NameOf(facts)}");
    }

    private static string Activity(QueueFacts facts) =>
        $"Ready: {Wording.Records(Sum(facts, static progress => progress.Ready))}. "
        + $"Delivered in the last minute: {HumanFormat.Count(Sum(facts, static one => one.LastMinute.Delivered))}.";

    private static long Sum(QueueFacts facts, Func<SubscriptionProgress, long> count) =>
        facts.Subscription.Partitions.Sum(count);
}
