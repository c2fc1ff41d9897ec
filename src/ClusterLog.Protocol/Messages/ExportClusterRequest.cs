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

    public static ExportClusterRequest Read(ref WireReader reader) => new();

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
