using System.Runtime.CompilerServices;
using ClusterLog.Raft;
using ClusterLog.Storage.Compaction;
using ClusterLog.Storage.Damage;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Tests.Compaction;
using ClusterLog.Storage.Tests.Support;

namespace ClusterLog.Storage.Tests;

/// <summary>A group that is removed leaves nothing behind, and may come back as another.</summary>
public sealed class RemovalTests
{
    private static readonly GroupId Group = new(1);
    private readonly Machine _machine = new(1, options =>
    {
        options.SegmentBytesMax = 8 << 10;
        options.SegmentFlushBytes = 1;
        options.ScrubBytesPerSecond = 0;
    });

    [Fact]
    public void WhenDeleted_OfARemovedGroup_TellsOnceItsFilesAreGone()
    {
        Write(_machine.Engine.OpenLog(Group), incarnation: 0);
        _machine.Engine.Remove(Group);
        var told = 0;
        _machine.Engine.WhenDeleted(Group, () => told++);
        Assert.Null(_machine.Engine.Readmit(Group));
        Assert.Equal(0, told);
        _machine.RunAll();
        Assert.Equal(1, told);
        Assert.DoesNotContain(_machine.Disk.Paths(".log"), path => path.StartsWith("segments/1/", StringComparison.Ordinal));
        _machine.Engine.WhenDeleted(Group, () => told++);
        Assert.Equal(2, told);
        Assert.NotNull(_machine.Engine.Readmit(Group));
    }

    [Fact]
    public void Remove_OnceItsFilesAreGone_KeepsNothingOfItInMemoryButThatItWasRemoved()
    {
        var segments = WriteAndWatchSegments();
        _machine.Engine.Remove(Group);
        _machine.RunAll();
        GC.Collect();
        Assert.False(segments.IsAlive);
        Assert.True(_machine.Engine.IsRemoved(Group));
        Assert.Null(_machine.Engine.CompactionOf(Group, NoPace.Instance));
        Assert.Throws<InvalidOperationException>(() => _machine.Engine.OpenLog(Group));
    }

    [Fact]
    public void Remove_OfAGroupThatIsRemoved_DoesNotEndTheNextOne()
    {
        Write(_machine.Engine.OpenLog(Group), incarnation: 0);
        _machine.Engine.Remove(Group);
        _machine.RunAll();
        _machine.Engine.Remove(Group);
        Write(_machine.Engine.Readmit(Group)!, incarnation: 9);
        _machine.Restart(powerLost: true);
        Assert.Equal([Group], _machine.Engine.RecoveredGroups);
        Assert.Equal(9u, _machine.Engine.IncarnationOf(Group));
        Assert.Equal(3, ModelGroup.ReadAll(_machine.Engine.OpenLog(Group)).Count);
    }

    [Fact]
    public void Remove_OfAGroupThatHadLostItsIdentity_TakesItOutOfTheFileToo()
    {
        Write(_machine.Engine.OpenLog(Group), incarnation: 4);
        _machine.Engine.Quarantine(Group, new CorruptLogException(Group, "segments/1", 0, "an entry", "damage"));
        _machine.RunAll();
        Assert.Contains(Group, LostFile.Load(_machine.Disk).Groups.Keys);
        _machine.Restart(powerLost: false);
        _machine.Engine.Remove(Group);
        Assert.False(_machine.Engine.IsQuarantined(Group));
        _machine.RunAll();
        Assert.DoesNotContain(Group, LostFile.Load(_machine.Disk).Groups.Keys);
    }

    [Fact]
    public async Task Compaction_OfAGroupThatIsRemovedMeanwhile_EndsWithoutBlamingTheDisk()
    {
        var machine = new Machine(3, options => options.SegmentBytesMax = 8 << 10);
        new KeyedLog(machine, new Random(3)).Append(200, keys: 5);
        var compaction = machine.Engine.CompactionOf(KeyedLog.Group, NoPace.Instance)!;
        machine.Engine.Remove(KeyedLog.Group);
        machine.RunAll();
        var cancelled = TestContext.Current.CancellationToken;
        await Assert.ThrowsAsync<SegmentReplacedException>(() => compaction.ReadAsync(0, static _ => true, cancelled));
        Assert.False(await compaction.RewriteAsync(long.MaxValue, static _ => new byte[1], null, cancelled));
        Assert.Null(machine.Engine.Failure);
    }

    // Apart, so that no local variable of the test holds the log.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference WriteAndWatchSegments()
    {
        Write(_machine.Engine.OpenLog(Group), incarnation: 0);
        var segments = _machine.Engine.Progress.Of(Group).Segments;
        Assert.NotEmpty(segments.Items);
        return new WeakReference(segments);
    }

    private void Write(PartitionLog log, uint incarnation)
    {
        for (var index = 1; index <= 3; index++)
        {
            var entry = Entries.Make((ulong)index, 1, index - 1, bytes: 3_000);
            log.Append([entry]);
            _machine.Engine.Submit(
                Submissions.Of(_machine.Completion, Group.Value, new HardState(new Term(1), default, incarnation, default), entry));
        }

        _machine.RunAll();
        log.CommitTo(log.LastIndex);
        _machine.RunAll();
    }
}
