using System.Text;
using ClusterLog.Gateways.Tests.Clusters;

namespace ClusterLog.Gateways.Tests.Contract;

/// <summary>A named consumer beside the consumers of every protocol.</summary>
public sealed class NamedConsumerContractTests(SecureCluster secure)
{
    public static TheoryData<string> Protocols => [.. ContractUser.Protocols.Keys];

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Receive_OnOneQueue_GivesEachMessageToOneOfThem(string protocol)
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var (driver, queue) = (user.Open(protocol), $"{user.Name}-work");
        await driver.CreateAsync(queue);
        await secure.Cluster.SyncAsync();
        await driver.SendAsync(queue, "named");
        var consumer = secure.Cluster.Client.GetNamedConsumer(queue, "pod");

        var pending = Assert.Single(await consumer.ReceiveAsync(null, user.Token));
        await driver.SendAsync(queue, "leased");
        var leased = Assert.Single(await driver.ReceiveAsync(queue, 2));

        Assert.Equal("named", Encoding.UTF8.GetString(pending.Record!.Value.Value!.Value.Span));
        Assert.Equal("leased", leased.Body);
        Assert.True(await driver.TryAckAsync(leased));
        Assert.Equal(1, await consumer.AckAsync([pending], user.Token));
    }
}
