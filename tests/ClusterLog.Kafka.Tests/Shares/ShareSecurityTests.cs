using ClusterLog.Kafka.Tests.Connections;
using ClusterLog.Protocol.Security;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Shares;

[Trait("Category", "Sweep")]
public sealed class ShareSecurityTests(SecureBroker cluster) : IClassFixture<SecureBroker>
{
    [Fact]
    public async Task TenantsUser_WithReadOnGroupAndTopic_ConsumesOverTlsWithinItsQuota()
    {
        const string User = "reader", Topic = "shop.orders", Group = "shop.billing";
        const int BytesPerSecond = 20_000;
        var admin = cluster.Native.Admin;
        await admin.Tenants.CreateAsync("shop", cancellationToken: Cancelled);
        await admin.CreateTopicAsync(Topic, 1, cancellationToken: Cancelled);
        await admin.Security.CreateUserAsync(User, SecureBroker.Password, cancellationToken: Cancelled);
        await admin.Security.SetQuotaAsync(User, new() { FetchBytesPerSecond = BytesPerSecond }, Cancelled);
        await admin.Security.AddAclsAsync(
            [
                new($"User:{User}", AclResourceType.Topic, Topic, AclOperation.Read),
                new($"User:{User}", AclResourceType.Group, Group, AclOperation.Read),
            ],
            Cancelled);
        using var consumer = new ShareConsumer(cluster.Config([.. cluster.Login(User), $"group.id={Group}"]), Topic);

        // The group starts at the end of the topic, as of when it joins.
        await UntilAsync(() =>
            consumer.Poll(TimeSpan.Zero) is [] && cluster.Hosts[0].Metadata.Snapshot.Subscriptions.ContainsKey(Group));
        await using var producer = cluster.Native.CreateProducer();
        for (var i = 0; i < 2; i++)
        {
            await producer.ProduceAsync(new(Topic, new byte[BytesPerSecond * 3 / 4]), Cancelled);
        }

        // A response holds at most one second of the quota.
        for (var offset = 0; offset < 2; offset++)
        {
            var record = Assert.Single(consumer.Poll(Patience));
            consumer.Acknowledge(record);
            Assert.Equal((offset, 1), (record.Offset, record.Deliveries));
            Assert.Equal(ErrorCode.NoError, Assert.Single(consumer.Commit(Patience)).Value);
        }
    }
}
