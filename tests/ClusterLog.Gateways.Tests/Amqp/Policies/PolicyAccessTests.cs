using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using static ClusterLog.Gateways.Tests.Amqp.Policies.PolicySamples;

namespace ClusterLog.Gateways.Tests.Amqp.Policies;

public sealed class PolicyAccessTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Policy_NeedsItsWholeVirtualHost_AndSkipsQueuesThatItsAuthorIsLaterDenied()
    {
        await using var cluster = await GatewayCluster.StartAsync(1, isSecure: true);
        var admin = cluster.Client.Admin;
        await admin.Security.CreateUserAsync("ann", "password");
        await admin.Security.AddAclsAsync(
            from type in new[] { AclResourceType.Topic, AclResourceType.Subscription }
            select new AclEntry("User:ann", type, "shop._.", AclOperation.All) { IsPrefix = true });
        await using var ann = cluster.Connect(new() { User = "ann", Password = "password" });
        Policy[] refused =
        [
            PolicyOf("max-length=1"),
            PolicyOf("max-length=1", host: "bank"),
            PolicyOf("max-length=1", host: "shop", isOperator: true),
        ];
        await Assert.AllAsync(refused, RefusesAsync);

        await PutAsync(PolicyOf("max-length=1", host: "shop"));
        var deny = new AclEntry("User:ann", AclResourceType.Topic, "shop._.a", AclOperation.Read) { IsDeny = true };
        await admin.Security.AddAclsAsync([deny]);
        await RefusesAsync(PolicyOf("max-length=2", host: "shop"));
        foreach (var name in new[] { "shop._.a", "bank._.b", "shop", "shop._.z" })
        {
            var entry = new CatalogEntry(QueueDefinition.KeyOf(name), Definitions.Encode(QueueDefinition.Native));
            await admin.Queues.CreateAsync(name, new() { Entries = [entry] });
        }

        await GatewayCluster.UntilAsync(() => Task.FromResult(LimitOf("shop._.z") == 1));
        Assert.Equal((null, null, null), (LimitOf("shop._.a"), LimitOf("bank._.b"), LimitOf("shop")));

        Task PutAsync(Policy policy) => ann.Admin.Catalog.ChangeAsync([CatalogChange.Put(policy.ToEntry())]);

        async Task RefusesAsync(Policy policy) => Assert.Equal(
            ErrorCode.AccessDenied, (await Assert.ThrowsAsync<ClusterLogException>(() => PutAsync(policy))).Code);

        long? LimitOf(string queue) => Definitions.Decode<QueueDefinition>(
            cluster.Brokers[0].Metadata.Snapshot.Catalog.Find(QueueDefinition.KeyOf(queue)))!.MaxLength;
    }
}
