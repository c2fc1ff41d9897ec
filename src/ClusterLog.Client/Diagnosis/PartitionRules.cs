using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Diagnosis;

/// <summary>Finds a missing controller, and partitions that lack a leader or replicas.</summary>
internal static class PartitionRules
{
    public const string Leaderless = "partitions-leaderless";
    public const string Stopped = "replicas-stopped";
    public const string UnderReplicated = "partitions-under-replicated";

    private const int NamedMax = 5;

    /// <summary>How long an election or a new topic may take. A broker's readiness waits as long.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    public static IEnumerable<Finding> Check(ClusterStatus status) =>
        CheckLeaders(status).Concat(CheckReplicas(status));

    private static IEnumerable<Finding> CheckLeaders(ClusterStatus status)
    {
        var up = status.Brokers.Where(static broker => broker.IsReachable).ToList();
        var silent = status.Brokers.Where(static broker => !broker.IsReachable && broker.HasPeers).ToList();
        if (!up.Concat(silent).Any(broker => broker.Id == status.ControllerId))
        {
            var evidence = $"{up.Count} of {status.Brokers.Count} brokers answer, and none leads the metadata";
            yield return new(Severity.Critical, "no-controller", Subject.Cluster, "There is no controller", evidence)
            {
                Advice = "Topics and accounts cannot change until a majority of the brokers is back. Never empty a "
                    + "data directory. If most disks are lost, see `clusterlog-server recover --help`.",
            };
        }

        // A broker that runs but has not answered may lead the rest.
        var leaderless = silent.Count > 0 ? 0 : CountLeaderless(up);
        var hasLasted = status.Groups.Any(static group => group.LeaderlessFor >= Grace);
        if (leaderless > 0 && (!IsSettled(status) || hasLasted))
        {
            var summary = $"{Are(leaderless, "partition")} without a leader";
            var evidence = Name(status, static group => group.Leader is null) ?? "no broker that answers leads them";
            yield return new(Severity.Critical, Leaderless, Subject.Cluster, summary, evidence)
            {
                Advice = "They wait for a majority of their replicas, so bring back the brokers that hold those. "
                    + "Their queues, groups and transactions were not checked.",
                Command = "clusterlog cluster status",
            };
        }
    }

    private static IEnumerable<Finding> CheckReplicas(ClusterStatus status)
    {
        var up = status.Brokers.Where(static broker => broker.IsReachable).ToList();
        var failed = up.Sum(static broker => broker.Summary?.Failed ?? 0);
        if (failed > 0)
        {
            var brokers = up.Where(static broker => broker.Summary?.Failed > 0).Select(static broker => broker.Id);
            var names = Name(status, HasFailedReplica);
            var evidence = $"{names ?? "replicas"} on broker {string.Join(", ", brokers)}";
            yield return new(Severity.Critical, Stopped, Subject.Cluster, $"{Are(failed, "replica")} stopped", evidence)
            {
                Advice = "A disk or its data has failed, and the broker's log says how. Restart it on its machine.",
                Command = ProblemRules.RestartCommand,
            };
        }

        var behind = up.Sum(static broker => broker.Summary?.UnderReplicated ?? 0);
        var hasLasted = status.Groups.Any(static group => group.IsUnderReplicated && group.LedFor >= Grace);
        if (behind > 0 && (!IsSettled(status) || hasLasted))
        {
            var summary = $"{Are(behind, "partition")} under-replicated";
            yield return new(Severity.Warning, UnderReplicated, Subject.Cluster, summary, DescribeMissing(status))
            {
                Advice = "Stop no other broker until that one is back and has caught up.",
            };
        }

        if (status.TopicsLackingReplicas is { Count: > 0 } topics)
        {
            var summary = $"{Are(topics.Count, "topic")} waiting for replicas on added brokers";
            var evidence = HumanFormat.List(topics, NamedMax);
            yield return new(Severity.Warning, "replicas-pending", Subject.Cluster, summary, evidence)
            {
                Advice = "The controller adds them by itself. If this stays, see what holds up their moves.",
                Command = "clusterlog partition moves",
            };
        }
    }

    private static bool IsSettled(ClusterStatus status) =>
        status.Brokers.All(static broker => broker.IsReachable && broker.IsReady != false);

    /// <summary>Counting leaders also finds the partitions whose replicas are all down.</summary>
    private static long CountLeaderless(List<BrokerStatus> up)
    {
        if (up.Count == 0 || up.Exists(static broker => broker.Summary is null))
        {
            return 0;
        }

        // A broker that has lost its metadata knows of no partition, and must not hide what the others know.
        var known = up.Select(static broker => broker.Summary!.Partitions).Where(static count => count > 0);
        return known.DefaultIfEmpty().Min() - up.Sum(static broker => broker.Summary!.Leaders);
    }

    private static string DescribeMissing(ClusterStatus status)
    {
        var brokers = status.Groups.SelectMany(static group => group.Followers)
            .Where(static follower => follower.IsVoter ? !follower.IsFed : follower.IsRefilling)
            .Select(static follower => follower.BrokerId.Value)
            .Distinct()
            .Order();
        return Name(status, static group => group.IsUnderReplicated) is { } names
            ? $"out of sync on broker {string.Join(", ", brokers)}: {names}"
            : "a replica is down or catching up";
    }

    /// <summary>Null if there is none. These are examples: the status lists only some partitions.</summary>
    private static string? Name(ClusterStatus status, Func<GroupStatus, bool> where)
    {
        var names = status.Groups
            .Where(group => group.Topic is not null && where(group))
            .Select(static group => $"{group.Topic}/{group.Partition}")
            .ToList();
        if (names.Count == 0)
        {
            return null;
        }

        return string.Join(", ", names.Take(NamedMax)) + (names.Count > NamedMax ? " and others" : "");
    }

    private static bool HasFailedReplica(GroupStatus group) =>
        group.Replicas.Any(static replica => replica.Role == ReplicaRole.Failed);

    private static string Are(long count, string noun) =>
        HumanFormat.Count(count, noun) + (count == 1 ? " is" : " are");
}
