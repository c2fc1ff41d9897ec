namespace ClusterLog.Protocol.Catalog;

/// <summary>What a <see cref="CatalogChange"/> does. The numbers are on the wire and in logs.</summary>
internal enum CatalogAction : byte
{
    Check = 0,
    Put = 1,
    Delete = 2,
}
