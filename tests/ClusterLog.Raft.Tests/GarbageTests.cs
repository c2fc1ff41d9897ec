using ClusterLog.Raft.Tests.Cluster;
using ClusterLog.Testing;

namespace ClusterLog.Raft.Tests;

/// <summary>A leader goes through this for every batch.</summary>
public sealed class GarbageTests
{
    /// <summary>The entry, which the log keeps, 64 bytes; and the list that the test's log makes for a read, 88.</summary>
    private const int CommitBytesMax = 160;

    [Theory]
    [InlineData(100)]
    [InlineData(64 << 10)]
    public void ProposeAndCommit_OfAnySize_AllocatesTheEntryOnly(int bytes)
    {
        var single = new SingleCore();
        single.Core.Spares = new();
        Commit(single, single.Lead());
        var payload = new byte[bytes];
        var allocated = Garbage.BytesOfMostCalls(() =>
        {
            single.Core.Propose(EntryKind.Data, 1, 0, payload, out _);
            Commit(single, single.Core.TakeOutput());
        });
        Assert.Equal(401UL, single.Core.Commit.Value);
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
        Send(core, output);
        for (var follower = 2; follower <= 3; follower++)
        {
            var response = AppendResponse.Of(
                core.Spares, SingleCore.Id(follower), SingleCore.Id(1), core.Term, last, false, LogIndex.Zero, Term.Zero);
            core.Step(response);
            response.GiveBack();
        }

        core.Durable(token);
        Send(core, core.TakeOutput());
    }

    private static void Send(RaftCore core, RaftOutput output)
    {
        output.Messages.ForEach(static message => message.GiveBack());
        core.Reuse(output);
    }
}
