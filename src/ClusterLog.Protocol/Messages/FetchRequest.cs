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

    /// <summary>None. Said here, since a value is boxed to ask the default of its interface.</summary>
    public int AppendedFieldCount => 0;

    /// <inheritdoc/>
    public static FetchRequest Read(ref WireReader reader) => Read(ref reader, []);

    /// <summary>As <see cref="RequestFrame.TryReadBody"/>, with an empty list of the caller's for the partitions.</summary>
    public static bool TryReadBody(
        ref WireReader reader, in RequestHeader header, List<FetchPartition> partitions, out FetchRequest body)
    {
        body = WireArray.HasBody(ref reader, header.BodyFields, FieldCount) ? Read(ref reader, partitions) : default;
        return WireArray.TryEndBody(ref reader, header.BodyFields - FieldCount);
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(MaxWaitMs);
        writer.Write(MinBytes);
        writer.Write(MaxBytes);
        WireList.Write(ref writer, frame, Partitions);
    }

    private static FetchRequest Read(ref WireReader reader, List<FetchPartition> partitions) =>
        new(reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt32(), WireList.ReadInto(ref reader, partitions));
}
