using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Catalog;

/// <summary>
/// Identifies a catalog entry. The key includes a resource, and only users with permissions on that resource can write
/// the entry.
/// </summary>
/// <param name="Kind">
/// The kind of entry, such as <c>amqp.binding</c>. If it starts with <c>secret/</c>, listings never include the entry's
/// value.
/// </param>
/// <param name="Type">The type of the resource whose ACLs control access to the entry.</param>
/// <param name="Resource">The name of that resource, which need not exist.</param>
/// <param name="Name">Distinguishes several entries of one kind and resource.</param>
[WireRecord]
public readonly partial record struct CatalogKey(string Kind, AclResourceType Type, string Resource, string Name = "")
{
    internal bool IsSecret => Kind.StartsWith("secret/", StringComparison.Ordinal);

    /// <inheritdoc/>
    public override string ToString() => $"{Kind} of {Type.ToString().ToLowerInvariant()} '{Resource}'{(Name is "" ? "" : $" named '{Name}'")}";

    internal static int Compare(CatalogKey a, CatalogKey b) =>
        string.CompareOrdinal(a.Kind, b.Kind) is not 0 and var kind ? kind
        : a.Type != b.Type ? (int)a.Type - (int)b.Type
        : string.CompareOrdinal(a.Resource, b.Resource) is not 0 and var resource ? resource
        : string.CompareOrdinal(a.Name, b.Name);
}
