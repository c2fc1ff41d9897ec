using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads the cluster metadata for a backup, including every change committed before the request.</summary>
internal sealed record ExportClusterRequest()
    : IRequest<ExportClusterRequest, ExportClusterResponse>
{
    public static ApiKey Api => ApiKey.ExportCluster;

    public static short Version => 1;

    public static int FieldCount => 0;

    /// <summary>Optional. Set for a backup that is not encrypted.</summary>
    public bool OmitsSecrets { get; init; }

    public int AppendedFieldCount => OmitsSecrets ? 1 : 0;

    public static ExportClusterRequest Read(ref WireReader reader) => new();

    public static ExportClusterRequest ReadAppended(ExportClusterRequest fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        left--;
        return fields with { OmitsSecrets = reader.ReadBoolean() };
    }

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        if (OmitsSecrets)
        {
            writer.Write(OmitsSecrets);
        }
    }
}
