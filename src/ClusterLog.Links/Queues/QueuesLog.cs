using Microsoft.Extensions.Logging;

namespace ClusterLog.Links.Queues;

/// <summary>Log messages about copying queues: ids 9585 to 9599.</summary>
internal static partial class QueuesLog
{
    [LoggerMessage(9585, LogLevel.Warning, "Link '{Link}' cannot copy the queue progress of {Partition}: {Reason}")]
    public static partial void ProgressNotCopied(this ILogger logger, string link, string partition, string reason);

    [LoggerMessage(
        9586,
        LogLevel.Warning,
        "Link '{Link}' cannot create the dead-letter topic '{Topic}' of subscription '{Subscription}'. Its dead "
            + "letters wait until you create it. {Reason}")]
    public static partial void DeadLetterTopicNotCreated(
        this ILogger logger, string link, string topic, string subscription, string reason);
}
