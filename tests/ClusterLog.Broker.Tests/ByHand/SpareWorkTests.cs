using System.Reflection;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>When the work of one batch becomes that of another: one that did so too early would acknowledge the wrong batch.</summary>
public sealed class SpareWorkTests : IDisposable
{
    private readonly PartitionInfo _info = HandCluster.Info(1, 2, 3);
    private readonly HandCluster _cluster = new() { Raft = new() { QuietGroups = false, CheckQuorum = false } };
    private readonly Spares<ProduceWork> _spares = new(16);
    private readonly int _leader;

    public SpareWorkTests()
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
        }

        _leader = _cluster.AwaitLeader(_info.Group).Id;
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Work_ThatTimedOutAndCommitsLater_IsNobodysUntilThenAndAnswersNoMore()
    {
        _cluster.Cut(_leader);
        var (late, lateReply) = Produce(RawFrames.Batch(7, 0, 0, "late"), timeoutMs: 50);
        _cluster.Tick();
        Assert.Equal(ErrorCode.RequestTimedOut, lateReply.Code);

        var (next, nextReply) = Produce(RawFrames.Batch(7, 0, 1, "next"));
        Assert.NotSame(late, next);
        _cluster.Heal(_leader);
        _cluster.TickUntil(() => nextReply.Code is not null);
        Assert.Equal((ErrorCode.RequestTimedOut, 1), (lateReply.Code, lateReply.Answers));
        Assert.Equal((ErrorCode.None, 1, 1), (nextReply.Code, nextReply.Offset, nextReply.Answers));
        Assert.Equal([next, late, null], [_spares.Take(), _spares.Take(), _spares.Take()]);
    }

    [Fact]
    public void Work_ThatADuplicateWaitsFor_AnswersItBeforeItIsAnothers()
    {
        _cluster.Cut(_leader);
        var (first, firstReply) = Produce(RawFrames.Batch(7, 0, 0, "once"));
        var (_, retryReply) = Produce(RawFrames.Batch(7, 0, 0, "once"));
        _cluster.Heal(_leader);
        _cluster.TickUntil(() => firstReply.Code is not null);

        var (other, otherReply) = Produce(RawFrames.Batch(8, 0, 0, "other"));
        Assert.Same(first, other);
        Assert.Equal(
            [(0, false, 1), (0, true, 1), (1, false, 1)],
            new[] { firstReply, retryReply, otherReply }.Select(static reply => (reply.Offset, reply.IsDuplicate, reply.Answers)));
    }

    [Fact]
    public void Work_OfALeaderThatWasReplaced_IsNotUsedAgain()
    {
        _cluster.Cut(_leader);
        var (_, reply) = Produce(RawFrames.Batch(7, 0, 0, "lost"));
        _cluster.AwaitLeader(_info.Group);
        _cluster.Heal(_leader);
        _cluster.TickUntil(() => reply.Code is not null);
        _cluster.Tick(10);
        Assert.Equal((ErrorCode.NotLeader, 1), (reply.Code, reply.Answers));
        Assert.Null(_spares.Take());
    }

    [Fact]
    public void Work_AppliedBeforeTheLeadersDiskHasIt_IsNobodysUntilThatHas()
    {
        var (queue, work) = (new ProposalQueue(), ProduceWork.Of(_spares, _info, default, default, Acks.Leader, new HandReply()));
        var entry = new LogEntry(new LogIndex(1), new Term(1), EntryKind.Data, 0, 1, 0, default);
        work.Place(entry);
        queue.Add(work);
        queue.OnApplied(entry);
        Assert.Null(_spares.Take());
        queue.OnDurable(entry.Index);
        Assert.Same(work, _spares.Take());
    }

    [Fact]
    public void Of_ASpare_IsAsANewOneInEveryField()
    {
        Produce(RawFrames.BatchOfIds("a"));
        var (used, usedReply) = Produce(RawFrames.BatchOfIds("a", "b"));
        Assert.NotEmpty(usedReply.Offsets);

        var reply = new HandReply();
        var spare = ProduceWork.Of(_spares, _info, default, default, Acks.None, reply);
        var fresh = ProduceWork.Of(_spares, _info, default, default, Acks.None, reply);
        Assert.Same(used, spare);
        fresh.Place(new LogEntry(spare.Index, spare.Term, EntryKind.Data, 0, 1, 0, default));
        foreach (var type in new[] { typeof(ProduceWork), typeof(Proposal), typeof(Waiting) })
        {
            Assert.All(
                type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.DeclaredOnly),
                field => Assert.Equal(field.GetValue(fresh), field.GetValue(spare)));
        }
    }

    private (ProduceWork Work, HandReply Reply) Produce(byte[] batch, long timeoutMs = 60_000)
    {
        Assert.True(RecordBatchHeader.TryRead(batch, out var header));
        var reply = new HandReply();
        var work = ProduceWork.Of(_spares, _info, batch, header, Acks.All, reply);
        work.DeadlineMilliseconds = _cluster.Time.GetMilliseconds() + timeoutMs;
        (work.MessageIds, work.TellsBacklog) = (BatchMessageIds.TryRead(batch, header), true);
        _cluster[_leader].Post(_info.Group, work);
        _cluster.Settle();
        return (work, reply);
    }
}
