using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Tests.Support;

namespace ClusterLog.Storage.Tests;

/// <summary>Many groups have something for their segments at the same time.</summary>
public sealed class SegmentWriterTests
{
    private const int FlushedBytes = 5 << 10;

    [Fact]
    public void RunOnce_SeveralGroupsWait_WritesAllThenSyncsAllAndOnlyThenTells()
    {
        var machine = new Machine(1);
        var logs = CommitToEach(machine, groups: 3, FlushedBytes);
        var calls = new List<string>();
        OnSegments(machine, call =>
        {
            calls.Add(call);
            Assert.All(logs, static log => Assert.Equal(LogIndex.Zero, log.ColdView().LastIndex));
        });
        machine.RunAll();

        Assert.Equal(["create", "write", "create", "write", "create", "write", "sync", "sync", "sync"], calls);
        Assert.All(logs, static log => Assert.Equal(log.LastIndex, log.ColdView().LastIndex));
    }

    [Fact]
    public void RunOnce_EntriesOfEachGroupTakeTwoSegments_SyncsTwice()
    {
        var machine = new Machine(5, static options => options.SegmentFlushBytes = 20 << 10);
        var logs = CommitToEach(machine, groups: 3, bytes: 17 << 10);
        CommitToEach(machine, logs, FlushedBytes);
        var calls = new List<string>();
        OnSegments(machine, calls.Add);
        machine.RunAll();

        string[] round = ["create", "write", "create", "write", "create", "write", "sync", "sync", "sync"];
        Assert.Equal([.. round, .. round], calls);
        Assert.All(logs, static log => Assert.Equal(log.LastIndex, log.ColdView().LastIndex));
    }

    [Fact]
    public void RunOnce_EachGroupHasEntriesAndACheckpoint_DoesAllEntriesAndThenAllCheckpoints()
    {
        var machine = new Machine(4);
        var logs = Enumerable.Range(1, 3).Select(group => machine.Engine.OpenLog(new GroupId((ulong)group))).ToList();
        foreach (var log in logs)
        {
            CommitToEach(machine, [log], FlushedBytes);
            log.SaveCheckpoint(new RaftSnapshot(log.LastIndex, new Term(1), log.NextOffset, null, default));
        }

        Assert.True(machine.Engine.SegmentWriter.RunOnce());
        Assert.All(logs, static log => Assert.Equal((log.LastIndex, true), (log.ColdView().LastIndex, log.LatestCheckpoint is null)));
        Assert.True(machine.Engine.SegmentWriter.RunOnce());
        Assert.All(logs, static log => Assert.Equal(log.LastIndex, log.LatestCheckpoint?.Index));
    }

    [Theory]
    [InlineData("write")]
    [InlineData("sync")]
    public void RunOnce_DiskIsFullForTheSecondOfThree_WritesEachEntryOnceWhenThereIsRoom(string failing)
    {
        var machine = new Machine(2);
        var logs = CommitToEach(machine, groups: 3, FlushedBytes);
        machine.RunAll();
        CommitToEach(machine, logs, FlushedBytes);
        var count = 0;
        OnSegments(machine, call =>
        {
            if (call == failing && ++count == 2)
            {
                throw new DiskFullException("full");
            }
        });
        machine.RunAll();
        Assert.All(logs, static log => Assert.Equal(new LogIndex(1), log.ColdView().LastIndex));

        machine.Time.Advance(TimeSpan.FromSeconds(1));
        machine.RunAll();
        machine.Restart(powerLost: true);
        Assert.All(logs, log => Entries.AssertSame(
            [Entries.Make(1, 1, 0, bytes: FlushedBytes), Entries.Make(2, 1, 1, bytes: FlushedBytes)],
            machine.Engine.OpenLog(log.Group).ColdView().ReadFromIndex(new LogIndex(1), new LogIndex(2), int.MaxValue)));
    }

    [Fact]
    public void EvictOld_ManyLogsOfWhichNoneHasEnoughForAWrite_KeepsThemWithinTheBudget()
    {
        var machine = new Machine(3, static options =>
            (options.WalFileBytes, options.SegmentFlushBytes, options.TailBytesMax) = (4 << 20, 1 << 20, 34 << 20));
        var logs = CommitToEach(machine, groups: 72, 512 << 10);
        logs.ForEach(static log => log.EvictOld());
        machine.RunAll();
        logs.ForEach(static log => log.EvictOld());

        Assert.InRange(machine.Engine.Counters.TailBytes, 1, machine.Options.TailBytesMax);
        Assert.Equal(LogIndex.Zero, logs[^1].ColdView().LastIndex);
    }

    [Fact]
    public void EvictOld_OfAnEntryThatWasCommittedLate_CountsItsAgeFromWhenItCame()
    {
        var machine = new Machine(4, static options => (options.WalFileBytes, options.SegmentFlushBytes) = (4 << 20, 1 << 20));
        var (late, entry) = (machine.Engine.OpenLog(new GroupId(100)), Entries.Make(1, 1, 0, bytes: 100));
        late.Append([entry]);
        machine.Engine.Submit(Submissions.Of(machine.Completion, late.Group.Value, entry));
        CommitToEach(machine, groups: 65, 512 << 10);
        late.CommitTo(entry.Index);

        late.EvictOld();
        machine.RunAll();

        Assert.Equal(entry.Index, late.ColdView().LastIndex);
    }

    private static void OnSegments(Machine machine, Action<string> before) => machine.Disk.Before = (call, path) =>
    {
        if (path.EndsWith(".log", StringComparison.Ordinal))
        {
            before(call);
        }
    };

    private static List<PartitionLog> CommitToEach(Machine machine, int groups, int bytes) =>
        CommitToEach(machine, [.. Enumerable.Range(1, groups).Select(group => machine.Engine.OpenLog(new GroupId((ulong)group)))], bytes);

    private static List<PartitionLog> CommitToEach(Machine machine, List<PartitionLog> logs, int bytes)
    {
        foreach (var log in logs)
        {
            var entry = Entries.Make(log.LastIndex.Next.Value, 1, log.NextOffset, bytes: bytes);
            log.Append([entry]);
            machine.Engine.Submit(Submissions.Of(machine.Completion, log.Group.Value, entry));
            log.CommitTo(entry.Index);
        }

        return logs;
    }
}
