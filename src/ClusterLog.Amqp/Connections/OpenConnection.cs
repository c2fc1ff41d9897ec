using System.Net;
using ClusterLog.Amqp.Model;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Amqp.Connections;

/// <summary>A client's connection, as the management API and the registry list it. Thread safe.</summary>
internal sealed class OpenConnection(ConnectionState state, Handshake handshake, IPEndPoint peer, IPEndPoint local)
    : IConnectionOwner
{
    public ConnectionState State => state;

    public Handshake Handshake => handshake;

    public IPEndPoint Peer { get; } = Unmap(peer);

    public IPEndPoint Local { get; } = Unmap(local);

    public DateTimeOffset ConnectedAt { get; } = state.Time.GetUtcNow();

    public string Name => $"{Peer} -> {Local}";

    public ClientIdentity? Identity => handshake is { Channels: not null, Lease: { } lease }
        ? new(lease.User, handshake.ClientName, handshake.Software)
        : null;

    public IEnumerable<ResourceUse> OpenUses =>
        from channel in handshake.Channels?.Describe() ?? []
        from listed in channel.Consumers
        let queue = listed.Consumer.Source.Queue
        where !queue.IsForReplies
        select ResourceUse.Receiver(
            queue.Topic, QueueNames.IsReader(queue.Subscription, queue.Topic) ? queue.Topic : queue.Subscription);

    public void Close(string reason) => state.Close(new(ReplyCode.ConnectionForced, reason));

    private static IPEndPoint Unmap(IPEndPoint end) =>
        end.Address.IsIPv4MappedToIPv6 ? new(end.Address.MapToIPv4(), end.Port) : end;
}
