using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class ForeignTopicTests(SingleBroker cluster)
{
    [Fact]
    public async Task DeleteTopics_OfANativeQueue_IsRefused()
    {
        var name = NewName();
        await cluster.Native.Admin.Queues.CreateAsync(name, null, Cancelled);

        Assert.Equal(KafkaError.PolicyViolation, await DeleteAsync(name));
    }

    [Theory]
    [InlineData("acked", true)]
    [InlineData("delete", false)]
    public async Task DeleteTopics_WithAPubSubSubscription_IsRefusedOnlyForAPubSubTopic(string cleanup, bool isRefused)
    {
        var (admin, name) = (cluster.Native.Admin, await cluster.CreateTopicAsync());
        await admin.AlterTopicAsync(name, new Dictionary<string, string> { ["cleanup"] = cleanup }, Cancelled);
        await admin.CreateSubscriptionAsync(name, name, null, Cancelled);
        var key = new CatalogKey(PubSubDefinition.SubscriptionKind, AclResourceType.Subscription, name);
        await admin.Catalog.ChangeAsync([CatalogChange.Put(new(key, default) { OwnerSubscription = name })], Cancelled);

        Assert.Equal(isRefused ? KafkaError.PolicyViolation : KafkaError.None, await DeleteAsync(name));
    }

    private async Task<KafkaError> DeleteAsync(string name)
    {
        using var client = cluster.Connect(1);
        var request = new DeleteTopicsRequest([new(name, Guid.Empty)], [], 60_000);
        return (await client.AskAsync<DeleteTopicsResponse>(request)).Topics[0].Error;
    }
}
