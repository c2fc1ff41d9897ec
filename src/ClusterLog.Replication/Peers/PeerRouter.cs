using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Replication.Peers;

/// <summary>Answers a peer's encoded request. If it throws, the peer gets the exception's message.</summary>
internal delegate ValueTask<ReadOnlyMemory<byte>> PeerHandler(
    ReplicaId peer, ReadOnlyMemory<byte> request, CancellationToken cancellationToken);

/// <summary>Gives each peer request to the handler of its kind. Thread safe once all handlers are added.</summary>
/// <param name="fallback">Answers all other kinds. Without it, they fail.</param>
internal sealed class PeerRouter(PeerHandler? fallback = null)
{
    private readonly Dictionary<int, PeerHandler> _handlers = [];

    public ValueTask<ReadOnlyMemory<byte>> AnswerAsync(
        ReplicaId peer, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        var reader = new WireReader(request);
        reader.ReadArrayHeader();
        var kind = reader.ReadInt32();
        var handler = _handlers.GetValueOrDefault(kind) ?? fallback ?? throw Malformed(peer, kind);
        return handler(peer, request, cancellationToken);
    }

    /// <exception cref="ArgumentException">The kind has a handler already.</exception>
    public PeerRouter Add(int kind, PeerHandler handler)
    {
        _handlers.Add(kind, handler);
        return this;
    }

    public PeerRouter Add<TRequest, TResponse>(
        PeerCall<TRequest, TResponse> call, Func<ReplicaId, TRequest, CancellationToken, Task<TResponse>> answer)
        where TRequest : class, IPeerMessage<TRequest>
        where TResponse : class, IPeerMessage<TResponse>
    {
        return Add(call.Kind, async (peer, bytes, cancellationToken) =>
        {
            var request = call.DecodeRequest(bytes) ?? throw Malformed(peer, call.Kind);
            return call.EncodeResponse(await answer(peer, request, cancellationToken));
        });
    }

    public PeerRouter Add<TRequest, TResponse>(
        PeerCall<TRequest, TResponse> call, Func<TRequest, Task<TResponse>> answer)
        where TRequest : class, IPeerMessage<TRequest>
        where TResponse : class, IPeerMessage<TResponse> =>
        Add(call, (_, request, _) => answer(request));

    public PeerRouter Add<TRequest, TResponse>(
        PeerCall<TRequest, TResponse> call, Func<ReplicaId, TRequest, TResponse> answer)
        where TRequest : class, IPeerMessage<TRequest>
        where TResponse : class, IPeerMessage<TResponse> =>
        Add(call, (peer, request, _) => Task.FromResult(answer(peer, request)));

    private static InvalidDataException Malformed(ReplicaId peer, int kind) =>
        new($"Cannot decode a request of kind {kind} from broker {peer.Value}.");
}
