using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Delivery;

/// <summary>The reasons that queues and groups share. Pure.</summary>
internal static class CommonReasons
{
    /// <summary>A consumer that is denied leaves no other trace in the cluster.</summary>
    public const string StartConsumerAdvice =
        "Start a consumer. If one runs, it may be denied: run this command with its login, or list the denials:";

    public const string ListDenialsCommand = "clusterlog audit --outcome denied --from -1h";

    public static void AddMissingRights(IEnumerable<MissingRight> rights, Explanation answer)
    {
        foreach (var right in rights)
        {
            var type = right.Type.ToString().ToLowerInvariant();
            var principal = right.Denial.Split(" needs ")[0];
            answer.Add(new(
                ReasonKind.MissingRight,
                $"This login may not read the {type} {right.Name}.",
                [right.Denial],
                "If the consumer uses this login, remove any rule that denies the right, and grant it:",
                $"clusterlog acl add --operation read --{type} {ShellWord.Quote(right.Name)} "
                + ShellWord.LastArgument(principal)));
        }
    }

    public static void AddNoLeader(IReadOnlyList<TopicPartition> partitions, Explanation answer)
    {
        if (partitions.Count > 0)
        {
            answer.Add(new(
                ReasonKind.NoLeader,
                "A partition is unavailable.",
                Wording.FirstOf(partitions.Select(static partition => $"No leader answered for {partition}.")),
                "Start the brokers that are down. To see which they are:",
                "clusterlog cluster status"));
        }
    }

    /// <summary>Such topics serve groups, but no queues.</summary>
    public static void AddReadOnlyTopics(CommonFacts facts, Explanation answer)
    {
        foreach (var topic in facts.Topics)
        {
            if (TopicText.MirrorLinkOf(topic) is { } link)
            {
                answer.Add(new(
                    ReasonKind.ReadOnlyTopic,
                    $"The topic {topic.Name} is a mirror, whose queues deliver nothing until it is promoted.",
                    [$"The link {link} copies it from another cluster."],
                    "Connect the workers to that cluster. Before you promote the link instead, see how far it is:",
                    $"clusterlog link describe {ShellWord.LastArgument(link)}"));
            }
            else if (TopicText.DemotionOf(topic) is { } demotion)
            {
                answer.Add(new(
                    ReasonKind.ReadOnlyTopic,
                    $"The topic {topic.Name} is demoted, so its queues deliver nothing.",
                    [$"The reason given: {demotion}"],
                    "Connect the workers to the cluster that took over. If none did:",
                    $"clusterlog topic demote --undo {ShellWord.LastArgument(topic.Name)}"));
            }
        }
    }

    public static void AddOpenTransaction(CommonFacts facts, IReadOnlyList<HeldOffsets> held, Explanation answer)
    {
        if (held.Count == 0)
        {
            return;
        }

        var partitions = held.Select(static range => range.Partition.ToString()).ToHashSet();
        var open = facts.Transactions
            .Where(transaction => transaction.Age is not null && transaction.Participants.Any(partitions.Contains))
            .ToList();
        var ranges = held.Select(static range =>
            $"Readers of {range.Partition} stop at offset {range.Start}, but it ends at {range.End}.");
        var candidates = open.Select(static transaction =>
            $"The transaction {transaction.Id} has been open there for {HumanFormat.Duration(transaction.Age!.Value)}, "
            + $"and times out after {HumanFormat.Duration(transaction.Timeout)}.");

        // A transaction can include partitions that it has not written to, so of several none is known to be the one.
        var advice = "Have its producer end it, or wait for its timeout. To find it:";
        var command = "clusterlog transaction list";
        if (open is [{ Phase: TransactionPhase.Open } only])
        {
            advice = "Have its producer end it, or wait for its timeout. To abort it, which discards its records:";
            command = $"clusterlog transaction abort {ShellWord.LastArgument(only.Id)}";
        }

        answer.Add(new(
            ReasonKind.OpenTransaction,
            "An open transaction holds back its own records and all later ones.",
            [.. Wording.FirstOf(ranges), .. Wording.FirstOf(candidates)],
            advice,
            command));
    }

