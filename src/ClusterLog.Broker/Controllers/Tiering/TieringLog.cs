using ClusterLog.Broker.Foundation.Telemetry;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>Log messages of tiered storage: ids 4180 to 4199, 4380 to 4389 and 4987.</summary>
internal static partial class TieringLog
{
    [LoggerMessage(4380, LogLevel.Warning, "Tiered storage: {Operation} failed for {Subject}: {Reason}")]
    public static partial void TieringFailed(this ILogger logger, TieringOperation operation, object subject, string reason);

    [LoggerMessage(4180, LogLevel.Information, "Tiered storage: the store is available again")]
    public static partial void StoreAvailable(this ILogger logger);

    [LoggerMessage(4181, LogLevel.Information, "Tiered storage: accepted the claim; this cluster now owns {Folder}")]
    public static partial void StoreClaimed(this ILogger logger, string folder);

    [LoggerMessage(4987, LogLevel.Information,
        "Tiered storage: {Partition} has a new data key; {Objects} objects will be rewritten")]
    public static partial void DataKeyReplaced(this ILogger logger, object partition, int objects);
}
