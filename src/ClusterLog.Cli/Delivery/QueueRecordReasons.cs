using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Delivery;

/// <summary>Why one record of a queue or subscription does not arrive. Pure.</summary>
internal static class QueueRecordReasons
{
    private const string SeekAdvice = "To deliver it, and with it all later records of its partition again:";

    private const string DeletionCauses =
        "Retention deletes old records, and cleanup=acked those that were acknowledged, dead-lettered or expired.";

    public static void Explain(QueueFacts facts, RecordPosition position, Explanation answer)
    {
        var subscription = facts.Subscription;
        var topics = subscription.Partitions.Select(static progress => progress.Topic)
            .Concat(subscription.Unanswered.Select(static partition => partition.Topic));
        if (!topics.Contains(position.Topic))
        {
            answer.Add(new(
                ReasonKind.NotSubscribed,
                $"The subscription does not read the topic {position.Topic}, as far as this login can see.",
                [$"It reads {subscription.Topic}."],
                "Send the message there. To see the subscription's topics:",
                $"clusterlog subscription describe {QueueReasons.NameOf(facts)}"));
            return;
        }

        if (!CommonReasons.IsWithinReach(facts.Common, position, answer))
        {
            return;
        }

        if (facts.ProgressOf(position.Partition) is not { } progress)
        {
            CommonReasons.AddNoLeader([position.Partition], answer);
        }
        else if (facts.Record.State is null && FindOutcome(facts, position, progress) is { } outcome)
        {
            answer.Add(outcome);
        }
        else
        {
            ExplainUnfinished(facts, position, progress, answer);
        }
    }

    /// <summary>Why the record will not be delivered any more; null if it still may be.</summary>
    private static Reason? FindOutcome(QueueFacts facts, RecordPosition position, SubscriptionProgress progress)
    {
        // A seek or a redrive makes a record new again.
        var story = (facts.Record.History ?? []).Reverse()
            .TakeWhile(static step => step.Kind is not (WorkEventKind.Sought or WorkEventKind.Redelivered))
            .Where(static step => !step.IsTooLate)
            .ToList();
        var now = facts.Common.Now;
        if (story.Find(static step => step.Kind == WorkEventKind.Acked) is { } ack)
        {
            var evidence = $"It was acknowledged by {Wording.Worker(ack.Worker)} at {Wording.Time(ack.At, now)}.";
            return new(ReasonKind.Finished, "The record was delivered.", [evidence], SeekAdvice, Seek(facts, position));
        }

        var isDead = story.Exists(static step => step.Kind is WorkEventKind.DeadLettered or WorkEventKind.Rejected);
        if (isDead || (facts.Record.History is null && facts.Common.Letter is not null))
        {
            var wasNeverDelivered = isDead && !story.Exists(static step => step.Kind == WorkEventKind.Leased);
            return wasNeverDelivered ? QueueReasons.Discarded(facts) : DeadLetter(facts);
        }

        if (story.Find(static step => step.Kind == WorkEventKind.Skipped) is { } skip)
        {
            return Skipped(facts, position, skip);
        }

        if (facts.Record.IsAbsent)
        {
            return CommonReasons.NotStored(
                position, "The offset holds a transaction marker, or a record that was aborted, hidden or removed.");
        }

        // From the next offset on, the leader has yet to apply the filter.
        var isFiltered = story.Exists(static step => step.Kind == WorkEventKind.Filtered)
            || (position.Offset >= progress.Next.Value && facts.Record.Content is { } record && facts.Rejects(record));
        if (isFiltered)
        {
            return Filtered(facts, position);
        }

        return position.Offset < progress.LowWatermark.Value ? Passed(facts, position, progress) : null;
    }

    private static void ExplainUnfinished(
        QueueFacts facts, RecordPosition position, SubscriptionProgress progress, Explanation answer)
    {
        var record = facts.Record.State;
        if (record?.State == WorkState.InFlight)
        {
            answer.Add(QueueReasons.Unfinished(facts, "A worker holds the record.", record));
            return;
        }

        if (record?.State == WorkState.Parked)
        {
            answer.Add(DeadLetter(facts));
            return;
        }

        QueueReasons.AddStops(facts, answer);
        if (FindObstacle(facts, position, progress) is { } obstacle)
        {
            answer.Add(obstacle);
            return;
        }

        if (progress.Wait is { } wait)
        {
            answer.Unchecked.Add($"Whether its key waits far back in partition {wait.Parent}, or in its ancestors.");
        }

        if (record is null)
        {
            answer.Unchecked.Add(
                $"The state of {position} is unknown. It may be far back in the queue, have been cancelled or purged, "
                + "or have changed its state just now.");
        }
        else if (answer.Reasons.Count == 0)
        {
            answer.Add(QueueReasons.Backlog(facts, "The record is ready, and waits for a worker to take it."));
        }
    }

    /// <summary>What would hold the record back even from a worker that asks now.</summary>
    private static Reason? FindObstacle(QueueFacts facts, RecordPosition position, SubscriptionProgress progress)
    {
        var record = facts.Record.State;
        var now = facts.Common.Now;
        if (record?.State == WorkState.Retrying)
        {
            return QueueReasons.Unfinished(facts, "The record failed or was released, and will be retried.", record);
        }

        if (record?.State == WorkState.Delayed)
        {
            return QueueReasons.Unfinished(facts, "The record is not due yet.", record);
        }

        if (record is null && facts.Record.Content?.DeliverAt is { } due && due > now)
        {
            return QueueReasons.Unfinished(
                facts, "The record is not due yet, unless it was rescheduled.", new(position, WorkState.Delayed, due));
        }

        return FindWaitForOthers(facts, progress);
    }

