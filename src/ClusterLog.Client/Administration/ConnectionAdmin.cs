using System.Globalization;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>Lists and closes the client connections of all protocols and brokers. Thread safe.</summary>
public sealed class ConnectionAdmin
{
    private readonly ClusterAccess _access;

    internal ConnectionAdmin(ClusterAccess access) => _access = access;

    /// <summary>
    /// Lists connections. A broker that is unreachable or too old is named in the result. Needs Describe on the
    /// cluster, or on the filter's topic or subscription. Without the former, callers see their own connections to
    /// that resource. A tenant's administrator needs neither to see the connections of the tenant's users.
    /// </summary>
    /// <param name="filter">Null for all connections.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<ConnectionList> ListAsync(
        ConnectionFilter? filter = null, CancellationToken cancellationToken = default) =>
        filter?.Protocol == ConnectionProtocol.Unknown
            ? throw new ArgumentException("The protocol must be native, kafka, amqp, aws or http.", nameof(filter))
            : _access.RetryAsync(
                token => ConnectionCollector.CollectAsync(_access, filter ?? new(), token), cancellationToken);

    /// <summary>
    /// Closes a connection. Its client may connect again. Needs Alter on the cluster, or the administration of its
    /// user's tenant.
    /// </summary>
    /// <param name="id">A <see cref="ConnectionDescription.Id"/>.</param>
    /// <param name="reason">For the audit log and for AMQP clients; at most 200 bytes.</param>
    /// <param name="cancellationToken">Cancels the wait; the connection may still be closed.</param>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.UnknownConnection"/>: it is not open.</exception>
    public Task CloseAsync(string id, string? reason = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        return _access.RetryAsync(token => CloseOnceAsync(new(id, reason ?? ""), token), cancellationToken);
    }

    private async Task<CloseConnectionResponse> CloseOnceAsync(
        CloseConnectionRequest request, CancellationToken cancellationToken)
    {
        var snapshot = await _access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);

        // Any broker can refuse an id that names no broker.
        var call = int.TryParse(request.Id.Split('-')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            && snapshot.Brokers.TryGetValue(id, out var broker)
                ? _access.CallAsync<CloseConnectionRequest, CloseConnectionResponse>(broker, request, cancellationToken)
                : _access.CallAnyOnceAsync<CloseConnectionRequest, CloseConnectionResponse>(request, cancellationToken);
        return await call.ConfigureAwait(false);
    }
}
