using ClusterLog.Chaos.Judging;
using ClusterLog.Chaos.Workloads.Recreation;
using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Tests.Judging;

public class JudgeTests
{
    /// <summary>What breaks a good run, the log in the end, the check that must tell, and something that its example must name.</summary>
    private static readonly Dictionary<string, (Action<RecordedRun> Break, (long, long)[] Final, string Check, string Named)> Faults = new()
    {
        ["lost"] = (static _ => { }, [(0, 10), (1, 11)], "Durability", "value 12 of producer 1, acknowledged at offset 2"),
        ["lost by a gateway"] = (static run => run.Gateway(9, ["7"], []), [(0, 10), (1, 11), (2, 12)], "SQS gateway", "message 7 was confirmed"),
        ["invented by a gateway"] = (static run => run.Gateway(9, [], ["x"]), [(0, 10), (1, 11), (2, 12)], "SQS gateway", "message x was delivered"),
        ["gateway unusable"] = (static run => run.Gateway(0, [], []), [(0, 10), (1, 11), (2, 12)], "SQS gateway", "no message"),
        ["lost by a share group"] = (
            static run => run.Shares(["7"], []), [(0, 10), (1, 11), (2, 12)], "Share group", "record 7 was ack"),
        ["repeated by a share group"] = (
            static run => run.Shares([], ["7"]), [(0, 10), (1, 11), (2, 12)], "Share group", "record 7 came again"),
        ["doubled"] = (
            static run => run.Handle(2, 2, 3, 4), [(0, 10), (1, 11), (2, 12), (3, 11)], "Idempotence", "value 11 is at offsets 1, 3"),
        ["reordered"] = (
            static run => run.Produce(2, 20, 4).Produce(2, 21, 3).Handle(2, 2, 3, 5),
            [(0, 10), (1, 11), (2, 12), (3, 21), (4, 20)],
            "Order",
            "value 20 of producer 2"),
        ["lost after an implicit ack"] = (
            static run => run.Produce(21, 20, Confluent.Kafka.Offset.Unset), [(0, 10), (1, 11), (2, 12)], "Durability", "value 20 of producer 21"),
        ["reordered after an implicit ack"] = (
            static run => run.Produce(21, 20, Confluent.Kafka.Offset.Unset).Produce(21, 21, 3).Handle(2, 2, 3, 5),
            [(0, 10), (1, 11), (2, 12), (3, 21), (4, 20)],
            "Order",
            "value 20 of producer 21"),
        ["gap"] = (
            static run => run.Produce(2, 20, 4).Handle(2, 2, 3, 5), [(0, 10), (1, 11), (2, 12), (4, 20)], "Offsets", "expected offset 3 and found 4"),
        ["went back"] = (
            static run => run.Poll(12, (1, 11)).Poll(12, (0, 10)), [(0, 10), (1, 11), (2, 12)], "Consumers", "consumer 12 got offset 0 after 1"),
        ["skipped"] = (
            static run => run.Poll(12, (0, 10)).Poll(12, (2, 12)), [(0, 10), (1, 11), (2, 12)], "Consumers", "and never 1"),
        ["damaged"] = (
            static run => run.Poll(12, (2, Chaos.Workloads.Payload.Damaged)),
            [(0, 10), (1, 11), (2, 12)],
            "Committed reads",
            "value -1 at offset 2"),
        ["written after all"] = (
            static run => run.Produce(2, 20, null, Outcome.Failed).Handle(2, 2, 3, 4),
            [(0, 10), (1, 11), (2, 12), (3, 20)],
            "Errors",
            "producer 2 was told that it failed"),
        ["stale"] = (
            static run => run.Write(RecordedRun.Register, 6).Read(RecordedRun.Register, 5),
            [(0, 10), (1, 11), (2, 12)],
            "Linearizable reads",
            "read() = 5"),
        ["vanished"] = (
            static run => run.Read(RecordedRun.Topic, null), [(0, 10), (1, 11), (2, 12)], "Metadata", RecordedRun.Topic),
        ["not processed"] = (
            static run => run.Produce(1, 13, 3), [(0, 10), (1, 11), (2, 12), (3, 13)], "Group: at least once", "offsets 3 to 3"),
        ["shared"] = (
            static run => run.Handle(3, epoch: 2, from: 2, next: 3), [(0, 10), (1, 11), (2, 12)], "Group: one owner", "members 2 and 3"),
        ["commit forgotten"] = (
            static run => run.Commit(2, epoch: 2, next: 3).Handle(3, epoch: 3, from: 1, next: 3),
            [(0, 10), (1, 11), (2, 12)],
            "Group: commits",
            "member 3 began at offset 1 under epoch 3"),
        ["processed by other groups only"] = (
            static run => run.Handle(1, 5, 0, 3, "consumer").Handle(1, 6, 0, 2, "eager"),
            [(0, 10), (1, 11), (2, 12)],
            "Kafka eager: at least once",
            "offsets 2 to 2"),
        ["Kafka commit forgotten"] = (
            static run => run.Handle(1, 5, 0, 3, "eager").Commit(1, 6, 3, kafkaGroup: "eager").Handle(2, 7, 2, 3, "eager"),
            [(0, 10), (1, 11), (2, 12)],
            "Kafka eager: commits",
            "member 2 began at offset 2"),
        ["lost in new topic"] = Recreated(static good => good with { Stored = [8] }, "value 7 was acknowledged and is not stored"),
        ["doubled in new topic"] = Recreated(static good => good with { Stored = [7, 8, 8] }, "value 8 is stored 2 times"),
        ["skipped in new topic"] = Recreated(static good => good with { Received = new() { ["group"] = [8] } }, "group skipped value 7"),
        ["stuck on new topic"] = Recreated(static good => good with { Acknowledged = [] }, "no record was acknowledged"),
        ["key missing in new topic"] = Recreated(static good => good with { OwnKey = null }, "get did not return"),
        ["key of deleted topic"] = Recreated(static good => good with { PreviousKey = 1 }, "value 1 of the deleted topic"),
        ["gave up"] = (
            static run => run.Fail("reader 11", "it was tired"), [(0, 10), (1, 11), (2, 12)], "Recovery", "it was tired"),
    };

