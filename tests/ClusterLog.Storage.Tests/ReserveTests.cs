using ClusterLog.Raft;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Tests.Support;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Storage.Tests;

/// <summary>The WAL keeps writing on a full disk, and reports how much of its reserve is left.</summary>
public sealed class ReserveTests
{
    private const int FileBytes = 256 << 10;
    private static readonly GroupId Group = new(1);

    private readonly List<LogEntry> _written = [];

    [Theory]
    [InlineData(2_000_000, (int)DiskSpace.Ok)]
    [InlineData(900_000, (int)DiskSpace.Full)]
    [InlineData(400_000, (int)DiskSpace.ReserveLow)]
    [InlineData(0, (int)DiskSpace.ReserveLow)]
    public void Submit_WithLittleFreeSpace_IsWrittenAndTheLevelIsReported(long freeBytes, int expected)
    {
        var machine = Start(seed: 1, freeBytes);
        Write(machine);
        Assert.Equal((DiskSpace)expected, machine.Engine.Space);
    }

    [Fact]
    public void Submit_WithNoFreeSpace_ReportsExhaustionWhileHalfAFileIsLeft()
    {
        var machine = Start(seed: 1, freeBytes: 0);
        while (machine.Engine.Space != DiskSpace.Exhausted)
        {
            Write(machine);
        }

        for (var block = 0; block < 20; block++)
        {
            Write(machine);
        }

        machine.Engine.Remove(Group);
        machine.RunAll();
        Assert.Equal(DiskSpace.ReserveLow, machine.Engine.Space);
    }

    [Fact]
    public void Open_ManyTimesWithNoFreeSpace_ContinuesInTheNewestFile()
    {
        var machine = Start(seed: 1, freeBytes: 0);
        for (var start = 0; start < 10; start++)
        {
            Write(machine);
            machine.Restart(powerLost: start % 2 == 0);
        }

        Entries.AssertSame(_written, ModelGroup.ReadAll(machine.Engine.OpenLog(Group)));
    }

    [Fact]
    public void Crash_AnywhereWhileAFileIsResumed_LosesNothing()
    {
        for (var (calls, isDone) = (1, false); !isDone; calls++)
        {
            _written.Clear();
            var machine = Start(calls, freeBytes: 0);
            for (var start = 0; start < 3; start++)
            {
                Write(machine);
                machine.Restart(powerLost: true);
            }

            machine.Disk.CallsUntilCrash = calls;
            try
            {
                Write(machine);
                isDone = true;
            }
            catch (SimulatedCrashException)
            {
                // The restart below checks what is left.
            }

            machine.Restart(powerLost: calls % 3 != 0);
            Assert.Equal(0, machine.Engine.LostIdentities);
            Entries.AssertSame(_written, [.. ModelGroup.ReadAll(machine.Engine.OpenLog(Group)).Take(_written.Count)]);
            Write(machine);
        }
    }

    [Fact]
    public void SegmentWriter_WithNoFreeSpace_GetsTheSpaceOfTheSpareFile()
    {
        var machine = Start(seed: 1, freeBytes: 2 << 20);
        Write(machine);
        machine.Disk.Capacity -= machine.Disk.FreeBytes;
        Assert.Single(machine.Disk.Paths(".free"));
        var log = machine.Engine.FindLog(Group)!;
        log.CommitTo(log.LastIndex);
        machine.RunAll();
        Assert.True(machine.Engine.Files.RunOnce());
        Assert.Empty(machine.Disk.Paths(".free"));
        machine.Time.Advance(TimeSpan.FromSeconds(1));
        machine.RunAll();
        Assert.Equal(log.LastIndex, log.ColdView().LastIndex);
    }

    [Fact]
    public void SegmentWriter_WithNoFreeSpace_DeletesTheSegmentsThatASnapshotReplaces()
    {
        var machine = Start(seed: 1, freeBytes: 2 << 20);
        Write(machine);
        var log = machine.Engine.FindLog(Group)!;
        log.CommitTo(log.LastIndex);
        Write(machine);
        machine.Disk.Before = static (what, path) =>
        {
            if (what == "write" && path.EndsWith(".log", StringComparison.Ordinal))
            {
                throw new Disk.DiskFullException("simulated: no space");
            }
        };
        log.CommitTo(log.LastIndex);
        machine.RunAll();
        Assert.NotEmpty(machine.Disk.Paths(".log"));

        var snapshot = new RaftSnapshot(new LogIndex(30), new Term(1), 30, null, ModelGroup.StateAt(30, new Term(1)));
        var install = new WalSubmission(machine.Completion);
        log.Reset(snapshot);
        install.Add(new GroupWrite(Group, null, [], default, null, snapshot));
        machine.Engine.Submit(install);
        machine.RunAll();
        Assert.Empty(machine.Disk.Paths(".log"));

        machine.Time.Advance(TimeSpan.FromSeconds(2));
        machine.RunAll();
        machine.Restart(powerLost: true);
        Assert.Equal(new LogIndex(31), machine.Engine.OpenLog(Group).FirstIndex);
    }

    [Fact]
    public void RequestSpace_AfterAnotherProgramTookTheSpare_GivesUpTheNextFile()
    {
        var machine = Start(seed: 1, freeBytes: 0);
        Write(machine);
        Assert.Equal((2, 0), (machine.Disk.Paths(".wal").Count(), machine.Disk.Paths(".free").Count()));

        Assert.False(machine.Engine.Lane.RequestSpace(1_000));
        machine.RunAll();
        Assert.Equal(FileBytes, machine.Disk.FreeBytes);

        Write(machine);
        machine.Restart(powerLost: true);
        Write(machine);
        Entries.AssertSame(_written, ModelGroup.ReadAll(machine.Engine.FindLog(Group)!));
    }

    [Fact]
    public void IsStalled_WhileAWalWriteHangs_IsTrueUntilItReturns()
    {
        var machine = Start(seed: 1, freeBytes: 2 << 20);
        Write(machine);
        var wasStalled = false;
        machine.Disk.Before = (_, _) =>
        {
            machine.Time.Advance(TimeSpan.FromSeconds(10));
            wasStalled |= machine.Engine.IsStalled;
        };
        Write(machine);
        Assert.Equal((true, false), (wasStalled, machine.Engine.IsStalled));
    }

    private static Machine Start(int seed, long freeBytes)
    {
        var machine = new Machine(
            seed,
            static options => (options.WalFileBytes, options.MinFreeBytes, options.SegmentFlushBytes) =
                (FileBytes, 1 << 20, 1),
            keepsRecordsInWal: true);
        machine.RunAll();
        machine.Disk.Capacity -= machine.Disk.FreeBytes - freeBytes;
        machine.Time.Advance(TimeSpan.FromSeconds(2));
        return machine;
    }

    // The entry is not committed, so it pins its WAL file.
    private void Write(Machine machine)
    {
        var log = machine.Engine.FindLog(Group) ?? machine.Engine.OpenLog(Group);
        var entry = Entries.Make(log.LastIndex.Next.Value, 1, log.NextOffset, bytes: 100);
        var submission =
            Submissions.Of(machine.Completion, Group.Value, new HardState(new Term(1), default, 0, default), entry);
        log.Append([entry]);
        machine.Engine.Submit(submission);
        machine.RunAll();
        Assert.Contains(submission, machine.Completion.Durable);
        _written.Add(entry);
    }
}
