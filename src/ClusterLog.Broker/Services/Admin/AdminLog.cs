using ClusterLog.Protocol.Text;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Log messages about administrative requests: ids 5330 to 5339.</summary>
internal static partial class AdminLog
{
    /// <param name="subject">Such as "Topic 'orders'".</param>
    public static void WarnIfEven(this ILogger logger, string subject, int replicas)
    {
        if (ReplicaAdvice.Warning(subject, replicas) is { } warning)
        {
            EvenReplicaCount(logger, warning);
        }
    }

    [LoggerMessage(5331, LogLevel.Information,
        "Created topic '{Topic}' with 3 replicas instead of the requested 2, so that it tolerates a broker failure")]
    public static partial void ThirdReplicaAdded(this ILogger logger, string topic);

    [LoggerMessage(5332, LogLevel.Warning,
        "Stored the Kafka quota {Quota}, which is not enforced. Only the byte rates of users are")]
    public static partial void QuotaNotEnforced(this ILogger logger, string quota);

    [LoggerMessage(5333, LogLevel.Warning,
        "Kafka client {Client} is waiting for topic '{Topic}', which does not exist. Create the topic, or set "
        + "Kafka.AutoCreateTopics")]
    public static partial void TopicNotAutoCreated(this ILogger logger, string client, string topic);

    [LoggerMessage(5334, LogLevel.Warning,
        "Kafka client {Client} is waiting for topic '{Topic}', which cannot be created: {Reason}")]
    public static partial void AutoCreationRefused(this ILogger logger, string client, string topic, string reason);

    [LoggerMessage(5330, LogLevel.Warning, "{Warning}")]
    private static partial void EvenReplicaCount(ILogger logger, string warning);
}
