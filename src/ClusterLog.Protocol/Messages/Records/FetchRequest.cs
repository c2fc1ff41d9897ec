using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Reads record batches from partitions that the broker leads. It is answered as soon as minBytes can be returned, or
/// any partition has an error, or maxWaitMs have passed.
/// </summary>
/// <remarks>
/// <code>
/// maxWaitMs   int                      how long to wait for minBytes; 0 = do not wait
/// minBytes    int                      of batches, over all partitions
/// maxBytes    int                      of batches, over all partitions
/// partitions  array of FetchPartition
/// rack        str                      appended
/// </code>
/// </remarks>
internal readonly record struct FetchRequest(
    int MaxWaitMs, int MinBytes, int MaxBytes, IReadOnlyList<FetchPartition> Partitions)
    : IRequest<FetchRequest, FetchResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.Fetch;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <summary>The consumer's rack, to read from a follower there; null to read only from leaders.</summary>
    public string? Rack { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => Rack is null ? 0 : 1;

    /// <inheritdoc/>
    public static FetchRequest Read(ref WireReader reader) => Read(ref reader, []);

    /// <inheritdoc/>
    public static FetchRequest ReadAppended(FetchRequest fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        left--;
        return fields with { Rack = reader.ReadName() };
    }

    /// <summary>As <see cref="RequestFrame.TryReadBody"/>, with an empty list of the caller's for the partitions.</summary>
    public static bool TryReadBody(
        ref WireReader reader, in RequestHeader header, List<FetchPartition> partitions, out FetchRequest body)
    {
        var left = header.BodyFields - FieldCount;
        body = WireArray.HasBody(ref reader, header.BodyFields, FieldCount) ? ReadAppended(Read(ref reader, partitions), ref reader, ref left) : default;
        return WireArray.TryEndBody(ref reader, left);
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(MaxWaitMs);
        writer.Write(MinBytes);
        writer.Write(MaxBytes);
        WireList.Write(ref writer, frame, Partitions);
        if (Rack is not null)
        {
            writer.Write(Rack);
        }
    }

    private static FetchRequest Read(ref WireReader reader, List<FetchPartition> partitions) =>
        new(reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt32(), WireList.ReadInto(ref reader, partitions));
}
