using System.Text.Json.Nodes;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Queues.QueueScene;

namespace ClusterLog.Links.Tests.Queues;

public sealed class QueueDefinitionTests(TwoSites sites)
{
    private readonly QueueScene _scene = new(sites.Source, sites.Target);

    private string Name => _scene.Name;

    private Admin Source => _scene.Source.Admin;

    private Admin Target => _scene.Target.Admin;

    [Fact]
    public async Task Subscriptions_FollowTheSource_UnlessTheyWereChangedHere()
    {
        var (late, gone, again, changed, pattern) = ($"{Name}-l", $"{Name}-g", $"{Name}-a", $"{Name}-c", $"{Name}-p");
        await _scene.CreateQueueAsync("");
        await _scene.ProduceAsync(_scene.Record("a"), _scene.Record("b"));
        await Source.CreateSubscriptionAsync(late, Name, new() { From = StartPosition.Latest }, Token);
        await Source.CreateSubscriptionAsync(pattern, $"{Name}.#", null, Token);
        await Task.WhenAll(
            new[] { gone, again, changed }.Select(one => Source.CreateSubscriptionAsync(one, Name, null, Token)));
        await _scene.LinkAsync();
        await UntilAsync(() => _scene.Copy.Subscriptions.GetValueOrDefault(late)?.Starts is [2]);
        await UntilAsync(() => _scene.Copy.Topics[Name].Subscriptions.Length == 6);
        Assert.Equal(6, _scene.Copy.Topics[Name].Subscriptions.DistinctBy(static one => one.Id).Count());
        var first = _scene.Copy.Subscriptions[again].Id;
        Assert.True(QueueRules.OwnsTopic(_scene.Copy, _scene.Copy.Subscriptions[Name]));

        await Target.AlterSubscriptionAsync(changed, Settings("lease=7s"), Token);
        await Source.DeleteSubscriptionAsync(again, Token);
        await Source.CreateSubscriptionAsync(again, Name, null, Token);
        await Source.DeleteSubscriptionAsync(gone, Token);
        await Source.AlterSubscriptionAsync(changed, Settings("lease=8s"), Token);
        await Source.AlterSubscriptionAsync(pattern, Settings("paused=true", "filter=a = 'b'"), Token);

        await UntilAsync(() => _scene.Copy.Subscriptions[pattern].Settings.IsPaused);
        await _scene.UntilFindingAsync(changed, "changed on this cluster");
        var copy = _scene.Copy.Subscriptions;
        Assert.Equal(_scene.Original.Subscriptions[pattern].Settings, copy[pattern].Settings);
        Assert.Equal((7_000, false), (copy[changed].Settings.LeaseMs, copy.ContainsKey(gone)));
        Assert.NotEqual(first, copy[again].Id);

        await Source.DeleteTopicAsync(Name, Token);
        await Source.AlterSubscriptionAsync(pattern, Settings("paused=false"), Token);
        await UntilAsync(() => _scene.Copy.Links[Name].Mirrors[Name].StopReason == MirrorStopReason.SourceDeleted);
        await _scene.FailOverAsync();
        Assert.True(QueueRules.OwnsTopic(_scene.Copy, _scene.Copy.Subscriptions[Name]));
    }

    [Fact]
    public async Task Routes_ToMirroredQueues_FollowTheSourceUntilTheirPromotion()
    {
        var (outer, inner, own, other) = ($"{Name}-outer", $"{Name}-inner", $"{Name}-own", $"{Name}-other");
        await Task.WhenAll(_scene.CreateQueueAsync(""), _scene.CreateQueueAsync("-other"));
        RouteDefinition[] copied =
        [
            new ExchangeDefinition(outer, "topic"),
            new ExchangeDefinition(inner, "fanout"),
            new BindingDefinition(outer, inner) { ToExchange = true, RoutingKey = "#" },
            new BindingDefinition(inner, Name),
            new BindingDefinition(outer, other),
            new SnsTopicDefinition(Name),
            SnsSubscriptionDefinition.ToQueue(Name, Name),
        ];
        var unrelated = new ExchangeDefinition($"{Name}-unrelated", "direct");
        RouteDefinition[] clashing = [new ExchangeDefinition(own, "direct"), new BindingDefinition(own, Name)];
        foreach (var route in copied.Concat(clashing).Append(unrelated))
        {
            await Source.Routes.CreateAsync(route, Token);
        }

        await Target.Routes.CreateAsync(new ExchangeDefinition(own, "fanout"), Token);
        Assert.Contains(await Target.Links.CheckAsync(_scene.Definition, null, Token), one => one.Name == own);
        await _scene.LinkAsync();
        await UntilAsync(() => copied.All(Has));
        await _scene.UntilFindingAsync(own, "differs from the source's");
        Assert.False(Has(unrelated));
        Assert.Equal("fanout", ExchangeDefinition.Find(_scene.Copy.Catalog, own)!.Type);
        Assert.Superset(
            new HashSet<string> { inner, outer, $"sns.{Name}" },
            RouteGrants.Of(_scene.Copy).SourcesOf(Name).ToHashSet());

        // Declaring a copied route again succeeds.
        await Target.Routes.CreateAsync(copied[4], Token);
        await _scene.PromoteAsync(Name);
        await Source.Routes.DeleteAsync(copied[3], Token);
        await Source.Routes.DeleteAsync(copied[4], Token);

        await UntilAsync(() => !Has(copied[4]));
        Assert.All(copied.Where(route => route != copied[4]), route => Assert.True(Has(route), $"{route}"));
        await _scene.FailOverAsync();
    }

