using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <summary>Log messages of the broker as a whole: ids 5100 to 5199.</summary>
internal static partial class HostingLog
{
    [LoggerMessage(5100, LogLevel.Information, "Broker {Broker} of cluster {Cluster} started: clients {Client}, peers {Peer}, HTTP {Http}, data in {Directory}")]
    public static partial void BrokerStarted(
        this ILogger logger, int broker, string cluster, string client, string peer, string http, string directory);

    [LoggerMessage(5101, LogLevel.Information,
        "Broker {Broker} is stopping: transferring leadership from {Groups} replicas")]
    public static partial void BrokerStopping(this ILogger logger, int broker, int groups);

    [LoggerMessage(5102, LogLevel.Information, "Broker {Broker} has stopped")]
    public static partial void BrokerStopped(this ILogger logger, int broker);

    [LoggerMessage(5103, LogLevel.Critical, "Broker {Broker} failed and must stop")]
    public static partial void BrokerFailed(this ILogger logger, int broker, Exception exception);

    [LoggerMessage(5104, LogLevel.Debug, "Starting the replica of {Topic}/{Partition} (segments/{Group})")]
    public static partial void ReplicaStarted(this ILogger logger, string topic, int partition, GroupId group);

    [LoggerMessage(5105, LogLevel.Information, "Removing the replica of {Partition}: its topic was deleted")]
    public static partial void ReplicaRemoved(this ILogger logger, GroupId Group, string partition);

    [LoggerMessage(5107, LogLevel.Information,
        "Stopping the replica of {Partition}: a new replica on this broker replaces it")]
    public static partial void ReplicaMovedAway(
        this ILogger logger, ReplicaId Replica, GroupId Group, string partition);

    [LoggerMessage(5106, LogLevel.Warning, "Cannot register broker {Broker} with the cluster")]
    public static partial void RegistrationFailed(this ILogger logger, int broker, Exception exception);

    [LoggerMessage(5110, LogLevel.Information,
        "Removing the local data of {Partition}: it moved to other brokers while this broker was down")]
    public static partial void ReplicaLeftBehind(this ILogger logger, GroupId Group, string partition);

    [LoggerMessage(5109, LogLevel.Debug,
        "Not starting the replica of {Partition}: the data on disk belongs to a newer replica")]
    public static partial void ReplicaSucceeded(
        this ILogger logger, ReplicaId Replica, GroupId Group, string partition);

    [LoggerMessage(5185, LogLevel.Error, "A check of paths or replicas failed and has stopped. Restart this broker.")]
    public static partial void CheckEnded(this ILogger logger, Exception exception);

    [LoggerMessage(5186, LogLevel.Warning,
        "Ignoring PeerAdvertised ({Advertised}), because it is a wildcard, another founder's address, or not in this "
        + "broker's certificate. Advertising {Address} instead.")]
    public static partial void PeerAdvertisedIgnored(this ILogger logger, ListenAddress advertised, string address);
}
