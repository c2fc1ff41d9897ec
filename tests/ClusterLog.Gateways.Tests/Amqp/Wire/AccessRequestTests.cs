using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

public sealed class AccessRequestTests(SharedCluster shared) : AmqpTest(shared)
{
    [Fact]
    public async Task AccessRequest_OfAnOldClient_LeavesItsChannelUsable()
    {
        var frames = Samples.Open().Begin(1, Method.AccessRequest).Text("/data").Octet(0).End().Consume(Host);
        var client = new PipeClient(Cluster.Services[0].GetRequiredService<AmqpGateway>(), frames.Written.Span);

        Assert.Equal(ReplyCode.NotFound, await client.ReadToEndAsync(hangsUp: false));
    }
}
