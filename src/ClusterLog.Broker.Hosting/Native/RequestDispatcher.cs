using System.Buffers;
using ClusterLog.Broker.Hosting.Connections;
using ClusterLog.Broker.Services;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>
/// Step 6: from a frame to its handler. What a handler keeps of the frame it copies before it returns: the frame's
/// memory belongs to the connection.
/// </summary>
internal sealed class RequestDispatcher : IClientProtocol
{
    /// <summary>The longest string of a request, in bytes: a topic's or a client's name.</summary>
    private const int StringBytesMax = 4096;

    /// <summary>The most elements of a list in a request: partitions of a fetch, topics of a metadata request.</summary>
    private const int CollectionCountMax = 10_000;

    /// <summary>A client names every topic that it has used, including deleted ones.</summary>
    private const int WatchedTopicsMax = 100_000;

    /// <summary>The most entries and fields of a request. Lists within lists would multiply the limit above.</summary>
    private const int ElementsMax = 1_000_000;

    private readonly ClientServices _services;
    private readonly WireLimits _limits;
    private readonly NameCache _names = new();
    private readonly ApiTable _apis;

    public RequestDispatcher(ClientServices services, IEnumerable<BrokerFeature> features)
    {
        _services = services;
        _limits = new WireLimits
        {
            StringBytesMax = StringBytesMax,
            BinaryBytesMax = services.Options.Limits.LargeFrameBytesMax,
            CollectionCountMax = CollectionCountMax,
            ElementsMax = ElementsMax,
        };
        _apis = new ApiTable(services, features);
    }

    public FramedConnection Accept(ConnectionContext transport) => new ClientConnection(transport, this, _services);

    /// <summary>Starts a request. False when the connection must end: what came is no request, or may not come here.</summary>
    public bool Dispatch(ClientConnection connection, in ReadOnlySequence<byte> frame)
    {
        var reader = new WireReader(frame, _limits) { Names = _names };
        connection.Window.Enter();
        var isRequest = RequestFrame.TryReadHeader(ref reader, out var header);
        var request = ClientRequest.Of(connection, header, _services.Time.GetTimestamp());
        if (!isRequest)
        {
            request.Fail(
                ErrorCode.MalformedRequest,
                $"The request header must be an array of API, version and correlation id. {reader.Error}");
            return false;
        }

        if (!connection.HasShakenHands && header.Api != ApiKey.Handshake)
        {
            request.Fail(ErrorCode.HandshakeRequired, $"The first request must be a Handshake (api 0), found api {(int)header.Api}.");
            return false;
        }

        if (connection.TlsRefusal is { } tlsRefusal)
        {
            request.Fail(tlsRefusal.Code, tlsRefusal.Message);
            return false;
        }

        if (connection.IsOneTooMany)
        {
            request.Fail(
                ErrorCode.TooManyConnections,
                $"This broker has reached its connection limit: {_services.Options.Limits.ConnectionsMax} "
                + "(Limits.ConnectionsMax), or fewer if its open-file limit is lower.",
                retryAfterMs: 1000);
            return false;
        }

        if (connection.Login is { } login && header.Api is not (ApiKey.Handshake or ApiKey.Authenticate) && !login.TryAdmit())
        {
            request.FailWith(login.Deny(request.ApiName));
            return false;
        }

        var known = ApiRegistry.Check(header.Api, header.Version);
        if (known != ErrorCode.None)
        {
            request.Fail(
                known,
                $"This broker does not support API {(int)header.Api} version {header.Version}. The handshake response "
                + "lists the supported versions.");
            return true;
        }

        if (header.Api == ApiKey.WatchMetadata)
        {
            reader = new WireReader(frame, _limits with { CollectionCountMax = WatchedTopicsMax }) { Names = _names };
            RequestFrame.TryReadHeader(ref reader, out _);
        }

        return StartWithinQuota(ref reader, request, frame.Length);
    }

    // A produce request is held to its topic's limit, which waits for the level too.
    private bool CarriesLargeRecords(ApiKey api) => api is ApiKey.Produce or ApiKey.PublishRouted
        || (api == ApiKey.ImportPartition && _services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Compatibility);

    private bool StartWithinQuota(ref WireReader reader, ClientRequest request, long bytes)
    {
        var (api, frameBytesMax) = (request.Header.Api, _services.Options.Limits.FrameBytesMax);
        if (bytes > frameBytesMax && !CarriesLargeRecords(api))
        {
            request.Fail(ErrorCode.FrameTooLarge, $"A frame has at most {frameBytesMax} bytes; found {bytes}.");
            return api != ApiKey.ProduceMany;
        }

        if (ApiQuotas.ClassOf(api) is { } kind)
        {
            if (!request.Caller.Quota.TryConnect(request))
            {
                return false;
            }

            // ProduceMany admits each batch by itself.
            if (api != ApiKey.ProduceMany && !request.Caller.Quota.TryAdmit(request, kind, bytes))
            {
                return true;
            }
        }

        return _apis.Routes[api].Start(ref reader, request);
    }
}
