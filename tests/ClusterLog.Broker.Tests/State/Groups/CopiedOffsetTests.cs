using ClusterLog.Broker.State.Groups;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>The script also checks after each command that a snapshot restores the same state.</summary>
public sealed class CopiedOffsetTests
{
    private readonly GroupScript _script = new();

    public CopiedOffsetTests()
    {
        _script.Topics.Set("t", 1);
        _script.Topics.Set("u", 1);
    }

    [Fact]
    public void Copy_WhileMembersConsumeOneTopic_StoresOnlyTheOther()
    {
        _script.Join("a", "t");

        Assert.Equal(ErrorCode.GroupNotEmpty, Copy("t", 5).Error);
        Assert.Equal(ErrorCode.None, Copy("u", 6).Error);

        Assert.Equal((-1, 6), (OffsetOf("t"), OffsetOf("u")));
    }

    [Fact]
    public void Copy_OfAPause_FollowsTheSource_UnlessAnOperatorDecided()
    {
        Assert.True(PauseAtSource(true));
        Assert.False(PauseAtSource(false));

        PauseHere(true);
        Assert.True(PauseAtSource(true) && PauseAtSource(false));

        PauseHere(false);
        Assert.True(PauseAtSource(true));
        PauseHere(false);
        Assert.False(PauseAtSource(true));

        bool PauseAtSource(bool isPaused) => Copy("t", 5, isPaused: isPaused) is not null && _script.Group.IsPaused;

        void PauseHere(bool isPaused) => _script.Apply(new PauseCommand("g", isPaused, 1, _script.Limits, []));
    }

    [Fact]
    public void Expire_KeepsCopiedOffsetsOfAMirror_AndThenForAnotherPeriod()
    {
        Copy("t", 5);
        var promoted = _script.Topics.Snapshot;
        var mirror = promoted.Topics["t"] with { Config = new() { MirrorLink = "link" } };
        var linked = promoted with { Topics = promoted.Topics.SetItem("t", mirror) };

        Assert.Null(CopiedOffsetRules.Expire(_script.Group, linked, 9_000));
        _script.Apply(Assert.IsType<AdoptOffsetsCommand>(CopiedOffsetRules.Expire(_script.Group, promoted, 9_000)));

        Assert.Equal((9_000, 5), (_script.Group.UsedAt, OffsetOf("t")));
        Assert.IsType<ForgetCommand>(CopiedOffsetRules.Expire(_script.Group, promoted, 20_000));
    }

    [Fact]
    public void Copy_AmongRandomCommitsAndMembers_FollowsTheModel()
    {
        var (random, isMember) = (new Random(55), false);
        var (expected, isLocal, storedAt) = (-1L, false, 0L);
        for (var step = 0; step < 1_000; step++)
        {
            var (offset, now) = (random.Next(20), _script.Now += 10);
            switch (random.Next(10))
            {
                case 0:
                    isMember = !isMember;
                    _ = isMember ? _script.Join($"m{step}") : _script.Leave([.. _script.Group.Members.Keys]);
                    break;
                case 1 when !isMember:
                    var committed = new CommittedOffset("t", CreatedAt("t"), 0, 0, offset, "");
                    _script.Apply(new CommitCommand("g", "", now, _script.Limits, [committed]));
                    (expected, isLocal, storedAt) = (offset, true, now);
                    break;
                case 2 when !isMember:
                    _script.Apply(new DeleteCommand("g"));
                    (expected, isLocal, storedAt) = (-1, false, 0);
                    break;
                default:
                    // Some copies are delayed, as those of a deposed controller are.
                    var chosenAt = now - (10 * random.Next(3)) - 5;
                    Copy("t", offset, chosenAt);
                    if (!isMember && chosenAt >= storedAt && (isLocal ? offset > expected : offset != expected))
                    {
                        (expected, storedAt) = (offset, isLocal ? now : chosenAt);
                    }

                    break;
            }

            Assert.Equal((step, expected), (step, OffsetOf("t")));
        }
    }

    private long CreatedAt(string topic) => (long)_script.Topics.Snapshot.Topics[topic].CreatedAt.Value;

    private long OffsetOf(string topic) =>
        _script.Table.Groups.GetValueOrDefault("g")?.FindPartition(topic, 0)?.Offset ?? GroupPartition.NoOffset;

    private GroupResult Copy(string topic, long offset, long? chosenAt = null, bool isPaused = false)
    {
        var copied = new CopiedOffset(topic, CreatedAt(topic), 0, offset, offset, "");
        var copy = new CopiedGroup("g", isPaused, chosenAt ?? _script.Now, [copied]);
        return _script.Apply(new CopyOffsetsCommand(copy, _script.Now, _script.Limits));
    }
}