    private static Reason? FindWaitForOthers(QueueFacts facts, SubscriptionProgress progress)
    {
        var now = facts.Common.Now;
        if (facts.Record.Blocker is { } blocker)
        {
            return new(
                ReasonKind.KeyOrder,
                "With order=key, the record waits for an earlier record of its key.",
                [.. QueueReasons.Describe(blocker, now)],
                "It follows when that record is finished. To see what holds that one up:",
                Why(facts, blocker));
        }

        if (facts.Record.ParentBlocker is { } inParent)
        {
            var reason = QueueReasons.ParentPartition(facts, progress);
            return reason with
            {
                Evidence = [.. reason.Evidence, .. QueueReasons.Describe(inParent, now)],
                Advice = "That record has the same key. To see what holds it up:",
                Commands = [Why(facts, inParent)],
            };
        }

        if (progress is { Wait: not null, WaitsPerKey: false })
        {
            return QueueReasons.ParentPartition(facts, progress);
        }

        if (facts.IsAtLeaseLimit(progress))
        {
            return new(
                ReasonKind.Lease,
                "Workers hold as many other records as the subscription allows.",
                [QueueReasons.LeaseLimit(facts, progress)],
                "Wait until they finish some, or lift the limit:",
                $"clusterlog subscription alter --config in.flight.max=0 {QueueReasons.NameOf(facts)}");
        }

        return null;
    }

    private static Reason DeadLetter(QueueFacts facts)
    {
        string?[] known = [QueueReasons.LastFailure(facts.Record.History ?? []), facts.Subscription.DeadLetterProblem];
        return CommonReasons.DeadLetter(
            "The record failed, and became a dead letter.",
            CommonReasons.Describe(facts.Common.Letter).Concat(known.OfType<string>()),
            QueueReasons.NameOf(facts));
    }

    private static Reason Skipped(QueueFacts facts, RecordPosition position, WorkEvent skip)
    {
        var time = Wording.Time(skip.At, facts.Common.Now);
        if (skip.Reason.Length == 0)
        {
            var evidence = $"A seek passed it at {time}.";
            return new(ReasonKind.Skipped, "The record was skipped.", [evidence], SeekAdvice, Seek(facts, position));
        }

        return new(
            ReasonKind.Skipped,
            "The record was discarded before a worker finished it.",
            [$"It was discarded at {time}. The reason: {skip.Reason}"],
            "Send it again. To see the subscription's ttl and depth limits:",
            $"clusterlog subscription describe {QueueReasons.NameOf(facts)}");
    }

    private static Reason Filtered(QueueFacts facts, RecordPosition position)
    {
        var seek = Seek(facts, position);
        if (facts.Record.Content is not { } record || !facts.Rejects(record))
        {
            const string Summary = "The record did not match the filter that the subscription had when it came to it.";
            return new(ReasonKind.Filter, Summary, ["Its history says that it was filtered."], SeekAdvice, seek);
        }

        var headers = record.Headers.Select(header =>
            $"The record has the header {PrintableText.Shorten($"{header.Name}={record.GetHeader(header.Name)}")}");
        string[] evidence =
        [
            record.RoutingKey is { } key ? $"The record has the routing key {key}" : "The record has no routing key.",
            .. record.Headers.Count == 0 ? ["The record has no headers."] : Wording.FirstOf(headers),
        ];
        var reason = QueueReasons.Filter(facts, "The record does not match the subscription's filter.", evidence);
        return reason with
        {
            Advice = "To remove the filter, and deliver this record and all later ones of its partition again:",
            Commands = [.. reason.Commands, seek],
        };
    }

    /// <summary>The subscription is done with the record, and no history says how.</summary>
    private static Reason Passed(QueueFacts facts, RecordPosition position, SubscriptionProgress progress)
    {
        var done = $"The subscription is done with all records of {position.Partition} below {progress.LowWatermark}.";
        if (facts.Common.Find(position.Partition)?.EarliestOffset is { } earliest && position.Offset < earliest.Value)
        {
            return CommonReasons.Deleted(
                "The record is deleted, and with it the history that says whether it was delivered.",
                [$"{position.Partition} starts at offset {earliest}.", done, DeletionCauses],
                position.Topic);
        }

        if (facts.Record.History is null)
        {
            const string Summary = "The record was delivered or skipped; its history could not be read.";
            return new(ReasonKind.Finished, Summary, [done], SeekAdvice, Seek(facts, position));
        }

        return new(
            ReasonKind.Skipped,
            "The subscription started after the record, or it was purged, cancelled or dropped at a depth limit.",
            [done, "The record's history has no acknowledgement."],
            SeekAdvice,
            Seek(facts, position));
    }

    private static string Why(QueueFacts facts, UnfinishedRecord record) =>
        $"clusterlog why {QueueReasons.NameOf(facts)} {record.Position.ToArgument()}";

    private static string Seek(QueueFacts facts, RecordPosition position) =>
        $"clusterlog subscription seek {Wording.PartitionOptions(position)} --to {position.Offset} "
        + QueueReasons.NameOf(facts);
}
