using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Replication.Shards;

/// <summary>With tiny limits, a dozen groups take turns as thousands do.</summary>
public sealed class PacingTests
{
    private static readonly ReplicaId Self = new(1);
    private static readonly ReplicaId Leader = new(2);
    private static readonly ReplicaId Other = new(3);
    private static readonly ShardPacing Tiny = new() { ReplicasPerTickMax = 4, ElectionsMax = 2 };
    private static readonly int ElectionTicks = new RaftOptions().ElectionTicks;

    [Theory]
    [InlineData(1, 1024, 128)]
    [InlineData(4, 1024, 128)]
    [InlineData(16, 256, 32)]
    [InlineData(64, 64, 8)]
    public void Bounds_OfManyShards_AddUpToThoseOfFour(int shards, int ticked, int flushed)
    {
        var pacing = new ShardPacing().SharedBy(shards);

        Assert.Equal((ticked, flushed), (pacing.ReplicasPerTickMax, pacing.AgedFlushesPerSecondMax));
    }

    [Fact]
    public async Task Elections_BeyondTheLimit_WaitUntilOneEnds()
    {
        await using var shard = new HandDrivenShard(Tiny);
        var replicas = FollowQuietly(shard, 6);

        shard.Run(new PeerWork(Leader, isUp: false));
        shard.Tick(ElectionTicks);
        Assert.Equal(replicas[..2], Campaigning(replicas));

        // The third has waited for longer than an election timeout, so it starts at once.
        Hear(shard, replicas[0], Other, term: 2);
        shard.Tick();
        Assert.Equal(replicas[1..3], Campaigning(replicas));
    }

    [Fact]
    public async Task Elections_ThatNeverEnd_DoNotBlockTheOthers()
    {
        await using var shard = new HandDrivenShard(Tiny);
        var replicas = FollowQuietly(shard, 6);

        shard.Run(new PeerWork(Leader, isUp: false));
        shard.Tick(5 * ElectionTicks);

        Assert.Equal(replicas, Campaigning(replicas));
    }

    [Fact]
    public async Task Elections_OfGroupsInUse_ComeFirst()
    {
        await using var shard = new HandDrivenShard(Tiny);
        var replicas = FollowQuietly(shard, 6);
        Hear(shard, replicas[4], Leader, term: 1);

        shard.Run(new PeerWork(Leader, isUp: false));
        shard.Tick(ElectionTicks);

        Assert.Equal([replicas[0], replicas[4]], Campaigning(replicas));
    }

    [Fact]
    public async Task Elections_AfterTheLeaderPlanHasChanged_FollowTheNewPlan()
    {
        await using var shard = new HandDrivenShard(Tiny);
        var replicas = FollowQuietly(shard, 6);
        shard.Run(new PeerWork(Leader, isUp: false));

        Array.ForEach(replicas[..4], static replica => replica.PreferLeader(Other));
        shard.Tick(ElectionTicks);

        Assert.Equal(replicas[4..], Campaigning(replicas));
    }

