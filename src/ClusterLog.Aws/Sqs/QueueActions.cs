using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Aws.Sqs;

/// <summary>Creates, describes, changes and deletes queues.</summary>
internal static class QueueActions
{
    private const string Count = "ApproximateNumberOfMessages";

    public static async Task<Reply?> CreateAsync(AwsCall call)
    {
        var (name, isFifo) = (call.Input["QueueName"].Text ?? "", call.Input["Attributes"]["FifoQueue"].Flag());
        if (!MessageText.IsName(call.WithoutTenantDots(name, QueueNames.Of(name)), 80, isFifo))
        {
            throw AwsException.Invalid(isFifo
                ? "The name of a FIFO queue can only include alphanumeric characters, hyphens, or underscores, must end with .fifo suffix and be 1 to 80 in length."
                : "Can only include alphanumeric characters, hyphens, or underscores. 1 to 80 in length");
        }

        var attributes = await QueueAttributes.ReadAsync(call, call.Input["Attributes"].Map(), isFifo);
        var definition = AddTags(new(name, attributes, []), call.Input["tags"].Map().Concat(call.Input["Tags"].Map()));
        if (Queue.Find(call, name) is not { } existing)
        {
            await AddAsync(call, definition);
        }
        else if ((attributes.FirstOrDefault(one => existing[one.Key] != one.Value).Key ?? (definition.Tags.Except(existing.Definition.Tags).Any() ? "tags" : null)) is { } other)
        {
            throw new AwsException("QueueNameExists", $"A queue already exists with the same name and a different value for attribute {other}");
        }

        return new() { ["QueueUrl"] = call.QueueUrl(name) };
    }

    public static Reply GetUrl(AwsCall call) => new() { ["QueueUrl"] = call.QueueUrl((Queue.Find(call, call.Input["QueueName"].Required) ?? throw AwsException.NoQueue()).Name) };

    public static Reply List(AwsCall call)
    {
        var prefix = call.Input["QueueNamePrefix"].Text ?? "";
        return List(call, "QueueUrls", queue => queue.Name.StartsWith(prefix, StringComparison.Ordinal));
    }

    public static Reply ListSources(AwsCall call)
    {
        var target = Queue.Of(call).Name;
        return List(call, "queueUrls", queue => queue.Redrive?.Target == target);
    }

    public static async Task<Reply?> GetAttributesAsync(AwsCall call)
    {
        var (queue, names) = (Queue.Of(call), call.Input["AttributeNames"].Texts());
        var depth = names.Exists(static name => name == "All" || name.StartsWith(Count, StringComparison.Ordinal))
            ? await ExactDepth.CountAsync(call, queue.Topic)
            : new(0, 0, 0, 0, 0);
        var values = new Dictionary<string, string>(QueueAttributes.Names.Select(name => KeyValuePair.Create(name, queue[name])))
        {
            ["QueueArn"] = call.Arn("sqs", queue.Name),
            ["RedrivePolicy"] = CatalogFilter.ApplyToRedrivePolicy(call.Visible, queue.Redrive?.ToReportedJson() ?? ""),
            ["CreatedTimestamp"] = queue.Definition.Get("CreatedTimestamp"),
            ["LastModifiedTimestamp"] = queue.Definition.Get("LastModifiedTimestamp", queue.Definition.Get("CreatedTimestamp")),
            [Count] = $"{depth.Ready}",
            [Count + "NotVisible"] = $"{depth.InFlight + depth.Retrying}",
            [Count + "Delayed"] = $"{depth.Delayed}",
        };
        return names.Find(name => name != "All" && !values.ContainsKey(name)) is { } unknown
            ? throw AttributeReader.Unknown(unknown)
            : new() { ["Attributes"] = Reply.Map(values.Where(one => one.Value.Length > 0 && (names.Contains("All") || names.Contains(one.Key)))) };
    }

    public static Task SetAttributesAsync(AwsCall call) =>
        ChangeAsync(call, Queue.Of(call), call.Input["Attributes"].Map());

    public static Task ChangePermissionAsync(AwsCall call)
    {
        var queue = Queue.Of(call);
        var policy = Permissions.Apply(call, queue["Policy"], call.Arn("sqs", queue.Name));
        return ChangeAsync(call, queue, new() { ["Policy"] = policy });
    }

    public static Task DeleteAsync(AwsCall call) => call.Admin.Queues.DeleteAsync(Queue.Of(call).Topic, call.Aborted);

    // A seek also ends the messages in flight, as SQS does.
    public static Task PurgeAsync(AwsCall call) => call.Admin.SeekSubscriptionAsync(Queue.Of(call).Topic, StartPosition.Latest, new() { SkipEarlier = true }, call.Aborted);

