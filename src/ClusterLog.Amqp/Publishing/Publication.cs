using ClusterLog.Amqp.Messages;

namespace ClusterLog.Amqp.Publishing;

/// <summary>A received message, and the memory that it counts for.</summary>
internal readonly record struct Publication(Message Message, bool IsMandatory, int Bytes);
