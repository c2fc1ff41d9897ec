using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Security;

/// <summary>Creates, updates or deletes one tenant.</summary>
[WireRecord]
internal sealed partial record TenantChange(TenantAction Action, string Name)
{
    /// <summary>The prefix of a new tenant. Empty means the name and a dot.</summary>
    [WireField]
    public string Prefix { get; init; } = "";

    [WireField(Inline = true)]
    public TenantUpdate Settings { get; init; } = new();
}
