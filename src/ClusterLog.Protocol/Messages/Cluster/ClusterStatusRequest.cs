using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Asks one broker what it knows of the cluster, and of its own replicas. Who wants all replicas asks every broker.
/// </summary>
/// <remarks>
/// <code>
/// topics        array of str  appended; list only the replicas of these topics, and add a summary
/// unhealthyMax  int           appended with it; also list up to this many failed, leaderless or under-replicated replicas per shard
/// </code>
/// </remarks>
internal sealed record ClusterStatusRequest() : IRequest<ClusterStatusRequest, ClusterStatusResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.ClusterStatus;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 0;

    /// <summary>Null lists every replica, as older brokers always do.</summary>
    public IReadOnlyList<string>? Topics { get; init; }

    public int UnhealthyMax { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => Topics is null ? 0 : 2;

    /// <inheritdoc/>
    public static ClusterStatusRequest Read(ref WireReader reader) => new();

    /// <inheritdoc/>
    public static ClusterStatusRequest ReadAppended(ClusterStatusRequest fields, ref WireReader reader, ref int left)
    {
        if (left < 2)
        {
            return fields;
        }

        left -= 2;
        return fields with { Topics = WireList.ReadStrings(ref reader), UnhealthyMax = reader.ReadInt32() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        if (Topics is not null)
        {
            WireList.WriteStrings(ref writer, Topics);
            writer.Write(UnhealthyMax);
        }
    }
}
