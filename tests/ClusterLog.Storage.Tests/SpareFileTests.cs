using ClusterLog.Raft;
using ClusterLog.Storage.Tests.Support;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Storage.Tests;

public sealed class SpareFileTests
{
    private const long FileBytes = 3 * SpareDeleter.StepBytes;

    [Fact]
    public void RunOnce_WithManyReleasedFiles_PreparesTheNextFileFirst()
    {
        var machine = new Machine(1);
        var files = machine.Engine.Files;
        Take(machine, 20).ForEach(files.Release);

        // One step recycles a file, and the second prepares it.
        files.RunOnce();
        files.RunOnce();

        Assert.NotNull(files.TryTakeNext());
    }

    [Theory]
    [InlineData(false, new long[] { SpareDeleter.StepBytes, SpareDeleter.StepBytes, SpareDeleter.StepBytes })]
    [InlineData(true, new long[] { FileBytes })]
    public void SurplusFile_IsFreedInSteps_UnlessSpaceIsShort(bool isShort, long[] expected)
    {
        var machine = WithSurplusFile();
        machine.Options.MinFreeBytes = isShort ? machine.Disk.FreeBytes : 0;
        List<long> steps = [];

        for (var free = machine.Disk.FreeBytes; machine.Engine.Files.RunOnce(); free = machine.Disk.FreeBytes)
        {
            steps.Add(machine.Disk.FreeBytes - free);
        }

        Assert.Equal(expected, steps);
    }

    [Theory]
    [InlineData(false, 1, 0, 20)]
    [InlineData(true, 1, 0, 400)]
    [InlineData(true, 50, 0, 500)]
    [InlineData(true, 1, 3_333, 30)]
    public void Pause_AfterAStep_DependsOnWritesStepTimeAndBacklog(bool hasWrites, int stepMs, int filesWaiting, int pauseMs)
    {
        var machine = WithSurplusFile();
        var deleter = machine.Engine.Files.Deleter;
        machine.Engine.Files.RunOnce();
        if (hasWrites)
        {
            machine.Engine.OpenLog(new GroupId(1));
            machine.Engine.Submit(Submissions.Of(machine.Completion, 1, new HardState { Term = new(1) }));
            Assert.True(machine.Engine.Lane.RunOnce());
        }

        MakeStepsTake(machine, stepMs);
        Assert.True(deleter.TryStep(isUrgent: false, filesWaiting));

        Assert.Equal(TimeSpan.FromMilliseconds(pauseMs), deleter.IdleWait);
        Assert.False(deleter.TryStep(isUrgent: false, filesWaiting));
        machine.Time.Advance(deleter.IdleWait);
        Assert.True(deleter.TryStep(isUrgent: false, filesWaiting));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Pause_WhenSpaceOrTheNextFileIsNeeded_IsSkipped(bool needsSpace)
    {
        var machine = WithSurplusFile();
        MakeStepsTake(machine, 1);
        machine.RunAll();
        Assert.Single(machine.Disk.Paths(".tmp"));

        if (needsSpace)
        {
            machine.Options.MinFreeBytes = machine.Disk.FreeBytes - (3 * FileBytes);
        }
        else
        {
            machine.Engine.Files.TryTakeNext();
        }

        machine.RunAll();

        Assert.Empty(machine.Disk.Paths(".tmp"));
        Assert.NotNull(machine.Engine.Files.TryTakeNext());
    }

    [Fact]
    public void PartlyDeletedFile_AfterAPowerLoss_IsDeleted()
    {
        var machine = WithSurplusFile();
        machine.Engine.Files.RunOnce();
        Assert.Single(machine.Disk.Paths(".tmp"));

        machine.Restart(powerLost: true);

        Assert.Empty(machine.Disk.Paths(".tmp"));
        Assert.All(machine.Disk.Paths(".free"), path => Assert.Equal(FileBytes, machine.Disk.ReadAll(path).Length));
    }

    private static void MakeStepsTake(Machine machine, int milliseconds) =>
        machine.Disk.Before = (call, _) => machine.Time.Advance(TimeSpan.FromMilliseconds(call == "set length" ? milliseconds : 0));

    private static Machine WithSurplusFile()
    {
        var machine = new Machine(1, options => (options.WalFileBytes, options.WalSpareFilesMax) = (FileBytes, 0));
        var taken = Take(machine, 1);
        machine.RunAll();
        machine.Engine.Files.Release(taken[0]);
        machine.Engine.Files.RunOnce();
        return machine;
    }

    private static List<WalFile> Take(Machine machine, int count) =>
    [
        .. Enumerable.Range(0, count).Select(_ =>
        {
            machine.RunAll();
            return machine.Engine.Files.TryTakeNext()!;
        }),
    ];
}
