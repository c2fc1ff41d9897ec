using System.Globalization;
using ClusterLog.Chaos.Judging;
using ClusterLog.Chaos.Workloads;
using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Tests.Judging;

/// <summary>Each story is that of the last of three records: what workers got and said, with which token, and the outcome unless Ok.</summary>
public class QueueCheckTests
{
    [Theory]
    [InlineData("lease 5, release 5, lease 6, retry 6, lease 7, extend 7, lease 8, ack 7 Failed, ack 8", 0)]
    [InlineData("lease 5, reject 5", 1)]
    [InlineData("", 1)] // No worker heard of its leases, and they ran out.
    [InlineData("lease 6, ack 6, lease 5, ack 5 Failed", 0)] // An answer was late.
    [InlineData("lease 5, ack 5 Unknown", 0)]
    [InlineData("lease 5, ack 5 Unknown", 1)]
    [InlineData("lease 5, ack 5 Unknown, lease 6, ack 6", 0)]
    [InlineData("lease 5, reject 5 Unknown, lease 6, ack 5 Unknown, ack 6 Unknown", 0)]
    public void Run_OfWhatMayHappen_EverythingHeld(string story, int letters) =>
        Assert.All(Judge(run => Tell(run, story, letters)), static check => Assert.Equal(CheckOutcome.Held, check.Outcome));

    [Theory]
    [InlineData("", 0, "done once", "without an ack")]
    [InlineData("lease 5, ack 5 Failed", 0, "done once", "without an ack")]
    [InlineData("lease 5, release 5 Unknown", 0, "done once", "without an ack")]
    [InlineData("lease 5, ack 5 Unknown, lease 6", 0, "done once", "without an ack")]
    [InlineData("lease 5, reject 5", 0, "done once", "has no dead letter")]
    [InlineData("lease 5, reject 5", 2, "done once", "2 dead letters")]
    [InlineData("lease 5, ack 5", 1, "done once", "1 acks that counted and 1 dead")]
    [InlineData("lease 5, ack 5, ack 5", 0, "done once", "2 acks")]
    [InlineData("lease 5, lease 5, ack 5", 0, "one lease", "2 times with token 5")]
    [InlineData("lease 5, lease 6, ack 5, ack 6 Failed", 0, "one lease", "ack with token 5")]
    [InlineData("lease 5, lease 6, extend 5, ack 6", 0, "one lease", "extend with token 5")]
    [InlineData("lease 5, ack 5, lease 6, ack 6 Unknown", 0, "acks last", "came with token 6")]
    [InlineData("lease 5, reject 5, lease 6", 1, "acks last", "came with token 6")]
    public void Run_OfWhatMayNot_TheCheckForItTellsAndNoOther(string story, int letters, string check, string named) =>
        AssertBroken(run => Tell(run, story, letters), check, named);

    [Fact]
    public void Run_TheQueueEndsBeforeAnAcknowledgedRecord_ThatIsStuck() =>
        AssertBroken(static run => run.EndWork(2), "none stuck", "offset 2");

    [Fact]
    public void Run_ATaskHasAnotherValue_ThatIsTold() =>
        AssertBroken(static run => run.Work(RunFunctions.Lease, 2, 5, value: 11).EndWork(3, letters: 2), "contents", "came with 11");

    [Fact]
    public void Run_BrokenOff_WhatNeedsTheEndIsUndecided() => Assert.Equal(
        [("Queue: done once", CheckOutcome.Undecided), ("Queue: none stuck", CheckOutcome.Undecided)],
        Judge(static _ => { }).Where(static check => check.Outcome != CheckOutcome.Held).Select(static check => (check.Name, check.Outcome)));

    private static void AssertBroken(Action<RecordedRun> more, string check, string named)
    {
        var broken = Assert.Single(Judge(more), static one => one.Outcome != CheckOutcome.Held);
        Assert.Equal(($"Queue: {check}", CheckOutcome.Broken), (broken.Name, broken.Outcome));
        Assert.Contains(named, Assert.Single(broken.Examples), StringComparison.Ordinal);
    }

    private static IReadOnlyList<CheckResult> Judge(Action<RecordedRun> more)
    {
        using var run = RecordedRun.Good(run => more(run.WorkOnTwo()));
        return run.Judge().Summary.Checks;
    }

    private static void Tell(RecordedRun run, string story, int letters)
    {
        foreach (var words in story.Split(", ", StringSplitOptions.RemoveEmptyEntries).Select(static step => step.Split(' ')))
        {
            var outcome = words.Length > 2 ? Enum.Parse<Outcome>(words[2]) : Outcome.Ok;
            run.Work(words[0], 2, long.Parse(words[1], CultureInfo.InvariantCulture), outcome);
        }

        run.EndWork(3, [.. Enumerable.Repeat(2L, letters)]);
    }
}
