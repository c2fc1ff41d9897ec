using System.IO.Pipelines;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;
using ClusterLog.Replication.Foundation.Sockets;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Kafka.Tests.Wire;

public sealed class MutatedFrameTests
{
    /// <summary>An unknown API: the broker closes the connection once it has answered what came before.</summary>
    private static readonly byte[] Last = RawClient.Frame([0x7f, 0x7f]);

    [Fact]
    public Task Frames_CauseErrorsOnly() => FuzzAsync(10_000);

    [Fact(Explicit = true)]
    public Task AMillionFrames_CauseErrorsOnly() => FuzzAsync(1_000_000);

    private static async Task FuzzAsync(int frames)
    {
        await using var cluster = new SmallBroker { Size = 1 };
        await cluster.InitializeAsync();
        var (topic, answered) = (await cluster.CreateTopicAsync(), 0);

        await Parallel.ForAsync(0, frames, new ParallelOptions { MaxDegreeOfParallelism = 128 }, async (seed, _) =>
        {
            var random = new Random(seed);
            var api = cluster.Protocol.Apis.Values[random.Next(cluster.Protocol.Apis.Count)];
            var frame = RawClient.Encode(Samples.Of(api.Request, random), (short)random.Next(api.Versions.Min, api.Versions.Max + 1));
            Interlocked.Add(ref answered, await IsAnsweredAsync(cluster, Samples.Mutate(frame, random)) ? 1 : 0);
            Assert.True(!cluster.Faults.Any(), $"Near seed {seed}: {cluster.Faults.FirstOrDefault()}");
        });

        Assert.InRange(answered, frames / 20, frames - (frames / 20));
        await UntilAsync(() => cluster.Hosts[0].ClientBytesBuffered < 4096);
        using var client = cluster.Connect();
        Assert.Equal(KafkaError.None, (await client.AskAsync<ProduceResponse>(RawClient.Produce(topic, RawClient.Batch()))).Topics[0].Partitions[0].Error);
    }

    private static async Task<bool> IsAnsweredAsync(KafkaCluster cluster, byte[] frame)
    {
        // The client leaves instead of waiting for long polls and rebalances.
        using var leaving = new CancellationTokenSource(200);
        var (input, output) = (new Pipe(), new Pipe(new(pauseWriterThreshold: 0)));
        await input.Writer.WriteAsync((byte[])[.. RawClient.Frame(frame), .. Last], Cancelled);
        await using var connection = new DefaultConnectionContext { Transport = new DuplexPipe(input.Reader, output.Writer), ConnectionClosed = leaving.Token };
        await cluster.Hosts[0].ClientConnections.OnConnectedAsync(connection, cluster.Protocol).WaitAsync(Patience, Cancelled);
        return output.Reader.TryRead(out var read) && !read.Buffer.IsEmpty;
    }

    private sealed class SmallBroker : KafkaCluster
    {
        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client) =>
            (broker.Topics.TopicsMax, broker.Topics.PartitionsPerTopicMax) = (50, 4);
    }
}
