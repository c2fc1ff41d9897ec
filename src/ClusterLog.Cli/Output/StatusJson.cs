using System.Text.Json.Serialization;
using ClusterLog.Client;
using ClusterLog.Client.Managing;

namespace ClusterLog.Cli.Output;

/// <summary>The cluster, as `cluster status` writes it.</summary>
internal sealed record StatusJson(
    string ClusterId,
    int? ControllerId,
    bool IsHealthy,
    IReadOnlyList<string> Problems,
    TotalsJson Totals,
    IReadOnlyList<BrokerJson> Brokers,
    IReadOnlyList<GroupJson> Groups,
    int GroupsLeftOut,
    IReadOnlyList<string> Unanswered)
{
    /// <summary>The cluster's unique id; left out if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? UniqueId { get; init; }

    /// <summary>Takes over what the client told, with the verdict.</summary>
    public static StatusJson From(ClusterStatus status, ClusterHealth health, StatusSelection selection) => new(
        status.ClusterId,
        status.ControllerId?.Value,
        health.IsHealthy,
        health.Problems,
        TotalsJson.From(status.Totals),
        [.. status.Brokers.Select(BrokerJson.From)],
        [.. selection.Groups.Select(group => GroupJson.From(group, health.Conditions[group.GroupId]))],
        selection.LeftOut,
        [.. status.Unanswered.Take(StatusSelection.GroupsMax).Select(static partition => partition.ToString())])
    {
        UniqueId = status.UniqueId,
    };
}

/// <summary>The partitions, counted; times are null where there is none, or nobody tells.</summary>
internal sealed record TotalsJson(
    int Partitions,
    int Leaderless,
    int UnderReplicated,
    int Failed,
    int Lost,
    int Unanswered,
    long EntriesBehind,
    long BytesBehind,
    double? LeaderlessSeconds)
{
    /// <summary>Takes over what the client told.</summary>
    public static TotalsJson From(ClusterTotals totals) => new(
        totals.Partitions,
        totals.Leaderless,
        totals.UnderReplicated,
        totals.Failed,
        totals.Lost,
        totals.Unanswered,
        totals.EntriesBehind,
        totals.BytesBehind,
        totals.LeaderlessFor?.TotalSeconds);
}

/// <summary>A broker.</summary>
internal sealed record BrokerJson(
    int Id,
    string Address,
    string PeerAddress,
    string HttpAddress,
    bool IsReachable,
    string? Version,
    double? UptimeSeconds,
    string? Error,
    string Rack,
    string State,
    bool? IsReady,
    IReadOnlyList<string> Reasons)
{
    /// <summary>Takes over what the client told.</summary>
    public static BrokerJson From(BrokerStatus broker) => new(
        broker.Id.Value,
        broker.Address,
        broker.PeerAddress,
        broker.HttpAddress,
        broker.IsReachable,
        broker.Version,
        broker.Uptime?.TotalSeconds,
        broker.Error,
        broker.Rack,
        broker.IsDraining ? "draining" : "active",
        broker.IsReady,
        broker.Reasons);
}

/// <summary>
/// A Raft group; the topic is null for the cluster's metadata. The state is one of <see cref="GroupCondition"/>.
/// </summary>
internal sealed record GroupJson(
    long GroupId,
    string? Topic,
    int Partition,
    int? Leader,
    long Term,
    string State,
    IReadOnlyList<ReplicaJson> Replicas,
    bool IsUnderReplicated,
    double? LedSeconds,
    double? LeaderlessSeconds,
    IReadOnlyList<FollowerJson> Followers)
{
    /// <summary>Takes over what the client told.</summary>
    public static GroupJson From(GroupStatus group, GroupCondition condition) => new(
        group.GroupId,
        group.Topic,
        group.Partition,
        group.Leader?.Value,
        group.Term,
        StatusText.State(condition),
        [.. group.Replicas.Select(ReplicaJson.From)],
        group.IsUnderReplicated,
        group.LedFor?.TotalSeconds,
        group.LeaderlessFor?.TotalSeconds,
        [.. group.Followers.Select(FollowerJson.From)]);
}

/// <summary>A member of a group as its leader sees it, whether its own broker answers or not.</summary>
internal sealed record FollowerJson(
    int BrokerId, bool IsVoter, bool IsFed, long EntriesBehind, long BytesBehind, bool IsInSync)
{
    /// <summary>Takes over what the client told.</summary>
    public static FollowerJson From(FollowerStatus follower) => new(
        follower.BrokerId.Value,
        follower.IsVoter,
        follower.IsFed,
        follower.EntriesBehind,
        follower.BytesBehind,
        follower.IsInSync);
}

/// <summary>
/// A replica; the last offset is null while it has no record, and the lag while the leader does not answer.
/// </summary>
internal sealed record ReplicaJson(
    int BrokerId,
    string Role,
    long CommitIndex,
    long AppliedIndex,
    long LastIndex,
    long? LastOffset,
    long NextOffset,
    long? Lag,
    string Checksum,
    long SizeBytes)
{
    /// <summary>Takes over what the client told.</summary>
    public static ReplicaJson From(ReplicaStatus replica) => new(
        replica.BrokerId.Value,
        replica.Role.ToString().ToLowerInvariant(),
        replica.Commit,
        replica.Applied,
        replica.LastIndex,
        replica.NextOffset.Value == 0 ? null : replica.NextOffset.Value - 1,
        replica.NextOffset.Value,
        replica.Lag,
        StatusText.Checksum(replica.Checksum),
        replica.SizeBytes);
}
