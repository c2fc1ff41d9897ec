using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Services;

/// <summary>Log messages of client connections: ids 5200 to 5299.</summary>
internal static partial class ClientLog
{
    [LoggerMessage(5200, LogLevel.Debug, "Connection {Connection} ended: {Reason}")]
    public static partial void ClientGone(this ILogger logger, string connection, string reason);

    [LoggerMessage(5201, LogLevel.Information, "Closed connection {Connection}: {Reason}")]
    public static partial void ClientClosed(this ILogger logger, string connection, string reason);

    [LoggerMessage(5202, LogLevel.Error, "Request {Api} {CorrelationId} on connection {Connection} failed")]
    public static partial void RequestFaulted(
        this ILogger logger, string api, uint correlationId, string connection, Exception exception);

    [LoggerMessage(5203, LogLevel.Debug, "Connection {Connection} is from client {ClientName} {ClientVersion}")]
    public static partial void ClientShookHands(
        this ILogger logger, string connection, string clientName, string clientVersion);

    [LoggerMessage(5206, LogLevel.Debug,
        "Request {Api} {CorrelationId} on connection {Connection} returned {Error}: {Reason}")]
    public static partial void RequestRefused(
        this ILogger logger, string api, uint correlationId, string connection, ErrorCode error, string reason);

    [LoggerMessage(5205, LogLevel.Error, "A reply on connection {Connection} could not be written")]
    public static partial void ReplyFaulted(this ILogger logger, string connection, Exception exception);

    [LoggerMessage(5204, LogLevel.Debug, "Assigned producer id {ProducerId} to {ProducerName}")]
    public static partial void ProducerStarted(this ILogger logger, long producerId, string producerName);

    [LoggerMessage(5249, LogLevel.Error, "Retention of grown compacted topics is held until this broker restarts")]
    public static partial void TrimOrderFailed(this ILogger logger, Exception exception);
}
