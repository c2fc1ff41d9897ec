using System.Text.Json;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using static ClusterLog.Gateways.Tests.Access.AccessCluster;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>
/// The resources that the operations act on. Their names start with <see cref="Own"/>, and they refer in every
/// possible way to others whose names contain <see cref="Canary"/>. Operations create names with "-new".
/// </summary>
internal sealed class AccessScene(BrokerHost host, ClusterLogClient client, Uri pushUrl) : IAsyncDisposable
{
    public const string Own = "b-shop";
    public const string Missing = "b-nope";
    public const string Canary = "canary";
    public const string Creator = "canary-user";

    /// <summary>A subscription to a canary topic. The exchange of this stem is bound to a canary exchange.</summary>
    public const string Linked = "b-shop-link";

    public static readonly string[] NeighbourRights =
    [
        "All Topic b-shop+", "All Subscription b-shop+", "All Group b-shop+", "All TransactionalId b-shop+",
        "All Topic sns.b-shop", "All Topic sns.b-shop-link", "All Topic sns.b-shop-hooks", "All Subject b-shop+",
        "All Channel b-shop+",
    ];

    /// <summary>Has id 1. It is version 1 of the subject <see cref="Own"/>, and of a canary subject.</summary>
    public static readonly SchemaDefinition Schema = new(SchemaFormat.Avro, "\"int\"");

    /// <summary>The one ACL that the scene's user has before each operation.</summary>
    public static readonly AclEntry UserAcl = new("User:b-shop-user", AclResourceType.Topic, Own, AclOperation.Write);

    private List<CatalogEntry>? _entries;

    public Admin Admin => client.Admin;

    /// <summary>The SNS subscription of the queue "b-shop".</summary>
    public static string SubscriptionId => SnsSubscriptionDefinition.ToQueue(Own, Own).Id;

    /// <summary>The SNS subscription of a canary queue to the topic <see cref="Linked"/>.</summary>
    public static string LinkedSubscriptionId => SnsSubscriptionDefinition.ToQueue(Linked, "canary-queue").Id;

    /// <summary>The rights to delete what <see cref="AddSnsTopicAsync"/> creates.</summary>
    public static string RightsToDeleteSnsTopic => "Delete Topic sns.b-shop-new, Delete Topic sns.b-shop-new.dead, "
        + $"Delete Subscription {UnpushedWebhook.Destination}, Delete Topic {UnpushedWebhook.Destination}";

    private static SnsSubscriptionDefinition UnpushedWebhook => new("b-shop-new", "http", "http://example.invalid/");

    private MetadataSnapshot Snapshot => host.Metadata.Snapshot;

    private SnsSubscriptionDefinition Webhook => new("b-shop-hooks", "http", pushUrl.AbsoluteUri);

    public async Task CreateAsync()
    {
        foreach (var queue in new[] { "canary-topic", "canary-queue", "canary-dead", Webhook.Destination })
        {
            await Admin.Queues.CreateAsync(queue, cancellationToken: Token);
        }

        await Admin.Queues.CreateAsync(new QueueName("orders", "canary-host"), cancellationToken: Token);
        await Admin.Security.SetQuotaAsync(Creator, new() { ProduceBytesPerSecond = 1 << 30 }, Token);
        await Admin.Tenants.CreateAsync("other", new() { Administrators = [$"User:{OtherAdministrator}"] }, null,
            Token);
        await Admin.Tenants.CreateAsync(Canary, null, "canary-", Token);
        await Admin.Push.SetAsync("canary-topic", new(pushUrl), cancellationToken: Token);
        await Admin.SetGroupOffsetsAsync("canary-group", [At("canary-topic")], false, Token);
        await Admin.CreateSubscriptionAsync("b-shop-all", "canary-topic,canary-queue", null, Token);
        await Admin.Schemas.RegisterAsync("a-canary-subject", Schema, cancellationToken: Token);
        await Admin.Schemas.RegisterAsync(Own, Schema, cancellationToken: Token);
        await client.Channels.SubscribeAsync([Own, "canary-channel"], ["canary-*", "*canary"], Token);
        foreach (var id in new[] { Own, "canary-transaction" })
        {
            await using var transactional = client.CreateTransactionalProducer(id);
            await transactional.BeginTransactionAsync(Token);
        }
    }

