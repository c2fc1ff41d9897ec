using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The cluster-wide part of a backup.</summary>
/// <remarks>
/// <code>
/// state                    bin                     opaque, for RestoreCluster
/// isEncrypted              bool                    whether this broker encrypts its data
/// groupCoordinators        int
/// transactionCoordinators  int
/// topics                   array of ExportedTopic
/// omittedSecrets           int                     optional; absent if the state has its secrets
/// </code>
/// </remarks>
internal sealed record ExportClusterResponse(
    ReadOnlySequence<byte> State, bool IsEncrypted, int GroupCoordinators, int TransactionCoordinators, IReadOnlyList<ExportedTopic> Topics)
    : IWireFields<ExportClusterResponse>
{
    public static int FieldCount => 5;

    public int? OmittedSecrets { get; init; }

    public int AppendedFieldCount => OmittedSecrets is null ? 0 : 1;

    public static ExportClusterResponse Read(ref WireReader reader) =>
        new(reader.ReadBinary(), reader.ReadBoolean(), reader.ReadInt32(), reader.ReadInt32(), WireList.Read<ExportedTopic>(ref reader));

    public static ExportClusterResponse ReadAppended(ExportClusterResponse fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        left--;
        return fields with { OmittedSecrets = reader.ReadInt32() };
    }

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.WriteBulk(ref writer, frame, State);
        writer.Write(IsEncrypted);
        writer.Write(GroupCoordinators);
        writer.Write(TransactionCoordinators);
        WireList.Write(ref writer, frame, Topics);
        if (OmittedSecrets is { } count)
        {
            writer.Write(count);
        }
    }
}
