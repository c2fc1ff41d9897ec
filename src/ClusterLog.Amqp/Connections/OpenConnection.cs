using System.Net;

namespace ClusterLog.Amqp.Connections;

/// <summary>A client's connection, as the management API lists it. Any thread may read it.</summary>
internal sealed class OpenConnection(ConnectionState state, Handshake handshake, IPEndPoint peer, IPEndPoint local)
{
    public ConnectionState State => state;

    public Handshake Handshake => handshake;

    public IPEndPoint Peer { get; } = Unmap(peer);

    public IPEndPoint Local { get; } = Unmap(local);

    public DateTimeOffset ConnectedAt { get; } = state.Time.GetUtcNow();

    public string Name => $"{Peer} -> {Local}";

    private static IPEndPoint Unmap(IPEndPoint end) =>
        end.Address.IsIPv4MappedToIPv6 ? new(end.Address.MapToIPv4(), end.Port) : end;
}
