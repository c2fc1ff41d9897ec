using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Creates, updates or deletes a tenant.</summary>
/// <remarks>
/// <code>
/// changeId   i64    random and not 0; a retry repeats it
/// change     array  see <see cref="TenantFields"/>
/// timeoutMs  int    how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record AlterTenantRequest(long ChangeId, TenantChange Change, int TimeoutMs)
    : IRequest<AlterTenantRequest, AlterTenantResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.AlterTenant;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static AlterTenantRequest Read(ref WireReader reader) =>
        new(reader.ReadInt64(), TenantFields.ReadChange(ref reader), reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(ChangeId);
        TenantFields.Write(ref writer, Change);
        writer.Write(TimeoutMs);
    }
}
