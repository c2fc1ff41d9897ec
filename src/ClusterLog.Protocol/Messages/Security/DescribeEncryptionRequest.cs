using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Asks one broker how its data directories, and the tiered partitions that it leads, are encrypted.</summary>
internal sealed record DescribeEncryptionRequest()
    : IRequest<DescribeEncryptionRequest, DescribeEncryptionResponse>
{
    public static ApiKey Api => ApiKey.DescribeEncryption;

    public static short Version => 1;

    public static int FieldCount => 0;

    public static DescribeEncryptionRequest Read(ref WireReader reader) => new();

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