    /// <summary>Whether readers can get as far as the position. If not, adds why.</summary>
    public static bool IsWithinReach(CommonFacts facts, RecordPosition position, Explanation answer)
    {
        if (facts.Topics is not [var topic])
        {
            // The failure to describe it is among the unchecked things.
            return false;
        }

        if (facts.Find(position.Partition) is not { } partition)
        {
            var count = HumanFormat.Count(topic.Partitions.Count, "partition");
            answer.Add(NotStored(position, $"The topic {topic.Name} has {count}."));
            return false;
        }

        if (partition.LatestOffset is not { Value: var end })
        {
            AddNoLeader([position.Partition], answer);
            return false;
        }

        if (position.Offset < end)
        {
            return true;
        }

        var held = facts.Held?.Where(range => range.Partition == position.Partition && position.Offset < range.End);
        if (held is null)
        {
            answer.Unchecked.Add(
                $"Readers of {position.Partition} stop at offset {end}. The record is either not stored, or behind an "
                + "open transaction. See `clusterlog transaction list`.");
        }
        else if (held.ToList() is [_, ..] ranges)
        {
            AddOpenTransaction(facts, ranges, answer);
        }
        else
        {
            answer.Add(NotStored(position, $"Readers of {position.Partition} reach its end at offset {end}."));
        }

        return false;
    }

    public static Reason NotStored(RecordPosition position, string evidence) => new(
        ReasonKind.NotStored,
        $"There is no record at {position}.",
        [evidence],
        "Check that the producer awaits or flushes what it sends. To see the newest records and their positions:",
        $"clusterlog consume --last 10 --show-metadata {ShellWord.LastArgument(position.Topic)}");

    /// <param name="partition">The new partition.</param>
    /// <param name="wait">What it waits for.</param>
    /// <param name="why">The command that asks about the same queue or group, up to the position.</param>
    /// <param name="unfinished">The first offset that is not finished in the parent, if it is known.</param>
    public static Reason ParentPartition(TopicPartition partition, ParentWait wait, string why, Offset? unfinished)
    {
        const string Summary = "A partition that a growth has added waits for the earlier records of its keys.";
        var parent = partition with { Partition = wait.Parent };
        if (wait.Offset is not { } split)
        {
            return new(
                ReasonKind.ParentPartition,
                Summary,
                [$"{partition} waits for {parent}, and the topic is still growing."],
                "Wait until the growth is complete. To see the topic's partitions:",
                $"clusterlog topic describe {ShellWord.LastArgument(partition.Topic)}");
        }

        var position = new RecordPosition(parent, unfinished?.Value ?? 0);
        return new(
            ReasonKind.ParentPartition,
            Summary,
            [$"{partition} waits for the records of {parent} below offset {split}."],
            "It continues when they are finished. To see what holds up the first of them:",
            $"{why} {position.ToArgument()}");
    }

    /// <param name="source">The arguments by which `dlq` commands name the queue or group.</param>
    public static Reason DeadLetter(string summary, IEnumerable<string> evidence, string source) => new(
        ReasonKind.DeadLetter,
        summary,
        [.. evidence],
        "Look at the failures, fix their cause, and then redrive the dead letters:",
        $"clusterlog dlq peek {source}",
        $"clusterlog dlq redrive {source}");

    public static void AddDeadLetters(CommonFacts facts, string source, Explanation answer)
    {
        if (facts.DeadLetters is > 0 and var count)
        {
            var summary = $"Failed records are kept as {HumanFormat.Count(count, "dead letter")}.";
            answer.Add(DeadLetter(summary, Describe(facts.Letter), source));
        }
    }

    /// <summary>The evidence that a dead letter gives, if there is one.</summary>
    public static IEnumerable<string> Describe(ConsumedRecord? found)
    {
        if (found is { } letter)
        {
            var original = PositionOf(letter)?.ToString() ?? "a record";
            var reason = PrintableText.Shorten(letter.GetHeader(LetterHeaders.Reason) ?? "");
            var place = $"The dead letter of {original} is in {letter.Topic}.";
            yield return reason.Length == 0 ? place : $"{place} Its reason: {reason}";
        }
    }

    /// <summary>Where the original of a dead letter is stored; null if its headers do not say.</summary>
    public static RecordPosition? PositionOf(ConsumedRecord letter) =>
        LetterOrigin.Restore(letter) is { } original ? new(original.Partition, original.Offset.Value) : null;

    public static Reason Deleted(string summary, IReadOnlyList<string> evidence, string topic) => new(
        ReasonKind.Deleted,
        summary,
        evidence,
        "Only its producer or a backup can bring a deleted record back. To see how long the topic keeps records:",
        $"clusterlog topic describe {ShellWord.LastArgument(topic)}");
}
