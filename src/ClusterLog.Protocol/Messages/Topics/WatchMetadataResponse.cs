using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What has changed, or nothing when the time was up.</summary>
/// <remarks>
/// <code>
/// source    i64               which life of which broker has answered
/// version   i64               up to where the client knows now; of no meaning but for the same source
/// isWhole   bool              the metadata is all that is asked about, and not only what has changed
/// metadata  MetadataResponse  brokers are empty where none has changed. Of a topic only the partitions that have changed,
///                             unless its createdAt is another one; UnknownTopic where it is gone
/// clusterUniqueId i64               appended
/// uptimeMs  i64               appended
/// </code>
/// </remarks>
internal sealed record WatchMetadataResponse(long Source, long Version, bool IsWhole, MetadataResponse Metadata)
    : IWireFields<WatchMetadataResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <summary>The unique id of the cluster; 0 until it has one.</summary>
    public long ClusterUniqueId { get; init; }

    /// <summary>Time since the broker started, at least 1; 0 unless the client asked for ids.</summary>
    public long UptimeMs { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => UptimeMs > 0 ? 2 : 0;

    /// <inheritdoc/>
    public static WatchMetadataResponse Read(ref WireReader reader) => new(
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadBoolean(),
        WireArray.Read<MetadataResponse>(ref reader));

    /// <inheritdoc/>
    public static WatchMetadataResponse ReadAppended(WatchMetadataResponse fields, ref WireReader reader, ref int left)
    {
        if (left < 2)
        {
            return fields;
        }

        left -= 2;
        return fields with { ClusterUniqueId = reader.ReadInt64(), UptimeMs = reader.ReadInt64() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Source);
        writer.Write(Version);
        writer.Write(IsWhole);
        writer.WriteArrayHeader(MetadataResponse.FieldCount);
        Metadata.Write(ref writer, frame);
        if (UptimeMs > 0)
        {
            writer.Write(ClusterUniqueId);
            writer.Write(UptimeMs);
        }
    }
}
