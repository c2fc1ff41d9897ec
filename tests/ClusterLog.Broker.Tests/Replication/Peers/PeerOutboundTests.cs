using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Tests.Replication.Peers;

public sealed class PeerOutboundTests
{
    [Fact]
    public void TryAdd_ManyThreads_FillsTheBoundExactlyInEachThreadsOrder()
    {
        var outbound = new PeerOutbound(bytesMax: 200_000, controlBytesMax: 0);
        Parallel.For(0, 4, thread =>
        {
            var number = 0;
            while (outbound.TryAdd(new(new((ulong)thread), number, SizeBytes: 1), isControl: false))
            {
                number++;
            }
        });

        List<OutboundFrame> frames = [];
        outbound.Take(frames);
        var next = new int[4];
        Assert.Equal(200_000, frames.Count);
        for (var i = 0; i < frames.Count; i++)
        {
            Assert.Equal(next[frames[i].Group.Value]++, (int)frames[i].Content);
        }
    }

    [Fact]
    public async Task Close_WhileAThreadAdds_ReleasesEveryPayload()
    {
        var memory = new PayloadMemory(64 << 20, 64 << 20);
        for (var round = 0; round < 100; round++)
        {
            var outbound = new PeerOutbound(bytesMax: 10_000, controlBytesMax: 0);
            var entry = new LogEntry(new(1), new(1), EntryKind.Data, 0, 1, 0, memory.Rent(100));
            var share = PayloadSlice.Share(entry)!;
            var append = new AppendRequest(new(1), new(2), entry.Term, default, default, default, [entry]);
            var closing = Task.Run(outbound.Close, TestContext.Current.CancellationToken);
            while (outbound.TryAdd(new(default, append, SizeBytes: 1), isControl: false))
            {
            }

            await closing;
            share.GiveBack();
            Assert.True(share.IsGone);
        }
    }
}
