using ClusterLog.Chaos.Brokers;

namespace ClusterLog.Chaos.Tests.Brokers;

public class ElectionLogTests
{
    private const string PreCandidate = "asking whether it can win an election";

    [Fact]
    public void Find_CandidateAfterPreVote_IsAnElection() => Assert.Equal(
        ["orders/0 in term 4"],
        ElectionLog.Find(Line(3, PreCandidate) + Line(4, "a candidate") + Line(4, "the leader")));

    [Fact]
    public void Find_TransferAfterLostPreVote_IsNone() => Assert.Empty(ElectionLog.Find(
        Line(3, PreCandidate) + Line(3, "a follower") + Line(4, "a candidate") + Line(4, "the leader")));

    [Fact]
    public void Find_FirstElectionOfANewPartition_IsNone() =>
        Assert.Empty(ElectionLog.Find(Line(0, PreCandidate) + Line(1, "a candidate")));

    [Fact]
    public void Find_UnknownWording_Throws() =>
        Assert.Throws<InvalidDataException>(static () => ElectionLog.Find("orders/0 has a new leader\n"));

    [Fact]
    public void FindLongestStall_SeveralReports_IgnoresTheirTotals() => Assert.Equal(
        TimeSpan.FromMilliseconds(696),
        ElectionLog.FindLongestStall(
            "Stall: one shard_turn took 696 ms at noon; 19 such stalls took 4752 ms in total\n"
            + "Stall: one gc_pause took 191 ms at noon\n"));

    private static string Line(int term, string role) =>
        $"DBG The leader of orders/0 in term {term} is not known; this replica is {role}\n";
}
