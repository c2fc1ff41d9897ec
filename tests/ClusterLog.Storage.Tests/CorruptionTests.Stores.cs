using ClusterLog.Raft;
using ClusterLog.Storage.Checking;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Storage.Tests;

/// <content>Damage in WAL files that are kept since segments have entries in them.</content>
public partial class CorruptionTests
{
    private const int EntriesStored = 6;
    private const int PageBytes = 4096;
    private const int BlockHeaderBytes = 40;
    private static readonly GroupId Other = new(2);

    [Theory]
    [InlineData("header of the block", 10, false)]
    [InlineData("header of the record", BlockHeaderBytes + 30, true)]
    [InlineData("payload", BlockHeaderBytes + 72 + 1_500, true)]
    [InlineData("padding of the record", BlockHeaderBytes + 72 + 3_002, false)]
    [InlineData("padding of the block", PageBytes - 1, false)]
    public void Flip_InAStore_CostsTheGroupWhoseRunItHitsWhatFollowsAndNobodyElse(string place, int position, bool isHit)
    {
        var (machine, store, entries) = Stored();
        var page = PageOf(Group, 5);
        machine.Disk.Flip(store, page + position);
        var findings = DirectoryCheck.Run(machine.Disk, "/simulated", NullLogger.Instance, machine.Options.Encryption).Findings;
        machine.Restart(powerLost: true);
        Assert.Equal(0, machine.Engine.LostIdentities);
        var log = machine.Engine.OpenLog(Group);
        Entries.AssertSame(entries, ModelGroup.ReadAll(machine.Engine.OpenLog(Other)));
        if (!isHit)
        {
            Assert.Empty(findings);
            Entries.AssertSame(entries, ModelGroup.ReadAll(log));
            return;
        }

        var finding = Assert.Single(findings);
        Assert.Equal((store, page + BlockHeaderBytes, Group), (finding.File, finding.Position, finding.Group));
        Assert.StartsWith("at the next start the replica is fenced", finding.Meaning, StringComparison.Ordinal);
        var error = Assert.Throws<CorruptLogException>(() => ModelGroup.ReadAll(log));
        Assert.True((store, page + BlockHeaderBytes, Group) == (error.File, error.Offset, error.Group), $"{place}: {error.Message}");
        Entries.AssertSame(entries.Take(3), log.ColdView().ReadFromIndex(new LogIndex(1), new LogIndex(3), int.MaxValue));

        // The process ends before the broker has the log made anew: the next start does it.
        machine.Engine.Quarantine(Group, error);
        var isDurable = false;
        machine.Engine.OnceQuarantineIsDurable(Group, () => isDurable = true);
        while (!isDurable)
        {
            Assert.True(machine.Engine.SegmentWriter.RunOnce());
        }

        machine.Restart(powerLost: true);
        Assert.Equal((store, (long)page + BlockHeaderBytes), (machine.Engine.DamageOf(Group)!.File, machine.Engine.DamageOf(Group)!.Position));
        Assert.Equal(1, machine.Engine.LostIdentities);
        Entries.AssertSame(entries.Take(4), ModelGroup.ReadAll(machine.Engine.OpenLog(Group)));
        Entries.AssertSame(entries, ModelGroup.ReadAll(machine.Engine.OpenLog(Other)));
        machine.RunAll();
        Assert.Empty(DirectoryCheck.Run(machine.Disk, "/simulated", NullLogger.Instance, machine.Options.Encryption).Findings);
    }

    [Fact]
    public void Reopen_WhatCommitsBeforeTheWalHasTheNewLog_IsNotTakenFromTheDamagedRun()
    {
        var machine = NewMachine();
        var entries = Enumerable.Range(1, 4).Select(Stored).ToArray();
        var log = machine.Engine.OpenLog(Group);
        log.Append(entries);
        machine.Engine.Submit(Submissions.Of(machine.Completion, Group.Value, entries));
        machine.RunAll();
        log.CommitTo(new LogIndex(4));
        machine.RunAll();
        var path = machine.Disk.Paths(".wal").First();
        machine.Disk.Flip(path, (2 * PageBytes) + BlockHeaderBytes + (2 * 3_080) + 500);
        var error = Assert.Throws<CorruptLogException>(() => ModelGroup.ReadAll(log));
        Assert.Equal((path, (2 * PageBytes) + BlockHeaderBytes + (2 * 3_080L)), (error.File, error.Offset));
        PartitionLog? remade = null;
        machine.Engine.Quarantine(Group, error);
        machine.Engine.Reopen(Group, reopened => remade = reopened);
        machine.Engine.Lane.RunOnce();
        while (remade is null)
        {
            Assert.True(machine.Engine.SegmentWriter.RunOnce() | machine.Engine.Scrubber.RunOnce());
        }

        // Of a run all goes; it comes back from the leader, which has it committed.
        Assert.Equal(LogIndex.Zero, remade.LastIndex);
        remade.Append(entries);
        remade.CommitTo(new LogIndex(4));
        while (machine.Engine.SegmentWriter.RunOnce())
        {
        }

        Assert.Equal(new LogIndex(4), remade.ColdView().LastIndex);
        Entries.AssertSame(entries, ModelGroup.ReadAll(remade));
    }

