using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Changes users, ACLs or quotas.</summary>
/// <remarks>
/// <code>
/// changeId   i64    random and not 0; a retry repeats it
/// change     array  see <see cref="SecurityFields"/>
/// timeoutMs  int    how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record AlterSecurityRequest(
    long ChangeId, SecurityChange Change, int TimeoutMs)
    : IRequest<AlterSecurityRequest, AlterSecurityResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.AlterSecurity;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static AlterSecurityRequest Read(ref WireReader reader) =>
        new(reader.ReadInt64(), SecurityFields.ReadChange(ref reader), reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(ChangeId);
        SecurityFields.Write(ref writer, Change);
        writer.Write(TimeoutMs);
    }
}
