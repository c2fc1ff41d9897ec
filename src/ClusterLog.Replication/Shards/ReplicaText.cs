using ClusterLog.Raft;
using ClusterLog.Raft.Membership;

namespace ClusterLog.Replication.Shards;

/// <summary>Describes Raft roles, members and membership changes for operators, by broker id.</summary>
internal static class ReplicaText
{
    public static string Leader(ReplicaId leader) => leader.IsNone ? "not known" : $"broker {leader.Value}";

    public static string Role(RaftRole role) => role switch
    {
        RaftRole.Leader => "the leader",
        RaftRole.Follower => "a follower",
        RaftRole.PreCandidate => "asking whether it can win an election",
        _ => "a candidate",
    };

    /// <summary>Returns, for example, "broker 3" or "brokers 1, 2".</summary>
    public static string Brokers(IEnumerable<int> brokers)
    {
        int[] ids = [.. brokers.Distinct()];
        return (ids.Length == 1 ? "broker " : "brokers ") + string.Join(", ", ids);
    }

    public static string Brokers(IEnumerable<ReplicaId> replicas) =>
        Brokers(replicas.Select(static replica => replica.Value));

    public static string Members(Configuration members) => $"voters on {Brokers(members.Voters.ToArray())}"
        + (members.Learners.IsEmpty ? "" : $"; learners on {Brokers(members.Learners.ToArray())}");

    public static string Change(Configuration before, ConfigurationChange change) => change.IsLeave
        ? "complete the previous change"
        : string.Join(" and ", change.Members.Select(step => Step(before, step)));

    private static string Step(Configuration before, MemberChange step) => step.Kind switch
    {
        MemberChangeKind.AddVoter when before.IsLearner(step.Replica) => "promote the learner",
        MemberChangeKind.AddVoter => "add a voter",
        MemberChangeKind.AddLearner when before.IsVoter(step.Replica) => "demote the voter",
        MemberChangeKind.AddLearner => "add a learner",
        MemberChangeKind.Remove => "remove the old replica",
        _ => "update the replica",
    } + $" on broker {step.Replica.Value}";
}
