using System.Buffers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Replication.Peers;

/// <summary>A kind of request between brokers, with its response. A <see cref="PeerRouter"/> answers it.</summary>
/// <param name="kind">The request's first field. It never changes, and is never reused.</param>
internal sealed class PeerCall<TRequest, TResponse>(int kind, ResponseLayout layout = ResponseLayout.Array)
    where TRequest : class, IPeerMessage<TRequest>
    where TResponse : class, IPeerMessage<TResponse>
{
    public int Kind => kind;

    /// <summary>A request that fails this check counts as malformed.</summary>
    public Predicate<TRequest> AcceptsRequest { get; init; } = static _ => true;

    /// <summary>A response that fails this check counts as malformed.</summary>
    public Predicate<TResponse> AcceptsResponse { get; init; } = static _ => true;

    private int? ResponseKind => layout == ResponseLayout.AfterKind ? kind : null;

    /// <summary>Null if the response is malformed. Ask only brokers whose feature level has this call.</summary>
    /// <exception cref="PeerUnavailableException">The peer did not answer.</exception>
    public async Task<TResponse?> AskAsync(
        IPeerRequests peers, ReplicaId peer, TRequest request, TimeSpan timeout, CancellationToken cancellationToken) =>
        DecodeResponse(await peers.RequestAsync(peer, EncodeRequest(request), timeout, cancellationToken));

    /// <summary>As <see cref="AskAsync"/>, but null too if the peer did not answer.</summary>
    public async Task<TResponse?> TryAskAsync(
        IPeerRequests peers, ReplicaId peer, TRequest request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await AskAsync(peers, peer, request, timeout, cancellationToken);
        }
        catch (PeerUnavailableException)
        {
            return null;
        }
    }

    public ReadOnlyMemory<byte> EncodeRequest(TRequest request) => PeerMessage.Encode(request, kind);

    public TRequest? DecodeRequest(ReadOnlyMemory<byte> bytes)
    {
        var request = PeerMessage.Decode<TRequest>(bytes, kind);
        return request is not null && AcceptsRequest(request) ? request : null;
    }

    public ReadOnlyMemory<byte> EncodeResponse(TResponse response)
    {
        if (layout != ResponseLayout.Bare)
        {
            return PeerMessage.Encode(response, ResponseKind);
        }

        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        response.WriteFields(ref writer);
        writer.Flush();
        return output.WrittenMemory;
    }

    public TResponse? DecodeResponse(ReadOnlyMemory<byte> bytes)
    {
        var response = layout == ResponseLayout.Bare
            ? DecodeBare(bytes)
            : PeerMessage.Decode<TResponse>(bytes, ResponseKind);
        return response is not null && AcceptsResponse(response) ? response : null;
    }

    private static TResponse? DecodeBare(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var response = TResponse.ReadFields(ref reader, count: bytes.IsEmpty ? 0 : 1);
        return reader.Ok ? response : null;
    }
}

/// <summary>How a response's fields are framed. New calls use the default; the others are released formats.</summary>
internal enum ResponseLayout
{
    /// <summary><c>[field ...]</c></summary>
    Array,

    /// <summary><c>[kind, field ...]</c></summary>
    AfterKind,

    /// <summary>At most one field, without an array.</summary>
    Bare,
}

/// <summary>A request or response without fields.</summary>
[WireRecord]
internal sealed partial record NoFields : IPeerMessage<NoFields>;
