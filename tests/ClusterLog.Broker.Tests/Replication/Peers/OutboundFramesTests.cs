using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Tests.Replication.Peers;

public sealed class OutboundFramesTests
{
    private readonly PayloadMemory _memory = new(64 << 20, 64 << 20);
    private readonly OutboundFrames _frames = new();

    [Fact]
    public void LetGoBefore_APosition_KeepsThePayloadsBehindIt()
    {
        PayloadSlice[] tail = [Add(), Add()];
        Array.ForEach(tail, static slice => slice.GiveBack());
        Assert.DoesNotContain(tail, static slice => slice.IsGone);

        _frames.LetGoBefore(1);
        Assert.Equal((true, false), (tail[0].IsGone, tail[1].IsGone));
        _frames.Clear();
        Assert.True(tail[1].IsGone);
    }

    [Fact]
    public void Clear_AfterSomeWereLetGo_GivesEachShareBackOnce()
    {
        for (var use = 0; use < 2; use++)
        {
            PayloadSlice[] tail = [Add(), Add()];
            _frames.LetGoBefore(1);
            _frames.LetGoBefore(1);
            _frames.Clear();
            _frames.Clear();

            Assert.DoesNotContain(tail, static slice => slice.IsGone);
            Array.ForEach(tail, static slice => slice.GiveBack());
            Assert.All(tail, static slice => Assert.True(slice.IsGone));
        }
    }

    [Fact]
    public void LetGoBefore_AMessageThatIsAnothersByThen_DoesNotGiveItBackAgain()
    {
        var spares = new SpareMessages();
        var append = AppendRequest.Of(spares, new(1), new(2), new(1), default, default, default, out _);
        _frames.Add(OutboundFrame.Of(new GroupId(1), append, PeerFrameWriter.SizeBound(append)));
        Assert.Null(spares.Requests.Take());
        _frames.LetGoBefore(1);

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
        outbound.Take(_frames);
        return share;
    }
}
