using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Services;

/// <summary>Log messages of schema validation: ids 5450 to 5459.</summary>
internal static partial class ValidationLog
{
    [LoggerMessage(5450, LogLevel.Warning, "Refused a record from {Client}: {Reason}")]
    public static partial void RecordRefused(this ILogger logger, string client, string reason);

    [LoggerMessage(5451, LogLevel.Error, "Schema validation of a batch for {Partition} failed")]
    public static partial void ValidationFaulted(this ILogger logger, string partition, Exception exception);
}
