using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace ClusterLog.Broker.Hosting.Sockets;

/// <summary>
/// Applies a <see cref="ConnectionGate"/> inside a listener's accept loop. Connection middleware runs too late: Kestrel keeps accepting
/// while it is queued, so a burst would use up the descriptors.
/// </summary>
/// <param name="own">The listener's endpoint, compared by reference because endpoints with port 0 are equal.</param>
/// <param name="transport">Accepts the sockets.</param>
/// <param name="gate">Decides on each.</param>
/// <param name="onRefused">Called for each connection that is not served.</param>
internal sealed class GatedTransport(EndPoint own, IConnectionListenerFactory transport, ConnectionGate gate, Action onRefused)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    private static readonly Rejection Rejected = new();

    /// <summary>Whether the handler must answer this connection with an error and close it.</summary>
    public static bool IsRejected(ConnectionContext connection) => connection.Features.Get<Rejection>() is not null;

    /// <inheritdoc/>
    public bool CanBind(EndPoint endpoint) => ReferenceEquals(endpoint, own);

    /// <inheritdoc/>
    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await transport.BindAsync(endpoint, cancellationToken), gate, onRefused);

    private sealed class Rejection;

    private sealed class Listener(IConnectionListener inner, ConnectionGate gate, Action onRefused) : IConnectionListener
    {
        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (await inner.AcceptAsync(cancellationToken) is { } connection)
            {
                var verdict = gate.Admit(connection.Features.Get<IConnectionSocketFeature>()!.Socket.SafeHandle);
                if (verdict == ConnectionGate.Verdict.Serve)
                {
                    return connection;
                }

                onRefused();
                if (verdict == ConnectionGate.Verdict.Reject)
                {
                    connection.Features.Set(Rejected);
                    return connection;
                }

                connection.Abort();
                await connection.DisposeAsync();
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => inner.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