    [Fact]
    public async Task TopicEntries_FollowTheSourceUntilTheirPromotion_FromFeatureLevel30()
    {
        var (first, second) = (Consumer(Name), Consumer($"{Name}-other"));
        await Task.WhenAll(_scene.CreateQueueAsync(""), _scene.CreateQueueAsync("-other"));
        await Source.Catalog.ChangeAsync([CatalogChange.Put(first), CatalogChange.Put(second)], Token);
        await _scene.LinkAsync();
        await UntilAsync(() => IsCopied(first) && IsCopied(second));

        var older = _scene.Copy with { FeatureLevel = FeatureLevel.Streams - 1 };
        var command = new CopyDefinitionsCommand(Name, older.Links[Name].Id, 0) { Entries = [first] };
        Assert.Equal(ErrorCode.FeatureLevelTooLow, CopiedDefinitionRules.Apply(older, command).Result.Error);

        await _scene.PromoteAsync(Name);
        await Source.Catalog.ChangeAsync([CatalogChange.Delete(first.Key), CatalogChange.Delete(second.Key)], Token);
        await UntilAsync(() => !IsCopied(second));
        Assert.True(IsCopied(first));
        await _scene.FailOverAsync();

        bool IsCopied(CatalogEntry entry) => _scene.Copy.Catalog.Find(entry.Key) is not null;

        static CatalogEntry Consumer(string topic) =>
            new(new(KinesisDefinition.ConsumerKind, AclResourceType.Topic, topic, "a"), default) { OwnerTopic = topic };
    }

    [Fact]
    public void Filter_OfAQueue_IncludesItsDeadLetterBuffer()
    {
        var filter = new LinkFilter(["orders", "a*"], ["ab"]);
        string[] names = ["orders._dlx-0a1b2c3d", "ab._dlx-0a1b2c3d", "other._dlx-0a1b2c3d"];
        Assert.Equal([true, false, false], names.Select(filter.Matches));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task DelayedMessages_AreCopiedWithTheirQueues_UnlessTheExchangeAlsoFeedsOthers(bool wasUsed)
    {
        var (own, inner, shared, other) = ($"own-{Name}", $"inner-{Name}", $"shared-{Name}", $"other-{Name}");
        await Task.WhenAll(_scene.CreateQueueAsync(""), Source.Queues.CreateAsync(other, null, Token));
        var arguments = new Dictionary<string, JsonNode?> { ["x-delayed-type"] = "fanout" };
        RouteDefinition[] routes =
        [
            new ExchangeDefinition(own, ExchangeTypes.Delayed) { Arguments = arguments },
            new ExchangeDefinition(shared, ExchangeTypes.Delayed) { Arguments = arguments },
            new ExchangeDefinition(inner, "fanout"),
            new BindingDefinition(own, inner) { ToExchange = true },
            new BindingDefinition(inner, Name),
            new BindingDefinition(shared, Name),
            new BindingDefinition(shared, other),
        ];
        foreach (var route in routes)
        {
            await Source.Routes.CreateAsync(route, Token);
        }

        var waiting = RouteTopics.DelayedOf(own);
        await Source.Queues.CreateAsync(waiting, null, Token);
        await _scene.ProduceAsync(new ProducerRecord(waiting, "a"u8.ToArray()) { DeliverAfter = TimeSpan.FromDays(1) });

        await (wasUsed ? UseSharedAsync() : Task.CompletedTask);
        await _scene.LinkAsync();
        await _scene.UntilFindingAsync(RouteTopics.DelayedOf(shared), "delayed messages are not copied");
        await (wasUsed ? Task.CompletedTask : UseSharedAsync());
        await _scene.PromoteAsync();

        await UntilAsync(async () => (await Target.Queues.CountAsync(waiting, Token)).Delayed == 1);
        Assert.False(_scene.Copy.Topics.ContainsKey(RouteTopics.DelayedOf(shared)));

        Task UseSharedAsync() => Source.Queues.CreateAsync(RouteTopics.DelayedOf(shared), null, Token);
    }

    private bool Has(RouteDefinition route) => _scene.Copy.Catalog.Find(route.Key) is not null;
}
