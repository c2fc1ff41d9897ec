using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Replication.Peers;

/// <summary>Log messages of the peers area; ids 4000 to 4499.</summary>
internal static partial class PeerLog
{
    /// <summary>Operators filter on it, so it does not follow the namespace.</summary>
    public const string Category = "ClusterLog.Broker.Peers.PeerMesh";

    [LoggerMessage(4000, LogLevel.Information, "Connected to broker {Peer} at {EndPoint}")]
    public static partial void Connected(ILogger logger, ReplicaId peer, string endPoint);

    [LoggerMessage(4001, LogLevel.Warning, "Connection to broker {Peer} ended: {Reason}")]
    public static partial void Disconnected(ILogger logger, ReplicaId peer, string reason);

    [LoggerMessage(4002, LogLevel.Warning,
        "Cannot reach broker {Peer} at {EndPoint}: {Reason}. Retrying; logged again only if the reason changes.")]
    public static partial void NotReached(
        ILogger logger, ReplicaId peer, PeerAddress Address, ListenAddress endPoint, string reason);

    [LoggerMessage(4003, LogLevel.Warning,
        "Connection from {EndPoint} refused: {Reason}. Repeats are logged at debug level.")]
    public static partial void Refused(ILogger logger, string endPoint, string reason);

    [LoggerMessage(4004, LogLevel.Debug, "Connection from {EndPoint} refused: {Reason}")]
    public static partial void RefusedAgain(ILogger logger, string endPoint, string reason);

    [LoggerMessage(4005, LogLevel.Error, "Handling a message from broker {Peer} failed; closing the connection")]
    public static partial void HandlerFailed(ILogger logger, ReplicaId peer, Exception exception);

    [LoggerMessage(4006, LogLevel.Error,
        "Dropped a replication message ({Message}) of {Partition} to broker {Peer}: it needs up to {Size} bytes, and "
        + "Limits.PeerFrameBytesMax is {Max}")]
    public static partial void FrameTooLarge(
        ILogger logger, string message, GroupId Group, string partition, ReplicaId peer, long size, int max);

    [LoggerMessage(4007, LogLevel.Error, "The connection loop for broker {Peer} failed; restarting it")]
    public static partial void DialLoopFailed(ILogger logger, ReplicaId peer, Exception exception);

    [LoggerMessage(4008, LogLevel.Information,
        "Broker {Peer} is suspected to be down: nothing received for {SilenceMs} ms")]
    public static partial void Suspected(ILogger logger, ReplicaId peer, long silenceMs);

    [LoggerMessage(4009, LogLevel.Warning,
        "The link to broker {Peer} is saturated at {MegabytesPerSecond:F1} MB/s (round trip {RoundTripMs:F1} ms); "
        + "producers and catch-up wait for it")]
    public static partial void Saturated(ILogger logger, ReplicaId peer, double megabytesPerSecond, double roundTripMs);

    [LoggerMessage(4010, LogLevel.Information, "The link to broker {Peer} is no longer saturated")]
    public static partial void NoLongerSaturated(ILogger logger, ReplicaId peer);
}
