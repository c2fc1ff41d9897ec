using System.Net;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Redis.Connections;

/// <summary>What Redis connections log.</summary>
internal static partial class ConnectionLog
{
    [LoggerMessage(9600, LogLevel.Debug, "Closed the Redis connection from {Address}: {Reason}")]
    public static partial void Closed(this ILogger logger, IPEndPoint address, string reason);

    [LoggerMessage(9601, LogLevel.Error, "The Redis connection from {Address} failed unexpectedly")]
    public static partial void Failed(this ILogger logger, Exception error, IPEndPoint address);
}
