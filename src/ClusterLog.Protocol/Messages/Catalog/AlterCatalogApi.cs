using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Updates the catalog atomically.</summary>
/// <param name="ChangeId">Random and not 0; a retry repeats it.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<AlterCatalogResponse>(64)]
internal sealed partial record AlterCatalogRequest(long ChangeId, IReadOnlyList<CatalogChange> Changes, int TimeoutMs);

/// <summary>The update is committed.</summary>
/// <param name="EntryVersion">The version of the entries that it put.</param>
[WireRecord]
internal sealed partial record AlterCatalogResponse(long EntryVersion);
