using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Aws.Sns;

/// <summary>Creates, describes, changes and deletes SNS topics.</summary>
internal static class TopicActions
{
    public const int PageSize = 100;

    public static async Task<Reply?> CreateAsync(AwsCall call)
    {
        var (name, isFifo) = (call.Input["Name"].Required, call.Input["Attributes"]["FifoTopic"].Flag());
        if (!MessageText.IsName(call.WithoutTenantDots(name, Topic.KeyOf(name).Resource), 256, isFifo))
        {
            throw AwsException.Invalid((isFifo ? "Fifo Topic names must end with .fifo and" : "Topic names")
                + " must be made up of only uppercase and lowercase ASCII letters, numbers, underscores, and hyphens, and must be between 1 and 256 characters long.");
        }

        var given = call.Input["Attributes"].Map();
        if (call.Input["DataProtectionPolicy"].Text is { } protection)
        {
            given["DataProtectionPolicy"] = protection;
        }

        var attributes = await ReadAsync(call, given, isFifo);
        Dictionary<string, string> defaults = isFifo ? new() { ["FifoTopic"] = "true", ["ContentBasedDeduplication"] = "false", ["FifoThroughputScope"] = "Topic" } : [];
        var definition = AddTags(call, new Definition(name, defaults, []).With(attributes));
        if (Topic.Find(call, name) is not { } existing)
        {
            await call.ChangeAsync(CatalogChange.Put(new(Topic.KeyOf(name), definition.Encode()), CatalogChange.Absent));
        }
        else if (attributes.Any(one => existing[one.Key] != one.Value && existing.Definition.Get(one.Key) != one.Value)
            || definition.Tags.Except(existing.Definition.Tags).Any())
        {
            throw AwsException.Invalid("Invalid parameter: Attributes Reason: Topic already exists with different attributes or tags");
        }

        return new() { ["TopicArn"] = call.Arn("sns", name) };
    }

    public static async Task DeleteAsync(AwsCall call)
    {
        var name = Topic.NameIn(call.Input["TopicArn"]);
        call.Authorize(Topic.KeyOf(name).Resource, AclOperation.Delete);
        var detached = SnsSubscriptionDefinition.DetachedQueuesOf(call.Catalog, name).ToList();
        var hasDeadLetters = call.Broker.FindTopic(SnsTopicDefinition.DeadLettersOf(name)) is not null;
        var steps = RouteAdmin.SnsCleanupSteps(call.Catalog, Topic.KeyOf(name).Resource, name, hasDeadLetters);
        steps.Add(ChangeStep.AlterCatalog(CatalogChange.Delete(Topic.KeyOf(name))));
        await call.Admin.PreviewAsync(steps, call.Aborted);
        foreach (var queue in detached)
        {
            await call.Admin.Queues.DeleteAsync(queue, call.Aborted);
        }

        await UnsubscribeAllAsync();
        await HttpQueue.DeleteDeadLettersAsync(call, name);
        await call.ChangeAsync(CatalogChange.Delete(Topic.KeyOf(name)));

        // Someone may have subscribed in between.
        await UnsubscribeAllAsync();

        Task UnsubscribeAllAsync() => Parallel.ForEachAsync(Subscription.OfTopic(call.Catalog, name), call.Aborted, (one, _) => new(SubscriptionActions.RemoveAsync(call, one)));
    }

    public static Reply List(AwsCall call) =>
        Page.Of(call, "Topics", Topic.List(call), PageSize, static topic => topic.Name, topic => new Reply { ["TopicArn"] = call.Arn("sns", topic.Name) });

