using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Producing;

public sealed class RefusalTests
{
    [Fact]
    public async Task Produce_RefusedAfterALostAnswer_ReportsAnUnknownOutcome()
    {
        await using var cluster = new FakeCluster();
        var partition = cluster.AddTopic("t")[0];
        cluster.ProduceFaults.Enqueue(ProduceFault.DropAfter);
        cluster.ProduceFaults.Enqueue(ProduceFault.Reject(ErrorCode.KeyRequired));
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => producer.ProduceAsync(Text.Record("v"), TestContext.Current.CancellationToken));

        Assert.Equal((ErrorCode.KeyRequired, true, 1), (error.Code, error.IsOutcomeUnknown, partition.NextOffset));
    }
}
