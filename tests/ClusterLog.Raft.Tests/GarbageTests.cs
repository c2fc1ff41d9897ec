using ClusterLog.Raft.Tests.Cluster;
using ClusterLog.Testing;

namespace ClusterLog.Raft.Tests;

/// <summary>A leader goes through this for every batch.</summary>
public sealed class GarbageTests
{
    /// <summary>
    /// The entry; to each follower an append with it, in a list that they share, and one that tells the commit; and the
    /// two responses and what the log allocates for a read, which are the test's.
    /// </summary>
    private const int CommitBytesMax = 700;

    [Theory]
    [InlineData(100)]
    [InlineData(64 << 10)]
    public void ProposeAndCommit_OfAnySize_AllocatesTheEntryAndItsMessagesOnly(int bytes)
    {
        var single = new SingleCore();
        Commit(single, single.Lead());
        var payload = new byte[bytes];
        var allocated = Garbage.BytesPerCall(() =>
        {
            single.Core.Propose(EntryKind.Data, 1, 0, payload, out _);
            Commit(single, single.Core.TakeOutput());
        });
        Assert.Equal(2001UL, single.Core.Commit.Value);
        Assert.InRange(allocated, 1, CommitBytesMax);
    }

    [Fact]
    public void Reuse_AfterTheNextOutputHasBegun_LosesNothingAndRepeatsNothing()
    {
        var single = new SingleCore();
        var taken = single.Lead();
        single.Core.Propose(EntryKind.Data, 1, 0, new byte[1], out var entry);
        single.Core.Reuse(taken);
        single.Core.TrimExcess();
        var next = single.Core.TakeOutput();
        Assert.Same(entry, Assert.Single(next.Entries));

        single.Core.Reuse(next);
        Assert.False(single.Core.HasOutput);
        Assert.Same(next, single.Core.TakeOutput());
        Assert.True(next is { Token: null, HardState: null, Entries: [], Messages: [], MessagesAfterDurable: [] });
    }

    private static void Commit(SingleCore single, RaftOutput output)
    {
        var (core, last) = (single.Core, single.Log.LastIndex);
        var token = output.Token!.Value;
        core.Reuse(output);
        core.Step(new AppendResponse(SingleCore.Id(2), SingleCore.Id(1), core.Term, last, false, LogIndex.Zero, Term.Zero));
        core.Step(new AppendResponse(SingleCore.Id(3), SingleCore.Id(1), core.Term, last, false, LogIndex.Zero, Term.Zero));
        core.Durable(token);
        core.Reuse(core.TakeOutput());
    }
}
