using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client;

/// <summary>Reads and updates the catalog, a bounded key-value table in the cluster's metadata. Thread safe.</summary>
public sealed class CatalogAdmin
{
    private readonly ClusterAccess _access;

    internal CatalogAdmin(ClusterAccess access) => _access = access;

    /// <summary>Applies up to 1,000 changes in order, all or none. On return, every responsive broker has applied them.</summary>
    /// <returns>The version of the entries that were put.</returns>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.CatalogConflict"/>; <see cref="ErrorCode.CatalogFull"/>; <see cref="ErrorCode.UnknownTopic"/> or
    /// <see cref="ErrorCode.UnknownSubscription"/>: an entry's owner does not exist.
    /// </exception>
    public async Task<long> ChangeAsync(IEnumerable<CatalogChange> changes, CancellationToken cancellationToken = default)
    {
        var request = new AlterCatalogRequest(SecurityChange.NewId(), [.. changes], _access.BrokerTimeoutMs);
        var response = await _access.RetryAsync(
            token => _access.CallAnyOnceAsync<AlterCatalogRequest, AlterCatalogResponse>(request, token), cancellationToken).ConfigureAwait(false);
        return response.EntryVersion;
    }

    /// <summary>Lists the entries of one kind, or of all, whose resources the caller may describe. Ordered by key.</summary>
    public async Task<IReadOnlyList<CatalogEntry>> ListAsync(string? kind = null, CancellationToken cancellationToken = default)
    {
        List<CatalogEntry> entries = [];
        ListCatalogResponse page;
        do
        {
            var request = new ListCatalogRequest(kind ?? "", entries.Count > 0 ? entries[^1].Key : new("", 0, ""));
            page = await _access.RetryAsync(
                token => _access.CallAnyOnceAsync<ListCatalogRequest, ListCatalogResponse>(request, token), cancellationToken).ConfigureAwait(false);
            entries.AddRange(page.Entries);
        }
        while (page.HasMore);
        return entries;
    }
}
