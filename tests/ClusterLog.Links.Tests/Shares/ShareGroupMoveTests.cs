using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Tests.Shares;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Shares;

[Trait("Category", "Sweep")]
public sealed class ShareGroupMoveTests(TwoSites sites)
{
    [Theory]
    [InlineData(LinkProtocol.Kafka)]
    [InlineData(LinkProtocol.ClusterLog)]
    public async Task Promote_GroupWithABacklog_ContinuesWithItsSettings(LinkProtocol protocol)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        var topic = await link.AddTopicAsync("jobs");
        await ConfigureAsync(link.Prefix, GroupSetting.OffsetReset, "earliest");
        await ConfigureAsync(link.Prefix, GroupSetting.DeliveryLimit, "9");
        await WorkAsync(sites.Source, link.Prefix, topic, 3);
        await link.StartAsync(topic);
        await UntilAsync(() => sites.Target.Snapshot.Subscriptions.ContainsKey(link.Prefix));

        // A consumer that waits here must not freeze the progress.
        using var early = new ShareConsumer(sites.Target.Config($"group.id={link.Prefix}"), topic);
        await UntilAsync(async () =>
        {
            Assert.Empty(early.Poll(TimeSpan.FromMilliseconds(50)));
            var all = await sites.Target.Native.Admin.Connections.ListAsync(new() { Topic = topic }, Cancelled);
            return all.Connections.Any(one => one.Uses.Any(use => use.Subscription == link.Prefix));
        });
        await sites.Source.ProduceAsync(topic, 2);
        await WorkAsync(sites.Source, link.Prefix, topic, 2);
        await sites.Source.ProduceAsync(topic, 2);
        await link.PromoteAsync();

        Assert.Equal([5, 6], await WorkAsync(early, 2));
        Assert.Equal(
            sites.Source.Snapshot.Subscriptions[link.Prefix].Settings,
            sites.Target.Snapshot.Subscriptions[link.Prefix].Settings);
        Assert.DoesNotContain(await link.Admin.CheckAsync(link.Name, Cancelled), one => one.Name == link.Prefix);
    }

    [Theory]
    [InlineData(LinkProtocol.Kafka)]
    [InlineData(LinkProtocol.ClusterLog)]
    public async Task Promote_GroupThatHasNotConsumed_GetsTheLatestSettings(LinkProtocol protocol)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        var topic = await link.AddTopicAsync("jobs");
        var reset = $"{link.Prefix}-reset";
        await ConfigureAsync(reset, GroupSetting.DeliveryLimit, "9");
        await link.StartAsync(topic);
        await UntilAsync(() => !GroupSettings.Of(sites.Target.Snapshot, reset).IsEmpty);
        await ConfigureAsync(reset, GroupSetting.DeliveryLimit, null);
        await ConfigureAsync(link.Prefix, GroupSetting.OffsetReset, "earliest");

        await link.PromoteAsync();

        Assert.True(GroupSettings.Of(sites.Target.Snapshot, reset).IsEmpty);
        Assert.Equal([0, 1, 2], await WorkAsync(sites.Target, link.Prefix, topic, 3));
    }

    [Fact]
    public async Task Failover_WhileTheOutputLags_RepeatsTheWork_AndTheCheckSaysSo()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.Kafka);
        var input = await link.AddTopicAsync("in");
        var output = await link.AddTopicAsync("out");
        await ConfigureAsync(link.Prefix, GroupSetting.OffsetReset, "earliest");
        await WorkAsync(sites.Source, link.Prefix, input, 3);
        await link.StartAsync(input, output);
        await UntilAsync(() => sites.Target.Snapshot.Subscriptions.GetValueOrDefault(link.Prefix)?.Starts is [3]);

        // An open transaction holds back the output, but not the input or the group's progress.
        using var blocker = sites.Source.Producer($"transactional.id={link.Prefix}", "transaction.timeout.ms=600000");
        blocker.InitTransactions(Patience);
        blocker.BeginTransaction();
        await blocker.ProduceAsync(output, new() { Value = "open" }, Cancelled);
        await sites.Source.ProduceAsync(input, 2);
        await WorkAsync(sites.Source, link.Prefix, input, 2);
        await link.CatchUpAsync(input);

        // This group starts at the end. Its arrival shows that a later round has run.
        var late = $"{link.Prefix}-late";
        using (var consumer = new ShareConsumer(sites.Source.Config($"group.id={late}"), input))
        {
            await UntilAsync(() => consumer.Poll(TimeSpan.FromMilliseconds(50)).Length == 0
                && sites.Target.Snapshot.Subscriptions.ContainsKey(late));
        }

        await link.FailoverAsync();

        var finding = Assert.Single(await link.Admin.CheckAsync(link.Name, Cancelled), one => one.Name == link.Prefix);
        Assert.Contains("offset 5 at the source, and at 3 here", finding.Message, StringComparison.Ordinal);
        Assert.Equal([3, 4], await WorkAsync(sites.Target, link.Prefix, input, 2));
        Assert.Equal([0, 1, 2, 3, 4], await WorkAsync(sites.Target, late, input, 5));
        blocker.AbortTransaction(Patience);
    }

    [Fact]
    public async Task Promote_GroupThatSubscribedHereFirst_StillGetsTheBacklog()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.Kafka);
        var topic = await link.AddTopicAsync("jobs");
        await ConfigureAsync(link.Prefix, GroupSetting.OffsetReset, "earliest");
        await ConfigureAsync(link.Prefix, GroupSetting.DeliveryLimit, "9");
        await WorkAsync(sites.Source, link.Prefix, topic, 3);
        await sites.Source.ProduceAsync(topic, 2);
        link.Definition = link.Definition with { ExcludedGroups = [link.Prefix] };
        await link.StartAsync(topic);
        using var early = new ShareConsumer(sites.Target.Config($"group.id={link.Prefix}"), topic);
        await UntilAsync(() => early.Poll(TimeSpan.FromMilliseconds(50)).Length == 0
            && sites.Target.Snapshot.Subscriptions.ContainsKey(link.Prefix));

        await link.Admin.UpdateAsync(link.Name, static one => one with { ExcludedGroups = [] }, null, Cancelled);
        await link.PromoteAsync();

        Assert.Equal([3, 4], await WorkAsync(early, 2));
    }

    private static async Task<List<long>> WorkAsync(Site site, string group, string topic, int count)
    {
        using var consumer = new ShareConsumer(site.Config($"group.id={group}"), topic);
        return await WorkAsync(consumer, count);
    }

    private static async Task<List<long>> WorkAsync(ShareConsumer consumer, int count)
    {
        List<long> offsets = [];
        await UntilAsync(() =>
        {
            foreach (var record in consumer.Poll(TimeSpan.FromMilliseconds(50)))
            {
                consumer.Acknowledge(record);
                offsets.Add(record.Offset);
            }

            return offsets.Count >= count;
        });
        consumer.Commit(Patience);
        return offsets;
    }

    private async Task ConfigureAsync(string group, GroupSetting setting, string? value)
    {
        using var client = sites.Source.Connect();
        ConfigChange change = new(setting.Name, value is null ? ConfigOperation.Delete : ConfigOperation.Set, value);
        var request = new IncrementalAlterConfigsRequest([new(ConfigResourceType.Group, group, [change])], false);
        Assert.Equal(KafkaError.None, (await client.AskAsync<AlterConfigsResponse>(request)).Resources[0].Error);
    }
}
