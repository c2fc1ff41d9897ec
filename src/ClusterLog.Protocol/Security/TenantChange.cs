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

    /// <summary>For the audit log.</summary>
    public override string ToString()
    {
        (string Name, object? Value)[] fields =
        [
            ("prefix", Prefix.Length > 0 ? Prefix : null),
            ("administrators", Settings.Administrators is { } all ? string.Join(',', all) : null),
            ("storedBytes", Settings.StoredBytes),
            ("partitions", Settings.Partitions),
            ("definitions", Settings.Definitions),
        ];
        var given = fields.Where(static one => one.Value is not null).Select(static one => $" {one.Name}={one.Value}");
        return Action + string.Concat(given);
    }
}