    [Fact]
    public async Task WaitingReplica_AskedByACandidateWithAShorterLog_CampaignsNext()
    {
        await using var shard = new HandDrivenShard(Tiny);
        var replicas = FollowQuietly(shard, 6);
        var (last, term) = (replicas[^1], new Term(1));
        LogEntry[] entries = [new(new LogIndex(1), term, EntryKind.Barrier, 0, 0, 0, default)];
        Step(shard, last, new AppendRequest(Leader, Self, term, LogIndex.Zero, Term.Zero, LogIndex.Zero, entries));
        last.PreferLeader(Other);

        shard.Run(new PeerWork(Leader, isUp: false));
        Step(shard, last, new PreVoteRequest(Other, Self, term.Next, LogIndex.Zero, Term.Zero));
        shard.Tick();

        Assert.Contains(last, Campaigning(replicas));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task WaitingReplica_ThatHasJustVoted_DoesNotDeposeItsCandidate(bool becomesPreferred)
    {
        await using var shard = new HandDrivenShard(Tiny);
        var replicas = FollowQuietly(shard, 3);
        var voter = replicas[2];
        shard.Run(new PeerWork(Leader, isUp: false));
        shard.Tick(ElectionTicks);

        Step(shard, voter, new VoteRequest(Other, Self, new Term(2), LogIndex.Zero, Term.Zero, IsTransfer: false));
        voter.PreferLeader(becomesPreferred ? Self : Leader);
        Hear(shard, replicas[0], Other, term: 2);
        shard.Tick();

        Assert.Equal((true, RaftRole.Follower), (voter.HasElectionSlot, voter.Role));
    }

    [Fact]
    public async Task Election_ThatOutlastsItsSlotAmongManyAwakeGroups_IsStillRepeatedSoon()
    {
        await using var shard = new HandDrivenShard(Tiny);
        var replicas = FollowQuietly(shard, 40);
        Array.ForEach(replicas, replica => Hear(shard, replica, Leader, term: 1));
        shard.Run(new ReplicaStoppedWork(replicas[0].Group, Leader, new Term(1)));
        shard.Tick(3 * ElectionTicks);
        shard.Transport.Messages.Clear();

        // A pass over all replicas takes one election timeout, so passes alone would allow for one attempt.
        shard.Tick(12 * ElectionTicks);

        var attempts = shard.Transport.Messages.Count(sent => sent.Message is PreVoteRequest { To.Value: 3 });
        Assert.InRange(attempts, 4, 12);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Elections_ThatNeverEnd_LeaveSlotsForRebalancing(int slots)
    {
        await using var shard = new HandDrivenShard(Tiny with { ElectionsMax = slots });
        FollowQuietly(shard, 12);
        shard.Run(new PeerWork(Leader, isUp: false));

        shard.Tick(30 * ElectionTicks);

        Assert.True(shard.Shard.MayHandOver);
    }

    [Fact]
    public async Task Rebalancing_AfterALargeFailover_WaitsAndThenResumes()
    {
        await using var shard = new HandDrivenShard(Tiny);
        var replicas = FollowQuietly(shard, 6);
        shard.Run(new PeerWork(Leader, isUp: false));
        shard.Tick();
        Array.ForEach(replicas, replica => Hear(shard, replica, Other, term: 2));

        shard.Tick(10 * ElectionTicks);
        Assert.False(shard.Shard.MayHandOver);

        shard.Tick(5 * ElectionTicks);
        Assert.True(shard.Shard.MayHandOver);
    }

    [Fact]
    public async Task Suspicion_OfALeaderOfManyGroups_WakesFewAndThoseInUse()
    {
        await using var shard = new HandDrivenShard(Tiny);
        var replicas = FollowQuietly(shard, 12);
        Hear(shard, replicas[^1], Leader, term: 1);

        shard.Run(new PeerSuspectedWork(Leader));

        Assert.Equal(Tiny.ReplicasPerTickMax, replicas.Count(static replica => replica.Leader.IsNone));
        Assert.True(replicas[^1].Leader.IsNone);
    }

    [Fact]
    public async Task Followers_MoreThanATickReaches_TimeOutLaterButAllDo()
    {
        await using var shard = new HandDrivenShard(Tiny);
        var replicas = FollowQuietly(shard, 12);
        Array.ForEach(replicas, replica => Hear(shard, replica, Leader, term: 1));

        // Each is ticked every third time, and every fourth of those ticks counts.
        var slowdown = 3 * RaftCore.LoadTimeoutFactor;
        shard.Tick(slowdown * (ElectionTicks - 1));
        Assert.Empty(Campaigning(replicas));

        shard.Tick(slowdown * 2 * ElectionTicks);
        Assert.Equal(replicas, Campaigning(replicas));
    }

    [Fact]
    public async Task Ticks_WhileTheShardIsBehind_AreDroppedButMaintenanceIsNot()
    {
        await using var shard = new HandDrivenShard();
        var inbox = shard.Shard.Inbox;
        var gate = new TickGate(inbox, ElectionTicks);
        for (var tick = 0; tick < 100; tick++)
        {
            gate.Post(new TickWork(maintains: tick == 50));
        }

        var queued = 0;
        for (; inbox.TryTake(out var work); queued++)
        {
            shard.Run(work);
        }

        gate.Post(new TickWork(maintains: false));
        Assert.Equal((ElectionTicks / 2, true), (queued, inbox.HasLongWork));
    }

    [Fact]
    public async Task PreferredLeader_WhoseVoteIsSlow_DoesNotBeginAgain()
    {
        await using var shard = new HandDrivenShard();
        var replica = shard.Add(1, [Self, Leader, Other])[0];
        shard.Tick(2);
        Step(shard, replica, new PreVoteResponse(Other, Self, new Term(1), Granted: true));

        shard.Tick(ElectionTicks - 1);

        Assert.Equal((RaftRole.Candidate, new Term(1)), (replica.Role, replica.Term));
    }

    [Theory]
    [InlineData(100, 2)]
    [InlineData(2, 100)]
    public async Task Flushes_DueByAgeBeyondALimit_TakeTurnsAndAllHappen(int visitsMax, int flushesMax)
    {
        var pacing = new ShardPacing { MaintainedPerSecondMax = visitsMax, AgedFlushesPerSecondMax = flushesMax };
        await using var shard = new HandDrivenShard(pacing, flushInterval: TimeSpan.Zero);
        var replicas = shard.Add(5, [Leader, Self, Other]);
        var (term, first) = (new Term(1), new LogIndex(1));
        foreach (var replica in replicas)
        {
            LogEntry[] entries = [new(first, term, EntryKind.Barrier, 0, 0, 0, default)];
            Step(shard, replica, new AppendRequest(Leader, Self, term, LogIndex.Zero, Term.Zero, first, entries));
        }

        foreach (var waiting in new[] { 3, 1, 0 })
        {
            shard.Run(new TickWork(maintains: true));
            Assert.Equal(waiting, replicas.Count(static replica => replica.Log.NeedsMaintenance));
        }
    }

    private static Replica[] FollowQuietly(HandDrivenShard shard, int count)
    {
        var replicas = shard.Add(count, [Leader, Self, Other]);
        shard.FallQuiet(replicas, Leader);

        // Empties the election queue of the entries from their start.
        shard.Tick();
        return replicas;
    }

    private static void Hear(HandDrivenShard shard, Replica replica, ReplicaId leader, ulong term) =>
        Step(shard, replica, new HeartbeatRequest(leader, Self, new Term(term), LogIndex.Zero, Round: 1, Quiet: false));

    private static void Step(HandDrivenShard shard, Replica replica, RaftMessage message) =>
        shard.Run(new MessageWork(replica.Group, message));

    private static Replica[] Campaigning(Replica[] replicas) =>
        Array.FindAll(replicas, static replica => replica.Role == RaftRole.PreCandidate);
}
