using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Steps;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Delivery;

/// <summary>
/// Reads the facts that queues and groups share. It uses only the caller's rights, and notes each call that fails among
/// the answer's unchecked things.
/// </summary>
internal sealed class FactReader(ClusterLogClient client, Explanation answer, CancellationToken cancellationToken)
{
    private const int TopicsMax = 50;
    private const int LettersMax = 10_000;

    private Admin Admin => client.Admin;

    public async Task<CommonFacts> ReadGroupAsync(ConsumerGroupDescription group, RecordPosition? position)
    {
        var topics = group.Partitions.Select(static partition => partition.Partition.Topic)
            .Concat(group.Members.SelectMany(static member => member.Topics));
        var facts = await ReadAsync(AclResourceType.Group, group.Name, topics, position);
        if (group.Partitions.All(static partition => partition.CommittedOffset is null))
        {
            await NoteShareGroupAsync(group.Name);
        }

        var count = await TryAsync("The dead letters", () => CountGroupLettersAsync(group.Name));
        return await WithLettersAsync(facts, DeadLetters.OfGroup(group.Name), count);
    }

    public async Task<CommonFacts> ReadSubscriptionAsync(SubscriptionDescription subscription, RecordPosition? position)
    {
        var topics = subscription.Partitions.Select(static progress => progress.Topic)
            .Concat(subscription.Unanswered.Select(static partition => partition.Topic));
        var facts = await ReadAsync(AclResourceType.Subscription, subscription.Name, topics, position);
        if (subscription is { DeadLetters: null, DeadLetterTopic: not null })
        {
            answer.Unchecked.Add("The dead letters: their topic did not answer, or this login may not describe it.");
        }

        return await WithLettersAsync(facts, subscription.Name, subscription.DeadLetters);
    }

    /// <summary>Which of the resources the caller may not read; null if the broker did not tell.</summary>
    public async Task<IReadOnlyList<MissingRight>?> FindMissingRightsAsync(
        IReadOnlyList<(AclResourceType Type, string Name)> resources)
    {
        ChangeStep[] steps = [.. resources.Select(static one => ChangeStep.Use(one.Type, one.Name, AclOperation.Read))];
        var refusals = await Admin.TryFindRefusalsAsync(steps, cancellationToken);
        return refusals?.Select(ToRight).ToList();

        MissingRight ToRight(StepRefusal refusal) =>
            new(resources[refusal.Step].Type, resources[refusal.Step].Name, refusal.Message);
    }

    /// <summary>The result of a call, or the default if it fails.</summary>
    /// <param name="what">What stays unchecked then, such as "The consumers".</param>
    /// <param name="read">The call.</param>
    public async Task<T?> TryAsync<T>(string what, Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (ClusterLogException error)
        {
            answer.Unchecked.Add($"{what}: {error.Message}");
            return default;
        }
    }

    private async Task<CommonFacts> ReadAsync(
        AclResourceType type, string name, IEnumerable<string> itsTopics, RecordPosition? position)
    {
        string[] names = position is null ? [.. itsTopics.Except([NameFilter.Hidden])] : [position.Topic];
        if (names.Length > TopicsMax)
        {
            answer.Unchecked.Add($"Rights, transactions and demotions in all but the first {TopicsMax} topics.");
            names = names[..TopicsMax];
        }

        var readTopics = names.Select(static topic => (AclResourceType.Topic, topic));
        var missing = await FindMissingRightsAsync([(type, name), .. readTopics]);
        var topics = new List<TopicDescription>();
        foreach (var topic in names)
        {
            var found = await TryAsync($"The topic {topic}", () => Admin.DescribeTopicAsync(topic, cancellationToken));
            if (found is not null)
            {
                topics.Add(found);
            }
        }

        var facts = new CommonFacts(name, position, client.Options.TimeProvider.GetUtcNow()) { Topics = topics };
        if (missing is null)
        {
            // The same release added both.
            answer.Unchecked.Add("Rights and open transactions: brokers before 0.5.0 do not report them.");
            return facts;
        }

        return await WithTransactionsAsync(facts with { MissingRights = missing });
    }

    private async Task<CommonFacts> WithTransactionsAsync(CommonFacts facts)
    {
        var held = await TryAsync("Open transactions", () => FindHeldAsync(facts.Topics));
        if (held is not [_, ..])
        {
            return facts with { Held = held };
        }

        var listed = await TryAsync("Which transaction is open", () => Admin.Transactions.ListAsync(cancellationToken));
        return facts with { Held = held, Transactions = listed ?? [] };
    }

    private async Task<List<HeldOffsets>> FindHeldAsync(IReadOnlyList<TopicDescription> topics)
    {
        List<HeldOffsets> held = [];
        foreach (var topic in topics)
        {
            // A partition without a leader is a reason of its own, and must not be waited for.
            var answering = topic.Partitions.Where(static partition => partition.LatestOffset is not null)
                .Select(static partition => partition.Partition);
            held.AddRange(await Admin.FindHeldOffsetsAsync(
                topic.Name, [.. answering], skipsUnavailable: false, cancellationToken));
        }

        return held;
    }

    private async Task<long?> CountGroupLettersAsync(string group)
    {
        try
        {
            // Brokers of every release tell this, and most groups have no such topic.
            await Admin.DescribeTopicAsync(GroupLetters.TopicOf(group), cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownTopic or ErrorCode.InvalidArgument)
        {
            return 0;
        }

        return (await Admin.CountGroupLettersAsync(group, cancellationToken)).Count;
    }

    /// <summary>A Kafka share group has members, but its records and their states belong to subscriptions.</summary>
    private async Task NoteShareGroupAsync(string group)
    {
        var all = await TryAsync("Whether it is a share group", () => Admin.ListSubscriptionsAsync(cancellationToken));
        foreach (var subscription in all ?? [])
        {
            if (subscription.Settings.Contains(new("share.group", group)))
            {
                answer.Unchecked.Add(
                    $"This is a Kafka share group. For its records in {subscription.Topic}, run "
                    + $"`clusterlog why {ShellWord.LastArgument(subscription.Name)}`.");
            }
        }
    }

    private async Task<CommonFacts> WithLettersAsync(CommonFacts facts, string source, long? count)
    {
        ConsumedRecord? letter = null;
        if (count > 0)
        {
            letter = await TryAsync("The dead letters", () => FindLetterAsync(source, facts.Position));
        }

        return facts with { DeadLetters = count, Letter = letter };
    }

    /// <summary>The letter of the record at a position, or without one the oldest.</summary>
    private async Task<ConsumedRecord?> FindLetterAsync(string source, RecordPosition? position)
    {
        var read = 0;
        await foreach (var letter in Admin.ReadDeadLettersAsync(source, cancellationToken))
        {
            if (position is null || CommonReasons.PositionOf(letter) == position)
            {
                return letter;
            }

            if (++read == LettersMax)
            {
                answer.Unchecked.Add($"All but the oldest {HumanFormat.Count(LettersMax, "dead letter")}.");
                break;
            }
        }

        return null;
    }
}
