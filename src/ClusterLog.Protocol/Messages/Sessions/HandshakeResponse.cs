using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Tells the client whom it reached, and what holds there.</summary>
/// <remarks>
/// <code>
/// brokerId        int                       the broker, 1 or higher; 0 before a required login
/// clusterId       str                       the cluster; a client that knows another one is lost
/// serverVersion   str                       for people
/// frameBytesMax   int                       the most bytes of a frame to this broker, prefix not counted
/// recordBytesMax  int                       the most bytes of an encoded record
/// apis            array of ApiVersionRange  what the broker serves
/// timeMs          i64                       appended
/// largeBatches    int                       appended
/// </code>
/// </remarks>
internal sealed record HandshakeResponse(
    int BrokerId,
    string ClusterId,
    string ServerVersion,
    int FrameBytesMax,
    int RecordBytesMax,
    IReadOnlyList<ApiVersionRange> Apis)
    : IWireFields<HandshakeResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 6;

    /// <summary>The broker's clock in Unix milliseconds; 0 if absent. Sent with <see cref="HandshakeRequest.WantsIds"/>.</summary>
    public long TimeMs { get; init; }

    /// <summary>How many <see cref="Batches.LargeBatches"/> every broker remembers; 0 if absent.</summary>
    public int LargeBatches { get; init; }

    /// <summary>Whether the broker withholds its identity until the client has logged in and repeats the handshake.</summary>
    public bool NeedsLogin => BrokerId == 0;

    /// <inheritdoc/>
    public int AppendedFieldCount => LargeBatches != 0 ? 2 : TimeMs != 0 ? 1 : 0;

    /// <inheritdoc/>
    public static HandshakeResponse Read(ref WireReader reader) => new(
        reader.ReadInt32(),
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadInt32(),
        WireList.Read<ApiVersionRange>(ref reader));

    /// <inheritdoc/>
    public static HandshakeResponse ReadAppended(HandshakeResponse fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        var known = Math.Min(left, 2);
        left -= known;
        return fields with { TimeMs = reader.ReadInt64(), LargeBatches = known > 1 ? reader.ReadInt32() : 0 };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(BrokerId);
        writer.Write(ClusterId);
        writer.Write(ServerVersion);
        writer.Write(FrameBytesMax);
        writer.Write(RecordBytesMax);
        WireList.Write(ref writer, frame, Apis);
        if (AppendedFieldCount > 0)
        {
            writer.Write(TimeMs);
        }

        if (AppendedFieldCount > 1)
        {
            writer.Write(LargeBatches);
        }
    }
}
