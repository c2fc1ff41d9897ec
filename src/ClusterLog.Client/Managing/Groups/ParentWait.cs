using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>What a group or a subscription must process before it gets a partition that a growth has added.</summary>
/// <param name="Parent">The partition that has the earlier records of its keys.</param>
/// <param name="Offset">Those records lie below this offset; null while the topic is still growing.</param>
public sealed record ParentWait(int Parent, Offset? Offset)
{
    /// <param name="offset">Negative while the topic is still growing.</param>
    internal static ParentWait Of(int parent, long offset) => new(parent, offset < 0 ? null : new Offset(offset));
}