    /// <summary>Undoes what an allowed operation has done, as far as a later one could notice.</summary>
    public async Task RestoreAsync()
    {
        await DeleteJoinedGroupsAsync();
        await RestoreMetadataAsync();
        await Admin.SetGroupOffsetsAsync(Own, [At(Own), At("canary-topic")], false, Token);
        await Admin.ResumeGroupAsync(Own, Token);
        if ((await Admin.Queues.CountAsync(Own, Token)).Ready < 4)
        {
            await using var producer = client.CreateProducer();
            var records = Enumerable.Repeat(new ProducerRecord(Own, "x"u8.ToArray()), 16);
            await Task.WhenAll(records.Select(async record => await producer.ProduceAsync(record, Token)));
        }

        // A tail answers with its first record.
        if ((await Admin.DescribeTopicAsync(Linked, Token)).Partitions.All(static one => one.LatestOffset?.Value == 0))
        {
            await using var producer = client.CreateProducer();
            await producer.ProduceAsync(new ProducerRecord(Linked, "x"u8.ToArray()), Token);
        }
    }

    /// <summary>As <see cref="RestoreAsync"/>, without records and offsets.</summary>
    public async Task RestoreMetadataAsync()
    {
        await RemoveLeftoversAsync();
        await RestoreQueuesAsync();
        await RestoreAclsAsync();
        var wanted = _entries ??= [.. Entries()];
        var extra = Snapshot.Catalog.Entries.Where(one => IsLeftover(one.Key) && !wanted.Exists(w => w.Key == one.Key));
        CatalogChange[] changes =
        [
            .. extra.Select(static entry => CatalogChange.Delete(entry.Key)),
            .. wanted.Where(one => Snapshot.Catalog.Find(one.Key)?.Value.Span.SequenceEqual(one.Value.Span) != true)
                .Select(static entry => CatalogChange.Put(entry)),
        ];
        if (changes.Length > 0)
        {
            await Admin.Catalog.ChangeAsync(changes, Token);
        }

        // The controller raises the size limits of queues that have become a gateway's.
        await GatewayCluster.UntilAsync(() => Task.FromResult(GatewayQueueLimits.Kinds.SelectMany(Snapshot.Catalog.List)
            .Select(entry => Snapshot.Subscriptions[entry.Key.Resource])
            .All(one => !QueueRules.OwnsTopic(Snapshot, one) || Snapshot.Topics[one.Topic].Config.MaxRecordBytes > 0)));
    }

