using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Something that was to become of a record.</summary>
/// <remarks>
/// <code>
/// entry       u64            the log entry by which it did; of leases their token
/// kind        WorkEventKind
/// atMs        i64            Unix ms by the clock of the leader
/// token       u64            of the lease that it is about; 0 = none
/// untilMs     i64            Unix ms: until when the lease lasts, or from when on the record comes again; else 0
/// deliveries  int            of a lease how often the record was given out, this time included; else 0
/// text        str            of a lease who has it, of a failure why; else empty
/// </code>
/// </remarks>
internal sealed record TracedEvent(
    ulong Entry, WorkEventKind Kind, long AtMs, ulong Token, long UntilMs, int Deliveries, string Text)
    : IWireFields<TracedEvent>
{
    /// <inheritdoc/>
    public static int FieldCount => 7;

    /// <inheritdoc/>
    public static TracedEvent Read(ref WireReader reader) => new(
        reader.ReadUInt64(),
        (WorkEventKind)reader.ReadByte(),
        reader.ReadInt64(),
        reader.ReadUInt64(),
        reader.ReadInt64(),
        reader.ReadInt32(),
        reader.ReadString());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Entry);
        writer.Write((byte)Kind);
        writer.Write(AtMs);
        writer.Write(Token);
        writer.Write(UntilMs);
        writer.Write(Deliveries);
        writer.Write(Text);
    }
}
