using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

public sealed class FrameOrderTests(SharedCluster shared) : AmqpTest(shared)
{
    [Fact]
    public async Task QueueDelete_OfAQueueThatTheConnectionConsumes_IsAnsweredBeforeTheCancel()
    {
        var capabilities = Field.Of(new FieldTable { ["consumer_cancel_notify"] = Field.Of(true) });
        var open = Samples.Open(client: new() { ["capabilities"] = capabilities });
        var client = new PipeClient(Cluster.Services[0].GetRequiredService<AmqpGateway>(), open.Written.Span);
        foreach (var queue in Enumerable.Range(0, 4).Select(i => $"{Host}-{i}"))
        {
            client.Send(new FrameWriter()
                .Begin(1, Method.QueueDeclare).Short(0).Text(queue).Octet(2).Table([]).End()
                .Consume(queue)
                .Begin(1, Method.QueueDelete).Short(0).Text(queue).Octet(0).End());

            // Each read skips what precedes its method, so a cancel that came first would never be found.
            var tag = new FieldReader(await client.ReadUntilAsync(Method.BasicConsumeOk)).Text();
            await client.ReadUntilAsync(Method.QueueDeleteOk);
            Assert.Equal(tag, new FieldReader(await client.ReadUntilAsync(Method.BasicCancel)).Text());
        }

        await client.ReadToEndAsync();
    }
}