    public static TheoryData<string> Kinds => [.. Faults.Keys];

    [Fact]
    public void Run_GoodRun_EverythingHeldAndTheFiguresAreRight()
    {
        using var run = RecordedRun.Good(static run => run.WorkOnTwo().EndWork(3, letters: 2)
            .Produce(1, 13, null, Outcome.Unknown).Produce(1, 14, null, Outcome.Failed).Fault("kill", "broker 2", 1, 3));
        var verdict = run.Judge();
        Assert.True(verdict.IsGood);
        Assert.All(verdict.Summary.Checks, static check => Assert.Equal(CheckOutcome.Held, check.Outcome));
        Assert.Equal((3, 1, 1), (verdict.Summary.Records, verdict.Summary.Failed, verdict.Summary.Unknown));
        Assert.Equal(verdict.Summary.Operations, verdict.Summary.Succeeded + 2);
        Assert.Equal(500, verdict.Summary.Latency.P50);
        Assert.Equal(("kill", 1), (verdict.Summary.Faults[0].Kind, verdict.Summary.Faults[0].Count));
        Assert.Contains("\"kind\": \"kill\"", File.ReadAllText(run.Folder.Summary), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Run_OneThingWrong_TheCheckForItTellsAndNoOther(string kind)
    {
        var (wrong, final, name, named) = Faults[kind];
        using var run = RecordedRun.Good(wrong);
        var verdict = run.Judge(final);
        Assert.False(verdict.IsGood);
        var broken = Assert.Single(verdict.Summary.Checks, static check => check.Outcome == CheckOutcome.Broken);
        Assert.Equal(name, broken.Name);
        Assert.Contains(named, string.Join('\n', broken.Examples), StringComparison.Ordinal);
        Assert.Contains(verdict.Lines, line => line.Contains(named, StringComparison.Ordinal));
    }

    [Fact]
    public void Run_NobodyReadTheLogInTheEnd_WhatNeedsThatIsUndecided()
    {
        using var run = RecordedRun.Good();
        var verdict = run.Judge([]);
        Assert.Equal(CheckOutcome.Undecided, verdict.Summary.Checks.Single(static check => check.Name == "Durability").Outcome);
    }

    [Fact]
    public void Run_ImplicitAckInAnInterruptedRun_IsNoViolation()
    {
        using var run = RecordedRun.Good(static run => run.Produce(21, 20, Confluent.Kafka.Offset.Unset).Poll(11, (3, 20)));
        Assert.True(run.Judge([]).IsGood);
    }

    [Theory]
    [InlineData(1, 2, true)]
    [InlineData(1, 1, false)]
    [InlineData(3, 2, false)]
    public void Run_KafkaCommitThatTimedOut_ExplainsOnlyItsOwnMemberAndOffset(int member, long offset, bool isGood)
    {
        using var run = RecordedRun.Good(run => run
            .Handle(1, 5, 0, 3, "eager")
            .Commit(member, 6, offset, Outcome.Unknown, "eager")
            .Commit(1, 7, 3, kafkaGroup: "eager")
            .Handle(2, 8, 2, 3, "eager"));
        Assert.Equal(isGood, run.Judge().IsGood);
    }

    [Fact]
    public void Run_NothingAcknowledged_IsNotGood()
    {
        using var run = new RecordedRun();
        var verdict = run.Produce(1, 10, null, Outcome.Unknown).Judge([]);
        Assert.False(verdict.IsGood);
    }

    [Fact]
    public void Run_HistoryCutShort_SaysSo()
    {
        using var run = RecordedRun.Good();
        run.Judge();
        using (var file = File.OpenWrite(run.Folder.History))
        {
            file.SetLength(file.Length - 5);
        }

        Assert.Contains("cut short", Assert.Throws<HistoryFormatException>(() => Judge.Run(run.Folder)).Message, StringComparison.Ordinal);
    }

    private static (Action<RecordedRun>, (long, long)[], string, string) Recreated(Func<Generation, Generation> change, string named) =>
        (run => run.Recreate(change), [(0, 10), (1, 11), (2, 12)], "Re-created topics", named);
}
