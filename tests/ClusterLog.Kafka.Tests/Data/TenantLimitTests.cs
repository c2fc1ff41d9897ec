using ClusterLog.Replication.Foundation.Features;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Data;

public sealed class TenantLimitTests(SingleBroker cluster)
{
    [Fact]
    public async Task Produce_AtTheLimit_FailsOnlyThatTenant_AndTheIdempotentProducerGoesOn()
    {
        var (tenant, topic) = await CreateTenantAsync();
        var neighbour = await cluster.CreateTopicAsync();
        using var producer = cluster.Producer("batch.num.messages=1");
        await SendAsync(topic, "before");
        await SetLimitAsync(tenant, 1);

        var refused = Enumerable.Range(0, 5).Select(_ => SendAsync(topic, "refused")).ToArray();
        await SendAsync(neighbour, "beside");
        foreach (var sent in refused)
        {
            var error = await Assert.ThrowsAnyAsync<KafkaException>(() => sent);
            Assert.Equal((ErrorCode.PolicyViolation, false), (error.Error.Code, error.Error.IsFatal));
        }

        await SetLimitAsync(tenant, 0);
        await SendAsync(topic, "after");
        Assert.Equal(["before", "after"], cluster.Read(topic, 2).Select(static read => read.Message.Value));

        Task SendAsync(string to, string value) => producer.ProduceAsync(to, new() { Value = value }, Cancelled);
    }

    [Fact]
    public async Task Produce_WithoutAcks_LosesNothingOfANeighbourOnTheConnection()
    {
        const int Count = 50;
        var (tenant, topic) = await CreateTenantAsync();
        var neighbour = await cluster.CreateTopicAsync();
        await SetLimitAsync(tenant, 1);
        using var producer = cluster.Producer("enable.idempotence=false", "acks=0", "linger.ms=0");

        for (var i = 0; i < Count; i++)
        {
            await producer.ProduceAsync(topic, new() { Value = "refused" }, Cancelled);
            await producer.ProduceAsync(neighbour, new() { Value = "beside" }, Cancelled);
        }

        await UntilAsync(async () => (await cluster.ReadNativeAsync(neighbour)).Length == Count);
        Assert.Empty(await cluster.ReadNativeAsync(topic));
    }

    private async Task<(string Tenant, string Topic)> CreateTenantAsync()
    {
        var tenant = NewName();
        await cluster.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.Tenants, Cancelled);
        await cluster.Native.Admin.Tenants.CreateAsync(tenant, cancellationToken: Cancelled);
        await cluster.Native.Admin.CreateTopicAsync($"{tenant}.t", 1, cancellationToken: Cancelled);
        await UntilAsync(async () =>
            (await cluster.Native.Admin.Tenants.DescribeAsync(tenant, Cancelled)).Usage.StoredBytes > 0);
        return (tenant, $"{tenant}.t");
    }

    private Task SetLimitAsync(string tenant, long bytes) =>
        cluster.Native.Admin.Tenants.UpdateAsync(tenant, new() { StoredBytes = bytes }, Cancelled);
}