    public static Reply GetAttributes(AwsCall call)
    {
        var topic = Topic.Of(call);
        var subscriptions = Subscription.OfTopic(call.Catalog, topic.Name);
        return new()
        {
            ["Attributes"] = Reply.Map(new Dictionary<string, string>(topic.Definition.Attributes.Where(static one => one.Value != ""))
            {
                ["TopicArn"] = call.Arn("sns", topic.Name),
                ["Owner"] = call.Names.AccountId,
                ["DisplayName"] = topic.Definition.Get("DisplayName"),
                ["Policy"] = DefaultPolicies.AccessOf(call, topic),
                ["EffectiveDeliveryPolicy"] = DefaultPolicies.EffectiveDeliveryOf(topic),
                ["SubscriptionsDeleted"] = "0",
                ["SubscriptionsConfirmed"] = $"{subscriptions.Count(static one => !one.IsPending)}",
                ["SubscriptionsPending"] = $"{subscriptions.Count(static one => one.IsPending)}",
            }),
        };
    }

    public static Task SetAttributesAsync(AwsCall call) =>
        ChangeAsync(call, Topic.Of(call), AttributeReader.NameAndValue(call.Input));

    public static Task ChangePermissionAsync(AwsCall call)
    {
        var topic = Topic.Of(call);
        var policy = Permissions.Apply(call, DefaultPolicies.AccessOf(call, topic), call.Arn("sns", topic.Name));
        return ChangeAsync(call, topic, new() { ["Policy"] = policy });
    }

    /// <summary>No topic has a data protection policy, but CloudFormation reads that of every topic.</summary>
    public static Reply GetDataProtection(AwsCall call)
    {
        _ = Tagged(call);
        return new();
    }

    public static Task PutDataProtectionAsync(AwsCall call) => ChangeAsync(
        call, Tagged(call), new() { ["DataProtectionPolicy"] = call.Input["DataProtectionPolicy"].Text ?? "" });

    public static Reply ListTags(AwsCall call) => new() { ["Tags"] = Tagged(call).Definition.Tags.Select(static tag => new Reply { ["Key"] = tag.Key, ["Value"] = tag.Value }) };

    public static async Task<Reply?> ChangeTagsAsync(AwsCall call)
    {
        var (entry, definition) = Tagged(call);
        await call.ChangeAsync((call.Request.Action == "TagResource" ? AddTags(call, definition) : Tags.Remove(definition, call.Input["TagKeys"])).Replace(entry));
        return new();
    }

    private static Topic Tagged(AwsCall call) =>
        Topic.Find(call, Arn.Resource(call.Input["ResourceArn"].Required, "sns") ?? "") ?? throw new AwsException("ResourceNotFound", "Resource does not exist", 404);

    private static Definition AddTags(AwsCall call, Definition topic) =>
        Tags.Add(topic, call.Input["Tags"].Items().Select(static tag => KeyValuePair.Create(tag.Only("Key", "Value")["Key"].Required, tag["Value"].Text ?? "")))
        ?? throw new AwsException("TagLimitExceeded", "Could not complete request: tag quota of per resource exceeded");

    private static Task<Dictionary<string, string>> ReadAsync(
        AwsCall call, Dictionary<string, string> given, bool isFifo) =>
        AttributeReader.ReadAsync(call, AwsAttributes.OfTopics, given, isFifo);

    private static async Task ChangeAsync(AwsCall call, Topic topic, Dictionary<string, string> given)
    {
        var changes = await ReadAsync(call, given, topic.IsFifo);
        var changed = new Topic(topic.Entry, topic.Definition.With(changes));
        var change = changed.Definition.Replace(topic.Entry);

        // The steps before the catalog change must not act or answer for a caller who may not make it.
        call.Authorize(topic.Entry.Key.Resource, AclOperation.Alter);
        var endpoints = Subscription.OfTopic(call.Catalog, topic.Name).FindAll(static one => one.QueueName is null);
        if (endpoints.Count > 0)
        {
            HttpQueue.CheckMessageSize(changed);
        }

        if (changes.ContainsKey("DeliveryPolicy"))
        {
            await HttpQueue.ApplyRetriesAsync(call, changed, endpoints, ChangeStep.AlterCatalog(change));
        }

        await call.ChangeAsync(change);
    }
}
