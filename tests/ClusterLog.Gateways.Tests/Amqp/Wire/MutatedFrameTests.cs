using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Tests.Clusters;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

public sealed class MutatedFrameTests
{
    [Fact]
    public Task Frames_CauseErrorsOnly() => FuzzAsync(5_000);

    [Fact(Explicit = true)]
    public async Task AMillionFrames_CauseErrorsOnly() => Assert.InRange(await FuzzAsync(1_000_000), 0, 256 << 20);

    /// <summary>Each input has its own connection, so no error hides the next one. Returns the live heap's size.</summary>
    private static async Task<long> FuzzAsync(int inputs)
    {
        await using var cluster = await GatewayCluster.StartAsync(1, static options => options.Topics.TopicsMax = 50);
        await cluster.Client.Admin.Queues.CreateAsync("q");
        await cluster.Client.Admin.Queues.CreateAsync("afterwards");
        var (gateway, refused) = (cluster.Services[0].GetRequiredService<AmqpGateway>(), 0);

        await Parallel.ForAsync(0, inputs, new ParallelOptions { MaxDegreeOfParallelism = 64 }, async (seed, _) =>
        {
            var (random, frames) = (new Random(seed), Samples.Open());
            var from = random.Next(10) == 0 ? 0 : frames.Length;
            var code = await new PipeClient(gateway, Samples.Mutate(frames.Request(random).Written, from, random)).ReadToEndAsync();
            Assert.True(code is not (ReplyCode.InternalError or ReplyCode.ConnectionForced), $"Seed {seed}: {code}");
            Interlocked.Add(ref refused, code == 0 ? 0 : 1);
        });

        Assert.InRange(refused, inputs / 20, inputs - (inputs / 20));
        Assert.Equal(0, gateway.Budget.Used);
        await new PipeClient(gateway, Samples.Open().Publish(new("", "afterwards")).Written.Span).ReadToEndAsync();
        Assert.Equal(1, (await cluster.Client.Admin.Queues.CountAsync("afterwards")).Ready);
        return GC.GetTotalMemory(forceFullCollection: true);
    }
}
