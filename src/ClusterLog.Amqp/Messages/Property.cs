namespace ClusterLog.Amqp.Messages;

/// <summary>The basic properties in wire order.</summary>
internal enum Property
{
    ContentType,
    ContentEncoding,
    Headers,
    DeliveryMode,
    Priority,
    CorrelationId,
    ReplyTo,
    Expiration,
    MessageId,
    Timestamp,
    Type,
    UserId,
    AppId,
    ClusterId,
}
