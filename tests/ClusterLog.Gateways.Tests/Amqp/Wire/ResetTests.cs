using System.IO.Pipelines;
using System.Net;
using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

public sealed class ResetTests(SharedCluster shared) : AmqpTest(shared)
{
    [Fact]
    public async Task ServeAsync_ResetWhileReadingAhead_HandlesTheFramesThatHadArrived()
    {
        // A confirmed message through an exchange makes the connection read ahead of its next input.
        var routed = Samples.Open()
            .Begin(1, Method.ConfirmSelect).Octet(0).End()
            .Publish(new Message("amq.direct", Host));
        var declared = new FrameWriter()
            .Begin(1, Method.QueueDeclare).Short(0).Text(Host).Octet(2).Table([]).End();
        await using var socket = new ResetSocket(routed.Written, declared.Written);
        var gateway = Cluster.Services[0].GetRequiredService<AmqpGateway>();
        var token = TestContext.Current.CancellationToken;

        await gateway.ServeAsync(socket, IPAddress.Loopback, null, token, token).WaitAsync(Rabbit.Patience, token);

        var channel = await OpenAsync(broker: 1, host: "/");
        Assert.Equal(Host, (await channel.QueueDeclarePassiveAsync(Host, token)).QueueName);
        await channel.QueueDeleteAsync(Host, ifUnused: false, ifEmpty: false, cancellationToken: token);
    }

    /// <summary>Each read returns the next chunk without waiting. The read after the last one fails.</summary>
    private sealed class ResetSocket : MemoryStream, IDuplexPipe
    {
        private readonly Queue<ReadOnlyMemory<byte>> _chunks;

        public ResetSocket(params ReadOnlyMemory<byte>[] chunks)
        {
            _chunks = new(chunks);
            Input = PipeReader.Create(this);
        }

        public PipeReader Input { get; }

        public PipeWriter Output { get; } = PipeWriter.Create(Null);

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (!_chunks.TryDequeue(out var chunk))
            {
                throw new IOException("Connection reset by peer");
            }

            chunk.CopyTo(buffer);
            return new(chunk.Length);
        }
    }
}
