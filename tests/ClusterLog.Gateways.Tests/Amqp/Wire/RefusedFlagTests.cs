using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

public sealed class RefusedFlagTests(SharedCluster shared)
{
    [Fact]
    public async Task FlagsThatRabbitMqRefuses_CloseTheConnectionWith540()
    {
        var gateway = (await shared.Started).Services[0].GetRequiredService<AmqpGateway>();
        FrameWriter[] requests =
        [
            Samples.Open().Begin(1, Method.BasicPublish).Short(0).Text("").Text("immediate").Octet(2).End(),
            Samples.Open().Begin(1, Method.BasicQos).Long(1).Short(0).Octet(0).End(),
            Samples.Open().Begin(1, Method.BasicRecover).Octet(0).End(),
            Samples.Open().Begin(1, Method.ChannelFlow).Octet(0).End(),
        ];
        foreach (var frames in requests)
        {
            var client = new PipeClient(gateway, frames.Written.Span);
            Assert.Equal(ReplyCode.NotImplemented, await client.ReadToEndAsync(hangsUp: false));
        }
    }
}
