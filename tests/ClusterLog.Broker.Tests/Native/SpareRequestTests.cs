using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Native;

/// <summary>Requests, replies and works are used again: each answer must still be that to its own request.</summary>
public sealed class SpareRequestTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private const int Rounds = 20;
    private const int RequestsPerRound = 16;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Produce_BesideConnectionsThatCloseUnanswered_IsToldWhereItsOwnBatchIs()
    {
        await broker.Cluster.LeaderOfAsync("t", 0, Cancelled);
        await using var client = await broker.Cluster.OpenRawAsync(1, Cancelled);
        var told = new Dictionary<uint, long>();
        for (var round = 0; round < Rounds; round++)
        {
            var ids = Enumerable.Range(round * RequestsPerRound, RequestsPerRound).Select(static id => (uint)id).ToArray();
            await using (var leaving = await broker.Cluster.OpenRawAsync(1, Cancelled))
            {
                await leaving.SendAsync(ids.SelectMany(static id => Frame(id, "gone")).ToArray());
                await client.SendAsync(ids.SelectMany(static id => Frame(id, $"{id}")).ToArray());
            }

            foreach (var _ in ids)
            {
                var reply = (await client.ReceiveAsync())!;
                told.Add(reply.Id, reply.Body<ProduceResponse>().BaseOffset);
            }
        }

        var values = await client.ReadAllAsync("t", 0);
        Assert.All(told, answer => Assert.Equal($"{answer.Key}", values[(int)answer.Value]));
    }

    [Fact]
    public async Task Produce_AfterADuplicateAndARefusal_HasNothingOfTheirAnswers()
    {
        await broker.Cluster.LeaderOfAsync("t", 1, Cancelled);
        await using var client = await broker.Cluster.OpenRawAsync(1, Cancelled);
        for (var sequence = 0; sequence < Rounds; sequence++)
        {
            var batch = RawFrames.Batch(7, 0, sequence, "v");
            Assert.Equal(new ProduceResponse(sequence, Duplicate: false), await client.ProduceAsync("t", 1, batch));
            Assert.Equal(new ProduceResponse(sequence, Duplicate: true), await client.ProduceAsync("t", 1, batch));
            var early = await client.TryAskAsync(RawFrames.Produce("t", 1, RawFrames.Batch(7, 0, sequence + 2, "v")));
            Assert.Equal(ErrorCode.OutOfOrderSequence, early.Error);
        }
    }

    private static byte[] Frame(uint id, string value) => RawFrames.Of(id, RawFrames.Produce("t", 0, RawFrames.Batch(value)));
}
