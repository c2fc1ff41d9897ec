using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Joining;

/// <summary>Log messages about brokers that join and leave: ids 4600 to 4699.</summary>
internal static partial class JoiningLog
{
    [LoggerMessage(4600, LogLevel.Information,
        "Broker {Broker} at {Address} is joining the cluster (metadata replica incarnation {Incarnation})")]
    public static partial void JoinGranted(this ILogger logger, int broker, string address, uint incarnation);

    [LoggerMessage(4601, LogLevel.Warning, "Refused the join request of broker {Broker} at {Address}: {Reason}")]
    public static partial void JoinRefused(this ILogger logger, int broker, string address, string reason);

    [LoggerMessage(4602, LogLevel.Information,
        "Broker {Broker} joined cluster {ClusterId} (metadata replica incarnation {Incarnation})")]
    public static partial void Joined(this ILogger logger, int broker, string clusterId, uint incarnation);

    [LoggerMessage(4603, LogLevel.Warning,
        "Broker {Broker} cannot join through {Address}: {Reason}. Retrying; logged again only if the reason changes.")]
    public static partial void JoinRetried(this ILogger logger, int broker, string address, string reason);

    [LoggerMessage(4604, LogLevel.Information, "The cluster has id {ClusterId}")]
    public static partial void ClusterNamed(this ILogger logger, string clusterId);

    [LoggerMessage(4605, LogLevel.Information, "Changing the metadata voters from brokers {Before} to {Voters}")]
    public static partial void VotersChosen(this ILogger logger, string voters, string before);

    [LoggerMessage(4606, LogLevel.Warning, "Cannot change the members of the metadata log; retrying: {Reason}")]
    public static partial void KeeperRetried(this ILogger logger, string reason);

    [LoggerMessage(4607, LogLevel.Error, "Maintaining the members of the metadata log failed; retrying")]
    public static partial void KeeperFailed(this ILogger logger, Exception exception);

    [LoggerMessage(4608, LogLevel.Information,
        "Broker {Broker} cannot reach the metadata leader and learned of members {Members} from broker {Peer}, which "
        + "has metadata entry {Version}; this broker has entry {OwnVersion}")]
    public static partial void MembersFound(
        this ILogger logger, int broker, string members, int peer, LogIndex version, LogIndex ownVersion);

    [LoggerMessage(4609, LogLevel.Error, "Discovery of cluster members failed and has stopped. Restart this broker.")]
    public static partial void FindingEnded(this ILogger logger, Exception exception);
}
