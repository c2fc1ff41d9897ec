using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using static ClusterLog.Broker.Tests.Services.Queues.TestQueue;

namespace ClusterLog.Broker.Tests.Services.Queues;

public sealed class QueueLifetimeTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    [Fact]
    public async Task Attach_ToAnAutoDeleteQueue_CountsConsumersAndDeletesAfterTheLast()
    {
        await using var queue = await CreateAsync(broker.Cluster, "auto.delete=true");
        var queues = queue.Admin.Queues;
        var (first, second) = (await queues.AttachAsync(queue.Name, false, Cancelled), await queues.AttachAsync(queue.Name, false, Cancelled));
        await FailsAsync(ErrorCode.QueueInUse, queues.AttachAsync(queue.Name, isExclusive: true, Cancelled));

        await first.DisposeAsync();
        Assert.Equal(1, (await queue.CountAsync()).Consumers);
        await second.DisposeAsync();
        Assert.True(await queue.IsGoneAsync());
    }

    [Fact]
    public async Task IdleTimeout_WithAndWithoutAConsumer_DeletesOnlyTheUnusedQueue()
    {
        await using var used = await CreateAsync(broker.Cluster);
        await using var consumer = await used.Admin.Queues.AttachAsync(used.Name, false, Cancelled);
        await used.Admin.AlterSubscriptionAsync(used.Name, Parse("idle.timeout=1ms"), Cancelled);
        await using var idle = await CreateAsync(broker.Cluster);
        await idle.Admin.AlterSubscriptionAsync(idle.Name, Parse("idle.timeout=1ms"), Cancelled);

        await UntilAsync(idle.IsGoneAsync);

        Assert.False(await used.IsGoneAsync());
    }

    [Fact]
    public async Task Delete_OfATopicThatOthersUse_KeepsTheTopic()
    {
        await using var queue = await CreateAsync(broker.Cluster);
        await queue.Admin.CreateSubscriptionAsync("other", queue.Name, null, Cancelled);
        await queue.Admin.Queues.DeleteAsync(queue.Name, Cancelled);
        await queue.Admin.DeleteSubscriptionAsync("other", Cancelled);

        await (await queue.Admin.Queues.CreateTemporaryAsync(queue.Name, null, Cancelled)).DisposeAsync();

        Assert.False(await queue.IsGoneAsync());
        await FailsAsync(ErrorCode.UnknownSubscription, queue.Admin.Queues.TouchAsync(queue.Name, Cancelled));
    }

    [Fact]
    public async Task Create_ThatFailsLate_LeavesNoTopic()
    {
        await using var queue = new TestQueue(broker.Cluster.CreateClient(), "failed");

        await FailsAsync(ErrorCode.UnknownTopic, queue.Admin.Queues.CreateAsync("failed", new() { Entries = [Entry("k") with { OwnerTopic = "none" }] }, Cancelled));

        Assert.True(await queue.IsGoneAsync());
    }

    [Fact]
    public async Task Catalog_Updates_AreAtomicBoundedAndListedInPages()
    {
        await using var queue = await CreateAsync(broker.Cluster);
        var catalog = queue.Admin.Catalog;
        var entries = Enumerable.Range(10, 12).Select(i => Entry("big", $"{i}", 32 << 10) with { OwnerTopic = queue.Name, Writer = "forged" }).ToList();
        var version = await catalog.ChangeAsync(entries.Append(Entry("secret/k")).Select(static entry => CatalogChange.Put(entry, CatalogChange.Absent)), Cancelled);

        await FailsAsync(ErrorCode.CatalogConflict, catalog.ChangeAsync([CatalogChange.Delete(entries[0].Key), CatalogChange.Check(entries[1].Key, version + 1)], Cancelled));
        await FailsAsync(ErrorCode.InvalidArgument, catalog.ChangeAsync([CatalogChange.Put(Entry("big", "", (32 << 10) + 1))], Cancelled));
        await FailsAsync(ErrorCode.InvalidArgument, catalog.ChangeAsync([CatalogChange.Put(Entry(Attachment.Kind))], Cancelled));

        var listed = await catalog.ListAsync("big", Cancelled);
        Assert.Equal(entries.Select(entry => (entry.Key, version)), listed.Select(static entry => (entry.Key, entry.Version)));
        Assert.NotEqual("forged", listed[0].Writer);
        Assert.True(Assert.Single(await catalog.ListAsync("secret/k", Cancelled)).Value.IsEmpty);
        await queue.Admin.DeleteTopicAsync(queue.Name, Cancelled);
        Assert.Empty(await catalog.ListAsync("big", Cancelled));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task TemporaryQueue_WhoseOwnerAndControllerDie_IsDeletedWhileALiveOwnersStays()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await using var kept = new TestQueue(cluster.CreateClient(), "kept");
        var options = new QueueOptions { OwnerTimeout = TimeSpan.FromSeconds(3) };
        await using var owner = await kept.Admin.Queues.CreateTemporaryAsync("kept", options, Cancelled);
        await using (var dying = cluster.CreateClient())
        {
            var id = (await dying.Admin.Queues.CreateTemporaryAsync("lost", options, Cancelled)).Id;
            Assert.All([1, 2, 3], each => Assert.Equal(id, cluster[each].Metadata.Snapshot.Catalog.OwnerOf("lost")));
        }

        var controller = 0;
        await UntilAsync(() => Task.FromResult((controller = cluster[1].Metadata.Leader.Value) != 0));
        await cluster.StopBrokerAsync(controller, abruptly: true);

        await UntilAsync(async () => (await kept.Admin.ListTopicsAsync(Cancelled)).All(static topic => topic.Name != "lost"));
        await kept.Admin.Queues.DeleteAsync("kept", Cancelled);
        await UntilAsync(() => Task.FromResult(owner.Lost.IsCancellationRequested));
    }

    private static CatalogEntry Entry(string kind, string name = "", int bytes = 1) => new(new(kind, AclResourceType.Topic, "t", name), new byte[bytes]);

    private static async Task FailsAsync(ErrorCode code, Task call) => Assert.Equal(code, (await Assert.ThrowsAsync<ClusterLogException>(() => call)).Code);
}
