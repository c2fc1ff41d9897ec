using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists one page of the catalog entries that the caller may describe.</summary>
/// <param name="Kind">Empty for all kinds.</param>
/// <param name="After">The last key of the previous page, or an empty one.</param>
[WireRequest<ListCatalogResponse>(65)]
internal sealed partial record ListCatalogRequest(string Kind, CatalogKey After);

/// <summary>One page of catalog entries.</summary>
/// <param name="Entries">By key.</param>
[WireRecord]
internal sealed partial record ListCatalogResponse(IReadOnlyList<CatalogEntry> Entries, bool HasMore);
