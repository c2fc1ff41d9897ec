using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog;

/// <summary>Identifies a catalog entry. The resource is part of the key, so only those with rights on it can write the entry.</summary>
/// <param name="Kind">What the entry defines, such as <c>amqp.binding</c>. Values of kinds under <c>secret/</c> are never listed.</param>
/// <param name="Type">The type of the resource whose ACLs guard the entry.</param>
/// <param name="Resource">The name of that resource, which need not exist.</param>
/// <param name="Name">Distinguishes several entries of one kind and resource.</param>
public readonly record struct CatalogKey(string Kind, AclResourceType Type, string Resource, string Name = "")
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
