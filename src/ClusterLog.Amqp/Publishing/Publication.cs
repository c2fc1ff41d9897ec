using ClusterLog.Amqp.Messages;

namespace ClusterLog.Amqp.Publishing;

/// <summary>A received message, and the memory that it counts for.</summary>
internal readonly record struct Publication(Message Message, bool IsMandatory, int Bytes)
{
    /// <summary>The memory of a large body, which <see cref="Bytes"/> leaves out; null for a small one.</summary>
    public IncomingBodies.Reservation? Large { get; init; }
}
