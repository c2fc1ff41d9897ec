using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Tests.Replication.Peers;

public sealed class OutboundFramesTests
{
    private readonly PayloadMemory _memory = new(64 << 20, 64 << 20);
    private readonly OutboundFrames _frames = new();

    [Fact]
    public void Clear_Twice_GivesEachShareBackOnce()
    {
        for (var use = 0; use < 2; use++)
        {
            PayloadSlice[] tail = [Add(), Add()];
            _frames.Clear();
            _frames.Clear();

            Assert.DoesNotContain(tail, static slice => slice.IsGone);
            Array.ForEach(tail, static slice => slice.GiveBack());
            Assert.All(tail, static slice => Assert.True(slice.IsGone));
        }
    }

    [Fact]
    public void Clear_AMessageThatIsAnothersByThen_DoesNotGiveItBackAgain()
    {
        var spares = new SpareMessages();
        var append = AppendRequest.Of(spares, new(1), new(2), new(1), default, default, default, out _);
        _frames.Add(OutboundFrame.Of(new GroupId(1), append, PeerFrameWriter.SizeBound(append)));
        Assert.Null(spares.Requests.Take());
        _frames.Clear();

        Assert.Same(append, AppendRequest.Of(spares, new(1), new(3), new(1), default, default, default, out _));
        _frames.Clear();
        Assert.Null(spares.Requests.Take());
    }

    /// <summary>Adds an append of one entry; gives the share that its log would have.</summary>
    private PayloadSlice Add()
    {
        var entry = new LogEntry(new LogIndex(1), new Term(1), EntryKind.Data, 0, 1, 0, _memory.Rent(100));
        var share = PayloadSlice.Share(entry)!;
        var append = new AppendRequest(new(1), new(2), entry.Term, LogIndex.Zero, Term.Zero, LogIndex.Zero, [entry]);
        var outbound = new PeerOutbound(1 << 20, 0);
        Assert.True(outbound.TryAdd(OutboundFrame.Of(new(1), append, PeerFrameWriter.SizeBound(append)), false));
        List<OutboundFrame> taken = [];
        outbound.Take(taken);
        _frames.Add(taken[0]);
        return share;
    }
}
