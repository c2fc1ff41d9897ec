namespace ClusterLog.Amqp.Wire;

/// <summary>A large body that an <see cref="Outbox"/> frames as it sends it, instead of copying it whole.</summary>
/// <param name="Position">The length of the buffered frames that precede it.</param>
/// <param name="Channel">The channel of its frames.</param>
/// <param name="Bytes">The body.</param>
/// <param name="FrameBytesMax">The connection's frame_max.</param>
internal sealed record OutgoingBody(int Position, int Channel, ReadOnlyMemory<byte> Bytes, int FrameBytesMax)
{
    /// <summary>Called when it has been sent or discarded.</summary>
    public Action? OnSent { get; set; }
}
