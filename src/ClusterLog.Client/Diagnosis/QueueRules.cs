using ClusterLog.Client.Administration;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Diagnosis;

/// <summary>Finds queues and subscriptions that make no progress, and their dead letters.</summary>
internal static class QueueRules
{
    public const string DeadLetters = "dead-letters";

    public static IEnumerable<Finding> Check(ClusterFacts facts, TimeSpan stalledAfter)
    {
        var trackers = facts.Subscriptions.Select(static queue => RedriveSubscription.NameOf(queue.Name)).ToHashSet();

        // Dead letters are meant to wait, and are reported for the queue that they came from.
        var letterTopics = facts.Subscriptions
            .SelectMany(static queue => queue.LetterPlaces)
            .Select(static place => place.Topic);
        HashSet<string> idle = [.. letterTopics, .. facts.FindMirrors()];
        foreach (var described in facts.Subscriptions)
        {
            if (trackers.Contains(described.Name) || QueueCollector.IsInternal(described.Name))
            {
                continue;
            }

            var given = QueueNames.Parse(described.Name) ?? facts.QueueNames.GetValueOrDefault(described.Name);
            var queue = new Queue(described, $"Queue {given?.ToString() ?? described.Name}");
            var partitions = described.Partitions.Where(partition => !idle.Contains(partition.Topic)).ToList();
            var stall = FindPostponed(queue, partitions) ?? FindStall(queue, partitions, stalledAfter);
            foreach (var finding in new[] { stall, FindLetters(queue) }.OfType<Finding>())
            {
                yield return finding;
            }
        }
    }

    public static Finding DescribeLetters(Subject subject, string title, long count, string redrive)
    {
        var evidence = $"{HumanFormat.Count(count, "record")} failed";
        return new(Severity.Warning, DeadLetters, subject, $"{title} has dead letters", evidence)
        {
            Advice = "See why with `clusterlog dlq peek`. Then correct the cause and redrive them, or purge them.",
            Command = redrive,
        };
    }

    /// <summary>The records' ages do not show this stall, because the same wrong clocks may have set them.</summary>
    private static Finding? FindPostponed(Queue queue, List<SubscriptionProgress> partitions)
    {
        if (partitions.Find(static partition => partition.Postponed > TimeSpan.Zero) is not { } first)
        {
            return null;
        }

        var evidence = $"no lease or retry delay in {first.Topic}/{first.Partition} ends within "
            + $"{HumanFormat.Duration(first.Postponed)}, as happens when the brokers' clocks are set back";
        var position = $"--topic {ShellWord.Quote(first.Topic)} --partition {first.Partition} "
            + $"--to {first.LowWatermark.Value}";
        return new(Severity.Warning, "queue-postponed", queue.Subject, $"{queue.Title} holds records back", evidence)
        {
            Advice = "Deliver the partition again from its first unfinished record. That repeats later, finished ones.",
            Command = queue.Command($"queue seek {position}"),
        };
    }

    private static Finding? FindStall(Queue queue, List<SubscriptionProgress> partitions, TimeSpan stalledAfter)
    {
        // A backlog that workers are getting through is no fault, and neither are records that are not due yet.
        var failed = partitions.Sum(static partition => partition.LastMinute.Failed);
        var waiting = partitions.FindAll(partition => partition.Ready > 0 || (failed > 0 && partition.Retrying > 0));
        var age = waiting.Max(static partition => partition.TimeLag);
        if (age is null || age < stalledAfter || partitions.Exists(static partition => partition.LastMinute.Acked > 0))
        {
            return null;
        }

        var count = HumanFormat.Count(waiting.Sum(static partition => partition.Ready + partition.Retrying), "record");
        var evidence = $"{count} waiting, the oldest for {HumanFormat.Duration(age.Value)}; no ack in the last minute";
        if (queue.Described.IsPaused)
        {
            return Stalled("queue-paused", "is paused", "Resume it.", "queue resume");
        }

        // Workers that have nothing else to do are not at fault, although one has just failed the parked record.
        var inFlight = partitions.Sum(static partition => partition.InFlight);
        var isParked = waiting.TrueForAll(static partition => partition is { Parked: > 0, Retrying: 0 });
        if (isParked && inFlight == 0 && queue.Described.Consumers > 0)
        {
            evidence += $"; {HumanFormat.Count(partitions.Sum(static partition => partition.Parked))} parked";
            return Stalled(
                "queue-parked",
                "waits behind parked records",
                "Redrive or purge the parked records, which hold back the rest of their keys.",
                "why");
        }

        if (failed > 0)
        {
            evidence += $", but {HumanFormat.Count(failed, "failure")}";
            return Stalled("queue-failing", "fails every delivery", "See why, and correct its workers.", "queue peek");
        }

        if (inFlight == 0 && queue.Described.Consumers == 0)
        {
            return DescribeUnconsumed(queue, evidence, age.Value - stalledAfter);
        }

        evidence += $"; {HumanFormat.Count(inFlight)} in flight";
        return Stalled(
            "queue-stalled",
            "makes no progress",
            "Restart workers that hang. With order=key, an unfinished record holds back the rest of its key.",
            "queue describe");

        Finding Stalled(string code, string state, string advice, string command) =>
            new(Severity.Warning, code, queue.Subject, $"{queue.Title} {state}", evidence)
            {
                Advice = advice,
                Command = queue.Command(command),
            };
    }

    /// <param name="overdue">By how much the oldest record has exceeded the time that it may wait.</param>
    private static Finding? DescribeUnconsumed(Queue queue, string evidence, TimeSpan overdue)
    {
        // RabbitMQ's applications delay a message in a queue without consumers, until it expires into another one.
        var advice = "Start its workers, or delete it if it is abandoned.";
        if (queue.Setting(SubscriptionSetting.Discards) == "dead-letter")
        {
            if (DurationParser.TryParse(queue.Setting(SubscriptionSetting.Ttl), out var ttl) && overdue < ttl)
            {
                return null;
            }

            advice = "Start its workers. It needs none if it only delays messages until they expire.";
        }

        return new(Severity.Warning, "queue-unconsumed", queue.Subject, $"{queue.Title} has no consumer", evidence)
        {
            Advice = advice,
        };
    }

    private static Finding? FindLetters(Queue queue)
    {
        if (queue.Described.DeadLetterProblem is { } problem)
        {
            var summary = $"{queue.Title} cannot store its dead letters";
            return new(Severity.Warning, "dead-letters-blocked", queue.Subject, summary, problem)
            {
                Advice = "The records are kept until you do what the evidence says.",
            };
        }

        // A count is negative where the topic's leader did not answer.
        var count = queue.Described.LetterPlaces.Sum(static place => Math.Max(0, place.Count));
        return count == 0 ? null : DescribeLetters(queue.Subject, queue.Title, count, queue.Command("dlq redrive"));
    }

    /// <param name="Title">With the name that its user gave it. Commands take the stored name, which is unique.</param>
    private sealed record Queue(SubscriptionDescription Described, string Title)
    {
        public Subject Subject => new(SubjectType.Queue, Described.Name);

        public string Setting(string name) =>
            Described.Settings.FirstOrDefault(setting => setting.Key == name).Value ?? "";

        public string Command(string start) => $"clusterlog {start} {ShellWord.LastArgument(Described.Name)}";
    }
}
