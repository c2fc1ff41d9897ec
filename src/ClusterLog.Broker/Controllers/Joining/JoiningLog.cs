using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Joining;

/// <summary>Log messages about brokers that join and leave: ids 4600 to 4699.</summary>
internal static partial class JoiningLog
{
    [LoggerMessage(4600, LogLevel.Information, "Broker {Broker} at {Address} joins the cluster as replica {Incarnation} of the metadata")]
    public static partial void JoinGranted(this ILogger logger, int broker, string address, uint incarnation);

    [LoggerMessage(4601, LogLevel.Warning, "Broker {Broker} at {Address} asks to join and is refused: {Reason}")]
    public static partial void JoinRefused(this ILogger logger, int broker, string address, string reason);

    [LoggerMessage(4602, LogLevel.Information, "Broker {Broker} has joined cluster {ClusterId} as replica {Incarnation} of the metadata")]
    public static partial void Joined(this ILogger logger, int broker, string clusterId, uint incarnation);

    [LoggerMessage(4603, LogLevel.Warning, "Broker {Broker} asks to join and has no success at {Address}: {Reason}. It is tried again, and this is not repeated until the reason changes")]
    public static partial void JoinRetried(this ILogger logger, int broker, string address, string reason);

    [LoggerMessage(4604, LogLevel.Information, "The cluster has id {ClusterId}")]
    public static partial void ClusterNamed(this ILogger logger, string clusterId);

    [LoggerMessage(4605, LogLevel.Information, "Brokers {Voters} are to vote on the metadata, instead of {Before}")]
    public static partial void VotersChosen(this ILogger logger, string voters, string before);

    [LoggerMessage(4606, LogLevel.Warning, "The metadata's members could not be changed, and it is tried again: {Reason}")]
    public static partial void KeeperRetried(this ILogger logger, string reason);

    [LoggerMessage(4607, LogLevel.Error, "The loop that keeps the metadata's members failed and goes on")]
    public static partial void KeeperFailed(this ILogger logger, Exception exception);

    [LoggerMessage(4608, LogLevel.Information, "Broker {Broker} does not meet the leader of the metadata, and learns of members {Members}: broker {Peer} has the metadata up to entry {Version}, this one up to {OwnVersion}")]
    public static partial void MembersFound(
        this ILogger logger, int broker, string members, int peer, LogIndex version, LogIndex ownVersion);

    [LoggerMessage(4609, LogLevel.Error, "This broker does not ask its peers for members that it lacks any more until it is started again")]
    public static partial void FindingEnded(this ILogger logger, Exception exception);
}
