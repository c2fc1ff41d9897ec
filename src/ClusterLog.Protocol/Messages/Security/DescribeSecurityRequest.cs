using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists users, ACLs or quotas.</summary>
/// <remarks>
/// <code>
/// section    int  see <see cref="SecuritySection"/>
/// </code>
/// </remarks>
internal sealed record DescribeSecurityRequest(
    SecuritySection Section)
    : IRequest<DescribeSecurityRequest, DescribeSecurityResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.DescribeSecurity;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static DescribeSecurityRequest Read(ref WireReader reader) =>
        new((SecuritySection)reader.ReadByte());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write((byte)Section);
    }
}
