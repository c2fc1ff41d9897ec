using ClusterLog.Raft;
using ClusterLog.Raft.Membership;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Replication.Shards;

/// <summary>Log messages of the shards and their replicas: ids 5000 to 5099.</summary>
internal static partial class ShardLog
{
    [LoggerMessage(5000, LogLevel.Critical, "Shard {Shard} failed; the broker must stop")]
    public static partial void ShardStopped(this ILogger logger, int shard, Exception exception);

    [LoggerMessage(5001, LogLevel.Critical,
        "The replica of {Partition} failed at applied index {Applied}, commit index {Commit}, term {Term}. It does "
        + "not vote or acknowledge writes until it is repaired or the broker restarts.")]
    public static partial void ReplicaFailed(
        this ILogger logger,
        GroupId Group,
        string partition,
        LogIndex applied,
        LogIndex commit,
        Term term,
        Exception exception);

    [LoggerMessage(5002, LogLevel.Debug,
        "The leader of {Partition} in term {Term} is {LeaderText}; this replica is {RoleText}")]
    public static partial void LeaderChanged(
        this ILogger logger,
        GroupId Group,
        string partition,
        ReplicaId Leader,
        Term term,
        RaftRole Role,
        string leaderText,
        string roleText);

    [LoggerMessage(5003, LogLevel.Warning, "Cannot read entries of {Partition} from index {First} for broker {Peer}")]
    public static partial void LoadFailed(
        this ILogger logger, GroupId Group, string partition, LogIndex first, ReplicaId peer, Exception exception);

    [LoggerMessage(5300, LogLevel.Information,
        "Changing the replicas of {Partition}, which is assigned to {Brokers}; next step: {Step}")]
    public static partial void MembersChanging(
        this ILogger logger,
        GroupId Group,
        string partition,
        Configuration Before,
        string Assigned,
        ConfigurationChange Change,
        string brokers,
        string step);

    [LoggerMessage(5301, LogLevel.Information,
        "The replicas of {Partition} match the assignment since entry {Index}: {MembersText}")]
    public static partial void MembersReached(
        this ILogger logger,
        GroupId Group,
        string partition,
        Configuration Members,
        LogIndex index,
        string membersText);

    [LoggerMessage(5302, LogLevel.Information,
        "Stopped the replica of {Partition}: the partition moved to other brokers")]
    public static partial void ReplicaLeft(this ILogger logger, ReplicaId Replica, GroupId Group, string partition);

    [LoggerMessage(5004, LogLevel.Information,
        "Installed the leader's snapshot of {Partition} at index {Index}, term {Term} ({Bytes} bytes), because the "
        + "leader's log no longer has the entries that this replica needs")]
    public static partial void SnapshotInstalled(
        this ILogger logger, GroupId Group, string partition, LogIndex index, Term term, int bytes);
}