    [Fact]
    public void Open_MissingStore_CostsAllGroupsThatHadRunsThere()
    {
        var (machine, store, _) = Stored();
        Write(machine, new GroupId(3), 1);
        machine.Disk.Delete(store);
        var findings = DirectoryCheck.Run(machine.Disk, "/simulated", NullLogger.Instance, machine.Options.Encryption).Findings;
        Assert.Equal([(store, Group), (store, Other)], findings.Select(finding => (finding.File, finding.Group!.Value)));
        machine.Restart(powerLost: false);
        Assert.Equal((store, "no such file"), (machine.Engine.DamageOf(Other)!.File, machine.Engine.DamageOf(Other)!.Found));
        Assert.Equal(2, machine.Engine.LostIdentities);
        Assert.Equal(LogIndex.Zero, machine.Engine.OpenLog(Group).LastIndex);
        Assert.Equal(new LogIndex(1), machine.Engine.OpenLog(new GroupId(3)).LastIndex);
    }

    [Fact]
    public void Open_CutStore_CostsTheGroupsThatHadRunsAtItsEnd()
    {
        var (machine, store, entries) = Stored();
        using (var file = machine.Disk.Open(store, FileUse.Write))
        {
            file.SetLength(PageOf(Other, EntriesStored) + 500);
            file.Sync();
        }

        machine.Restart(powerLost: true);
        Assert.Equal(
            (store, (long)PageOf(Other, EntriesStored) + BlockHeaderBytes),
            (machine.Engine.DamageOf(Other)!.File, machine.Engine.DamageOf(Other)!.Position));
        Assert.False(machine.Engine.HasLostIdentity(Group));
        Entries.AssertSame(entries, ModelGroup.ReadAll(machine.Engine.OpenLog(Group)));
        Entries.AssertSame(entries.Take(EntriesStored - 1), ModelGroup.ReadAll(machine.Engine.OpenLog(Other)));
    }

    // Behind the file's header and its head each entry has a page, of the two groups in turn.
    private static int PageOf(GroupId group, int index) => ((index * 2) - 1 + (int)group.Value) * PageBytes;

    // The same entries in two groups, all in one file, which the WAL needs no more.
    private (Machine Machine, string Store, LogEntry[] Entries) Stored()
    {
        var machine = NewMachine();
        for (var index = 1; index <= EntriesStored; index++)
        {
            Write(machine, Group, index);
            Write(machine, Other, index);
        }

        machine.Restart(powerLost: false);
        machine.RunAll();
        var store = Assert.Single(machine.Disk.Paths(StorageLayout.StoreExtension));
        return (machine, store, [.. Enumerable.Range(1, EntriesStored).Select(Stored)]);
    }

    private Machine NewMachine() => new(
        1,
        options =>
        {
            (options.SegmentBytesMax, options.SegmentFlushBytes, options.TailBytesMax) = (8 << 10, 1, 0);
            options.ScrubBytesPerSecond = 0;
            options.Encryption = TestKeys.Options(IsEncrypted);
        },
        keepsRecordsInWal: true);

    private void Write(Machine machine, GroupId group, int index)
    {
        var log = machine.Engine.FindLog(group) ?? machine.Engine.OpenLog(group);
        log.Append([Stored(index)]);
        machine.Engine.Submit(Submissions.Of(machine.Completion, group.Value, Stored(index)));
        machine.RunAll();
        log.CommitTo(new LogIndex((ulong)index));
        machine.RunAll();
    }

    private LogEntry Stored(int index) => Entries.Make((ulong)index, 1, index - 1, bytes: PayloadBytes(3_001));
}