    public async Task AddDeadLetterAsync()
    {
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord("b-shop-work", "x"u8.ToArray()), Token);
        await using var worker = client.OpenWorker("b-shop-work");
        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "rejected", Token);
        await GatewayCluster.UntilAsync(
            async () => (await Admin.DescribeSubscriptionAsync("b-shop-work", Token)).DeadLetters > 0);
    }

    /// <summary>Everything that a refused operation could have changed.</summary>
    public async Task<string> DescribeAsync()
    {
        var depth = await Admin.Queues.CountAsync(Own, Token);
        object?[] parts =
        [
            .. MetadataLines.Of(Snapshot),
            .. (await Admin.DescribeTopicAsync(Own, Token)).Partitions.Select(static one => one.LatestOffset),
            .. await Admin.ListGroupsAsync(Token),
            .. (await Admin.Transactions.ListAsync(Token)).Select(static one => (one.Id, one.Epoch)),
            depth.Ready + depth.InFlight + depth.Retrying,
        ];
        return string.Join('\n', parts);
    }

    /// <summary>The offsets of the topics that operations write to, and the depths of their queues.</summary>
    public async Task<string> DescribeRecordsAsync()
    {
        List<string> lines = [];
        foreach (var name in new[] { Own, Linked }.Where(Snapshot.Topics.ContainsKey))
        {
            var topic = await Admin.DescribeTopicAsync(name, Token);
            lines.AddRange(topic.Partitions.Select(log => $"{name}: {log.EarliestOffset} to {log.LatestOffset}"));
        }

        foreach (var name in new[] { Own, "b-shop-work", "b-shop-new" }.Where(Snapshot.Subscriptions.ContainsKey))
        {
            var depth = await Admin.Queues.CountAsync(name, Token);
            lines.Add($"{name}: {depth.Ready + depth.InFlight + depth.Retrying} unfinished");
        }

        return string.Join('\n', lines);
    }

    /// <summary>The SNS topic <c>b-shop-new</c>, with all that its deletion removes. Nothing is pushed.</summary>
    public async Task AddSnsTopicAsync()
    {
        var topic = new SnsTopicDefinition(UnpushedWebhook.Topic);
        await Admin.Routes.CreateAsync(topic, Token);
        await Admin.Routes.CreateAsync(SnsSubscriptionDefinition.ToQueue(topic.Name, Own), Token);
        await Admin.CreateTopicAsync(SnsTopicDefinition.DeadLettersOf(topic.Name), 1, cancellationToken: Token);
        await Admin.Queues.CreateAsync(UnpushedWebhook.Destination, cancellationToken: Token);
        var entry = UnpushedWebhook.ToEntry() with { OwnerSubscription = UnpushedWebhook.Destination };
        await Admin.Catalog.ChangeAsync([CatalogChange.Put(entry)], Token);
    }

    public ValueTask DisposeAsync() => client.DisposeAsync();

    private static GroupPosition At(string topic) => new(new(topic, 0), StartPosition.Earliest);

    private static bool IsLeftover(CatalogKey key) =>
        key.Resource.Contains(Own, StringComparison.Ordinal)
        && (RouteDefinition.IsKind(key.Kind) || key.Kind == StoredRedrive.Kind);

    private static CatalogEntry QueueEntry(string kind, string queue, object value) =>
        new(new(kind, AclResourceType.Subscription, queue), JsonSerializer.SerializeToUtf8Bytes(value))
        {
            OwnerSubscription = queue,
        };

    private IEnumerable<CatalogEntry> Entries()
    {
        Dictionary<string, string> none = [], redrive = new()
        {
            ["RedrivePolicy"] = """{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:000000000000:canary-dead"}""",
        };
        RouteDefinition[] routes =
        [
            new ExchangeDefinition("canary-exchange", "fanout"),
            new ExchangeDefinition("b-shop-x", "direct"),
            new ExchangeDefinition("b-shop-y", "direct"),
            new ExchangeDefinition("b-shop-link-x", "direct") { AlternateExchange = "canary-exchange" },
            new BindingDefinition("b-shop-x", Own),
            new BindingDefinition("b-shop-x", "b-shop-y") { ToExchange = true },
            new BindingDefinition("b-shop-x", "canary-queue"),
            new BindingDefinition("b-shop-link-x", Linked) { RoutingKey = "other" },
            new BindingDefinition("b-shop-link-x", "canary-exchange") { ToExchange = true },
            new BindingDefinition("canary-exchange", "b-shop-link-x") { ToExchange = true },
            new SnsTopicDefinition("canary-sns"),
            new SnsTopicDefinition(Own),
            new SnsTopicDefinition(Linked),
            new SnsTopicDefinition(Webhook.Topic),
            SnsSubscriptionDefinition.ToQueue("canary-sns", Own),
            SnsSubscriptionDefinition.ToQueue(Own, Own),
            SnsSubscriptionDefinition.ToQueue(Own, "canary-queue"),
            SnsSubscriptionDefinition.ToQueue(Linked, Own) with { Attributes = redrive },
            SnsSubscriptionDefinition.ToQueue(Linked, "canary-queue") with { Attributes = redrive },
        ];
        var job = new StoredRedrive { State = RedriveState.Failed, Failure = $"{Creator} may not use 'canary-dead'" };
        return
        [
            .. routes.Select(static route => route.ToEntry()),
            Webhook.ToEntry() with { OwnerSubscription = Webhook.Destination },
            job.ToEntry(StoredRedrive.KeyOf("b-shop-work", 1)),
            (job with { IsOfGroup = true }).ToEntry(StoredRedrive.KeyOf("b-shop-team._redriven", 1)),
            (job with { IsMove = true, Destination = "canary-queue" }).ToEntry(StoredRedrive.KeyOf(Own, 1)),
            QueueEntry("sqs.queue", Own, new { Name = Own, Attributes = redrive, Tags = none }),
            QueueEntry("sqs.queue", "b-shop-work", new { Name = "b-shop-work", Attributes = none, Tags = none }),
            QueueEntry("sqs.queue", "canary-queue", new { Name = "canary-queue", Attributes = none, Tags = none }),
            QueueEntry("amqp.queue", Linked, new
            {
                durable = true,
                exclusive = false,
                autoDelete = false,
                deadLetterExchange = "canary-exchange",
            }),
        ];
    }

    /// <summary>A group with a member gets a new plan, and so a new epoch, some time after its topics change.</summary>
    private async Task DeleteJoinedGroupsAsync()
    {
        var joined = (await Admin.ListGroupsAsync(Token)).Where(static one => one.MemberCount > 0);
        foreach (var group in joined.Where(static one => one.Name.StartsWith(Own, StringComparison.Ordinal)))
        {
            var leave = new LeaveGroupRequest(group.Name, "m", 0);
            await client.Access.CallAnyOnceAsync<LeaveGroupRequest, LeaveGroupResponse>(leave, Token);
            await Admin.DeleteGroupAsync(group.Name, Token);
        }
    }

    private async Task RemoveLeftoversAsync()
    {
        foreach (var name in Snapshot.Subscriptions.Keys.Where(IsNew))
        {
            await Admin.DeleteSubscriptionAsync(name, Token);
        }

        // A queue owns its topic only if they were created together.
        var isBroken = !Snapshot.Subscriptions.ContainsKey(Own)
            || Snapshot.Subscriptions[Own].Settings is not { DeadLetterTopic: "canary-dead", IsPaused: false };
        foreach (var name in Snapshot.Topics.Keys.Where(one => IsNew(one) || HasGrown(one) || (one == Own && isBroken)))
        {
            await Admin.DeleteTopicAsync(name, Token);
        }

        foreach (var name in Snapshot.Security.Users.Keys.Where(IsNew))
        {
            await Admin.Security.DeleteUserAsync(name, Token);
        }

        if (Snapshot.Security.Tenants.Find("new") is not null)
        {
            await Admin.Tenants.DeleteAsync("new", Token);
        }

        if (Snapshot.Security.Tenants.Find(Own) is null)
        {
            await Admin.Tenants.CreateAsync(Own, null, "b-", Token);
        }

        if (!Snapshot.Security.Users.ContainsKey("b-shop-user"))
        {
            await Admin.Security.CreateUserAsync("b-shop-user", null, ["b-shop-role"], Token);
        }

        // A grown topic changes by itself: it is split, and a group's wait for its new partition times out.
        bool HasGrown(string name) => name is Own or Linked && Snapshot.Topics[name].Partitions.Length > 1;

        static bool IsNew(string name) => name.Contains("-new", StringComparison.Ordinal);
    }

    private async Task RestoreAclsAsync()
    {
        var acls = Snapshot.Security.Acls.Entries.Where(static acl => acl.Principal == UserAcl.Principal).ToList();
        if (!acls.Remove(UserAcl))
        {
            await Admin.Security.AddAclsAsync([UserAcl], Token);
        }

        if (acls.Count > 0)
        {
            await Admin.Security.RemoveAclsAsync(acls, Token);
        }
    }

    private async Task RestoreQueuesAsync()
    {
        Dictionary<string, string> settings = new() { [SubscriptionSetting.DeadLetterTopic] = "canary-dead" };
        if (!Snapshot.Subscriptions.ContainsKey(Own))
        {
            Dictionary<string, string> config = new() { [TopicSetting.Cleanup] = "delete" };
            await Admin.Queues.CreateAsync(Own, new() { Settings = settings, TopicConfig = config }, Token);
        }

        foreach (var name in new[] { Linked, $"{Linked}-work" }.Except(Snapshot.Subscriptions.Keys))
        {
            await Admin.CreateSubscriptionAsync(name, "canary-topic", new() { Settings = settings }, Token);
        }

        // A client would spend a second on making sure that it is missing.
        if (!Snapshot.Topics.ContainsKey(Linked))
        {
            await Admin.CreateTopicAsync(Linked, 1, cancellationToken: Token);
        }

        if (!Snapshot.Topics.ContainsKey("b-shop-work"))
        {
            await Admin.CreateTopicAsync("b-shop-work", 1, cancellationToken: Token);
            await Admin.CreateSubscriptionAsync("canary-subscription", "b-shop-work", null, Token);
            await Admin.CreateSubscriptionAsync("b-shop-work", "b-shop-work", null, Token);

            // This creates the subscription that tracks its dead letters.
            await Admin.RedriveAsync("b-shop-work", null, Token);
        }

        if (!Snapshot.Topics.ContainsKey("b-shop-team.dead"))
        {
            await Admin.CreateTopicAsync("b-shop-team.dead", 1, cancellationToken: Token);
            await Admin.SetGroupOffsetsAsync("b-shop-team", [At("b-shop-team.dead")], false, Token);
            await Admin.RedriveAsync(DeadLetters.OfGroup("b-shop-team"), null, Token);
        }
    }
}
