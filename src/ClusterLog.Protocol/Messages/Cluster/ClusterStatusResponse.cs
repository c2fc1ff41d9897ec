using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What one broker knows.</summary>
/// <remarks>
/// <code>
/// clusterId      str
/// brokerId       int                     the broker that answers
/// serverVersion  str
/// uptimeMs       i64                     since the broker started
/// controllerId   int                     0 = none known
/// brokers        array of StatusBroker
/// replicas       array of StatusReplica  those of the broker that answers
/// health         StatusHealth            appended; that of the broker that answers
/// lacking        array of str            appended; automatically created topics that are still to gain replicas
/// summary        StatusSummary           appended; only if the request selects topics
/// </code>
/// </remarks>
internal sealed record ClusterStatusResponse(
    string ClusterId,
    int BrokerId,
    string ServerVersion,
    long UptimeMs,
    int ControllerId,
    IReadOnlyList<StatusBroker> Brokers,
    IReadOnlyList<StatusReplica> Replicas)
    : IWireFields<ClusterStatusResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 7;

    /// <summary>How the broker that answers is; null where it is too old to tell.</summary>
    public StatusHealth? Health { get; init; }

    /// <summary>Automatically created topics that are still to gain replicas. Sent only with <see cref="Health"/>.</summary>
    public IReadOnlyList<string> TopicsLackingReplicas { get; init; } = [];

    /// <summary>The broker's totals. Sent only with <see cref="Health"/>.</summary>
    public StatusSummary? Summary { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => Health is null ? 0 : Summary is not null ? 3 : TopicsLackingReplicas.Count == 0 ? 1 : 2;

    /// <inheritdoc/>
    public static ClusterStatusResponse Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadString(),
        reader.ReadInt64(),
        reader.ReadInt32(),
        WireList.Read<StatusBroker>(ref reader),
        WireList.Read<StatusReplica>(ref reader));

    /// <inheritdoc/>
    public static ClusterStatusResponse ReadAppended(
        ClusterStatusResponse fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        fields = fields with { Health = WireArray.Read<StatusHealth>(ref reader) };
        if (left == 0)
        {
            return fields;
        }

        left--;
        fields = fields with { TopicsLackingReplicas = WireList.ReadStrings(ref reader) };
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { Summary = WireArray.Read<StatusSummary>(ref reader) };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(ClusterId);
        writer.Write(BrokerId);
        writer.Write(ServerVersion);
        writer.Write(UptimeMs);
        writer.Write(ControllerId);
        WireList.Write(ref writer, frame, Brokers);
        WireList.Write(ref writer, frame, Replicas);
        if (Health is not null)
        {
            writer.WriteArrayHeader(StatusHealth.FieldCount + Health.AppendedFieldCount);
            Health.Write(ref writer, frame);
            if (AppendedFieldCount > 1)
            {
                WireList.WriteStrings(ref writer, TopicsLackingReplicas);
            }

            if (Summary is not null)
            {
                writer.WriteArrayHeader(StatusSummary.FieldCount);
                Summary.Write(ref writer, frame);
            }
        }
    }
}