    public static Reply ListTags(AwsCall call) => new() { ["Tags"] = Reply.Map(Queue.Of(call).Definition.Tags) };

    public static Task TagAsync(AwsCall call)
    {
        var (entry, definition) = Queue.Of(call);
        return call.ChangeAsync(AddTags(definition, call.Input["Tags"].Map() is { Count: > 0 } tags ? tags : throw AwsException.Missing("Tags")).Replace(entry));
    }

    public static Task UntagAsync(AwsCall call)
    {
        var (entry, definition) = Queue.Of(call);
        return call.ChangeAsync(Tags.Remove(definition, call.Input["TagKeys"]).Replace(entry));
    }

    private static async Task ChangeAsync(AwsCall call, Queue queue, Dictionary<string, string> given)
    {
        var changes = await QueueAttributes.ReadAsync(call, given, queue.IsFifo);
        changes["LastModifiedTimestamp"] = given.Count > 0
            ? $"{call.Now.ToUnixTimeSeconds()}"
            : throw AwsException.Missing("Attributes");
        var changed = new Queue(queue.Entry, queue.Definition.With(changes));
        var change = changed.Definition.Replace(queue.Entry);

        // The entry goes last: of two concurrent changes, the one that loses there repeats both steps.
        if (SettingsOf(call, changed, changes.ContainsKey) is { Count: > 0 } settings)
        {
            await call.Admin.PreviewAsync(
                [ChangeStep.AlterSubscription(queue.Topic, settings), ChangeStep.AlterCatalog(change)], call.Aborted);
            await call.Admin.AlterSubscriptionAsync(queue.Topic, settings, call.Aborted);
        }

        await call.ChangeAsync(change);
    }

    private static Definition AddTags(Definition queue, IEnumerable<KeyValuePair<string, string>> tags) =>
        Tags.Add(queue, tags) ?? throw AwsException.Invalid($"Too many tags added for queue {queue.Name}.");

    private static Reply List(AwsCall call, string list, Func<Queue, bool> includes) =>
        Page.Of(call, list, Queue.List(call).Where(includes), call.Input["MaxResults"].Number(1, 1000) ?? 1000, static queue => queue.Name, queue => call.QueueUrl(queue.Name));

    private static async Task AddAsync(AwsCall call, Definition definition)
    {
        var topic = QueueNames.Of(definition.Name);
        definition = definition.With(new() { ["CreatedTimestamp"] = $"{call.Now.ToUnixTimeSeconds()}" });
        var queue = new Queue(new(Queue.KeyOf(topic), definition.Encode()) { OwnerSubscription = topic }, definition);
        var settings = SettingsOf(call, queue, static _ => true);
        settings[SubscriptionSetting.Order] = queue.IsFifo ? "key" : "none";
        settings[SubscriptionSetting.Backoff] = "0";
        settings[SubscriptionSetting.CrashIsolation] = "false";
        try
        {
            await call.Admin.Queues.CreateAsync(topic, new() { Settings = settings, Entries = [queue.Entry] }, call.Aborted);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.SubscriptionAlreadyExists)
        {
            throw call.Broker.FindSubscription(topic) is not null && Queue.OfTopic(call.Catalog, topic) is null
                ? new AwsException("QueueNameExists", $"The subscription '{topic}' exists and is not an SQS queue.")
                : new ClusterLogException(ErrorCode.CatalogConflict, "The queue was created concurrently.");
        }
    }

    /// <summary>Validates the attributes together, and returns the subscription settings of those that changed.</summary>
    private static Dictionary<string, string> SettingsOf(AwsCall call, Queue queue, Func<string, bool> isChanged)
    {
        if (queue["FifoThroughputLimit"] == "perMessageGroupId" && queue["DeduplicationScope"] != "messageGroup")
        {
            throw new AwsException("InvalidAttributeValue", "FifoThroughputLimit perMessageGroupId needs DeduplicationScope messageGroup.");
        }

        (string Attribute, string Setting)[] durations = [("VisibilityTimeout", SubscriptionSetting.Lease), ("MessageRetentionPeriod", SubscriptionSetting.Ttl)];
        var settings = durations.Where(one => isChanged(one.Attribute)).ToDictionary(static one => one.Setting, one => queue[one.Attribute] + "s");
        if (isChanged("RedrivePolicy"))
        {
            settings[SubscriptionSetting.FailuresMax] = $"{queue.Redrive?.ReceivesMax ?? 0}";
            settings[SubscriptionSetting.DeadLetterTopic] = queue.Redrive is { } redrive ? RedrivePolicy.FindTarget(call, redrive.Target, queue.Name, isOfQueue: true) : "none";
        }

        return settings;
    }
}
