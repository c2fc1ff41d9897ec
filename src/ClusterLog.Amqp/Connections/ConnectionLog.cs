using System.Net;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Connections;

/// <summary>What AMQP connections log.</summary>
internal static partial class ConnectionLog
{
    [LoggerMessage(9100, LogLevel.Debug, "Closed the AMQP connection from {Address}: {Reason}")]
    public static partial void Closed(this ILogger logger, IPAddress address, string reason);

    [LoggerMessage(9101, LogLevel.Error, "The AMQP connection from {Address} failed unexpectedly")]
    public static partial void Failed(this ILogger logger, Exception error, IPAddress address);
}
