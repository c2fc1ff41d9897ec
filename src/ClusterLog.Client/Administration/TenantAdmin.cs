using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client;

/// <summary>
/// Manages tenants: name prefixes with their own administrators and limits. Changes need Alter on the cluster and
/// feature level 23. Failures throw <see cref="ClusterLogException"/>. Thread-safe.
/// </summary>
public sealed class TenantAdmin
{
    private readonly ClusterAccess _access;

    internal TenantAdmin(ClusterAccess access) => _access = access;

    /// <summary>Creates a tenant. Existing resources and users with its prefix become the tenant's.</summary>
    /// <param name="name">1 to 48 letters, digits, <c>-</c> or <c>_</c>.</param>
    /// <param name="settings">Null for no administrators and no limits.</param>
    /// <param name="prefix">Ends with <c>.</c>, <c>-</c> or <c>_</c>. Default: the name and a dot.</param>
    /// <param name="cancellationToken">Stops the wait; the tenant may still be created.</param>
    public Task CreateAsync(
        string name,
        TenantUpdate? settings = null,
        string? prefix = null,
        CancellationToken cancellationToken = default) =>
        AlterAsync(
            new(TenantAction.Create, name) { Prefix = prefix ?? "", Settings = settings ?? new() }, cancellationToken);

    /// <summary>Changes the settings that are not null. Lowering a limit deletes nothing.</summary>
    public Task UpdateAsync(string name, TenantUpdate settings, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(settings);
        return AlterAsync(new(TenantAction.Update, name) { Settings = settings }, cancellationToken);
    }

    /// <summary>Removes a tenant's limits and its administrators' rights. Its data, users and ACLs stay.</summary>
    public Task DeleteAsync(string name, CancellationToken cancellationToken = default) =>
        AlterAsync(new(TenantAction.Delete, name), cancellationToken);

    /// <summary>Lists tenants by name: all with Describe on the cluster, otherwise the caller's own.</summary>
    public Task<IReadOnlyList<TenantDescription>> ListAsync(CancellationToken cancellationToken = default) =>
        ListNamedAsync("", cancellationToken);

    /// <summary>Returns a tenant and its usage.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownTenant"/>: it does not exist, or the caller may not see it.
    /// </exception>
    public async Task<TenantDescription> DescribeAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return await ListNamedAsync(name, cancellationToken).ConfigureAwait(false) is [var tenant]
            ? tenant
            : throw new ClusterLogException(
                ErrorCode.UnknownTenant,
                $"Tenant '{PrintableText.Shorten(name)}' does not exist, or you are not one of its administrators.");
    }

    private async Task<IReadOnlyList<TenantDescription>> ListNamedAsync(
        string name, CancellationToken cancellationToken)
    {
        var response = await _access.RetryAsync(
            token => _access.CallAnyOnceAsync<ListTenantsRequest, ListTenantsResponse>(new(name), token),
            cancellationToken).ConfigureAwait(false);
        return response.Tenants;
    }

    private Task<AlterTenantResponse> AlterAsync(TenantChange change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change.Name);
        var request = new AlterTenantRequest(SecurityChange.NewId(), change, _access.BrokerTimeoutMs);
        return _access.RetryAsync(
            token => _access.CallAnyOnceAsync<AlterTenantRequest, AlterTenantResponse>(request, token),
            cancellationToken);
    }
}
