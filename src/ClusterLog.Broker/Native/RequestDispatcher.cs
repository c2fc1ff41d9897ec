using System.Buffers;
using System.Diagnostics;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Native;

/// <summary>
/// Step 6: from a frame to its handler. What a handler keeps of the frame it copies before it returns: the frame's
/// memory belongs to the connection.
/// </summary>
internal sealed partial class RequestDispatcher
{
    /// <summary>The longest string of a request, in bytes: a topic's or a client's name.</summary>
    private const int StringBytesMax = 4096;

    /// <summary>The most elements of a list in a request: partitions of a fetch, topics of a metadata request.</summary>
    private const int CollectionCountMax = 10_000;

    private readonly ClientServices _services;
    private readonly WireLimits _limits;
    private readonly NameCache _names = new();
    private readonly HandshakeHandler _handshake;
    private readonly MetadataHandler _metadata;
    private readonly TopicHandler _topics;
    private readonly ProduceHandler _produce;
    private readonly FetchHandler _fetch;
    private readonly ListOffsetsHandler _offsets;
    private readonly ClusterStatusHandler _status;
    private readonly InitProducerHandler _producers;
    private readonly TrimHandler _trim;
    private readonly GetHandler _keys;
    private readonly MoveHandler _moves;
    private readonly BrokersHandler _brokers;
    private readonly GroupHandler _groups;
    private readonly ReceiveHandler _receive;
    private readonly SettleHandler _settle;
    private readonly SeekHandler _seek;
    private readonly PeekHandler _peek;
    private readonly TraceHandler _trace;
    private readonly SubscriptionHandler _subscriptions;

    public RequestDispatcher(ClientServices services)
    {
        _services = services;
        _limits = new WireLimits
        {
            StringBytesMax = StringBytesMax,
            BinaryBytesMax = services.Options.Limits.FrameBytesMax,
            CollectionCountMax = CollectionCountMax,
        };
        _handshake = new HandshakeHandler(services);
        _metadata = new MetadataHandler(services);
        _topics = new TopicHandler(services);
        _produce = new ProduceHandler(services);
        _fetch = new FetchHandler(services);
        _offsets = new ListOffsetsHandler(services);
        _status = new ClusterStatusHandler(services);
        _producers = new InitProducerHandler(services);
        _trim = new TrimHandler(services);
        _keys = new GetHandler(services);
        _moves = new MoveHandler(services);
        _brokers = new BrokersHandler(services);
        _groups = new GroupHandler(services);
        _receive = new ReceiveHandler(services);
        _settle = new SettleHandler(services);
        _seek = new SeekHandler(services);
        _peek = new PeekHandler(services);
        _trace = new TraceHandler(services);
        _subscriptions = new SubscriptionHandler(services);
    }

    /// <summary>Starts a request. False when the connection must end: what came is no request, or may not come here.</summary>
    public bool Dispatch(ClientConnection connection, in ReadOnlySequence<byte> frame)
    {
        var reader = new WireReader(frame, _limits) { Names = _names };
        connection.Window.Enter();
        var isRequest = RequestFrame.TryReadHeader(ref reader, out var header);
        var request = ClientRequest.Of(connection, header, _services.Time.GetTimestamp());
        if (!isRequest)
        {
            request.Fail(ErrorCode.MalformedRequest, $"A request is an array of api, version and correlation id: {reader.Error}");
            return false;
        }

        if (!connection.HasShakenHands && header.Api != ApiKey.Handshake)
        {
            request.Fail(ErrorCode.HandshakeRequired, $"The first request must be a Handshake (api 0), found api {(int)header.Api}.");
            return false;
        }

        if (connection.IsOneTooMany)
        {
            request.Fail(
                ErrorCode.TooManyConnections,
                $"This broker takes at most {_services.Options.Limits.ConnectionsMax} connections, or as many as its open-file limit allows.",
                retryAfterMs: 1000);
            return false;
        }

        var known = ApiRegistry.Check(header.Api, header.Version);
        if (known != ErrorCode.None)
        {
            request.Fail(known, $"Api {(int)header.Api} version {header.Version} is not served here; the handshake lists what is.");
            return true;
        }

        Start(ref reader, request);
        return true;
    }

    private void Start(ref WireReader reader, ClientRequest request)
    {
        switch (request.Header.Api)
        {
            case ApiKey.Handshake when Read<HandshakeRequest>(ref reader, request, out var body):
                _handshake.Handle(request, body);
                break;
            case ApiKey.Metadata when Read<MetadataRequest>(ref reader, request, out var body):
                RunLong(request, body, _metadata.Handle);
                break;
            case ApiKey.CreateTopic when Read<CreateTopicRequest>(ref reader, request, out var body):
                Run(request, body, _topics.CreateAsync);
                break;
            case ApiKey.DeleteTopic when Read<DeleteTopicRequest>(ref reader, request, out var body):
                Run(request, body, _topics.DeleteAsync);
                break;
            case ApiKey.DescribeTopic when Read<DescribeTopicRequest>(ref reader, request, out var body):
                Run(request, body, _topics.DescribeAsync);
                break;
            case ApiKey.Produce when Read<ProduceRequest>(ref reader, request, out var body):
                _produce.Handle(request, body);
                break;
            case ApiKey.Fetch:
                _fetch.Handle(ref reader, request);
                break;
            case ApiKey.ListOffsets when Read<ListOffsetsRequest>(ref reader, request, out var body):
                Run(request, body, _offsets.HandleAsync);
                break;
            case ApiKey.ClusterStatus when Read<ClusterStatusRequest>(ref reader, request, out var body):
                Run(request, body, (asked, _) => _status.HandleAsync(asked));
                break;
            case ApiKey.InitProducer when Read<InitProducerRequest>(ref reader, request, out var body):
                _producers.Handle(request, body);
                break;
            case ApiKey.Get when Read<GetRequest>(ref reader, request, out var body):
                Run(request, body, _keys.HandleAsync);
                break;
            case ApiKey.AlterTopic when Read<AlterTopicRequest>(ref reader, request, out var body):
                Run(request, body, _topics.AlterAsync);
                break;
            case ApiKey.TrimPartition when Read<TrimPartitionRequest>(ref reader, request, out var body):
                Run(request, body, _trim.HandleAsync);
                break;
            case ApiKey.AlterBroker when Read<AlterBrokerRequest>(ref reader, request, out var body):
                Run(request, body, _brokers.AlterAsync);
                break;
            case ApiKey.RemoveBroker when Read<RemoveBrokerRequest>(ref reader, request, out var body):
                Run(request, body, _brokers.RemoveAsync);
                break;
            case ApiKey.ListBrokers when Read<ListBrokersRequest>(ref reader, request, out _):
                RunLong(request, _brokers, static (asked, brokers) => brokers.List(asked));
                break;
            default:
                StartMove(ref reader, request);
                break;
        }
    }

    private void StartMove(ref WireReader reader, ClientRequest request)
    {
        switch (request.Header.Api)
        {
            case ApiKey.MovePartition when Read<MovePartitionRequest>(ref reader, request, out var body):
                Run(request, body, _moves.MoveAsync);
                break;
            case ApiKey.ListMoves when Read<ListMovesRequest>(ref reader, request, out var body):
                Run(request, body, (asked, _) => _moves.ListAsync(asked));
                break;
            case ApiKey.Rebalance when Read<RebalanceRequest>(ref reader, request, out var body):
                Run(request, body, _moves.RebalanceAsync);
                break;
            case ApiKey.ResizeTopic when Read<ResizeTopicRequest>(ref reader, request, out var body):
                Run(request, body, _moves.ResizeAsync);
                break;
            case ApiKey.WatchMetadata when Read<WatchMetadataRequest>(ref reader, request, out var body):
                Run(request, body, _metadata.WatchAsync);
                break;
            default:
                StartGroup(ref reader, request);
                break;
        }
    }

    private void StartGroup(ref WireReader reader, ClientRequest request)
    {
        switch (request.Header.Api)
        {
            case ApiKey.FindCoordinator when Read<FindCoordinatorRequest>(ref reader, request, out var body):
                Run(request, body, _groups.FindCoordinatorAsync);
                break;
            case ApiKey.GroupHeartbeat when Read<GroupHeartbeatRequest>(ref reader, request, out var body):
                Run(request, body, _groups.HeartbeatAsync);
                break;
            case ApiKey.LeaveGroup when Read<LeaveGroupRequest>(ref reader, request, out var body):
                Run(request, body, _groups.LeaveAsync);
                break;
            case ApiKey.CommitOffsets when Read<CommitOffsetsRequest>(ref reader, request, out var body):
                Run(request, body, _groups.CommitAsync);
                break;
            case ApiKey.DescribeGroup when Read<DescribeGroupRequest>(ref reader, request, out var body):
                Run(request, body, _groups.DescribeAsync);
                break;
            case ApiKey.ListGroups when Read<ListGroupsRequest>(ref reader, request, out var body):
                Run(request, body, (asked, _) => _groups.ListAsync(asked));
                break;
            case ApiKey.DeleteGroup when Read<DeleteGroupRequest>(ref reader, request, out var body):
                Run(request, body, _groups.DeleteAsync);
                break;
            default:
                StartQueue(ref reader, request);
                break;
        }
    }

    private static bool Read<TRequest>(ref WireReader reader, ClientRequest request, out TRequest body)
        where TRequest : IRequest<TRequest>
    {
        if (RequestFrame.TryReadBody(ref reader, request.Header, out body))
        {
            return true;
        }

        request.FailMalformed(reader.Oversized is { } value ? RequestFailures.Describe(value) : reader.Error);
        return false;
    }

    /// <summary>
    /// Runs a handler that waits. The request's place in its connection's window stands for the task. Body and handler come
    /// apart: what a lambda captured above would be allocated for every request, those that do not wait too.
    /// </summary>
    private static void Run<TRequest>(ClientRequest request, TRequest body, Func<ClientRequest, TRequest, Task> handler) =>
        _ = RunAsync(request, body, handler);

    /// <summary>
    /// Runs a handler that does not wait, but takes its time, on the pool: the connection's thread may be that of many sockets. The body
    /// must hold nothing of the frame, which is gone by then.
    /// </summary>
    private static void RunLong<TRequest>(ClientRequest request, TRequest body, Action<ClientRequest, TRequest> handler) =>
        Run(request, (body, handler), static async (asked, work) =>
        {
            await Task.Yield();
            work.handler(asked, work.body);
        });

    private static async Task RunAsync<TRequest>(ClientRequest request, TRequest body, Func<ClientRequest, TRequest, Task> handler)
    {
        if (request.Span is { } span)
        {
            // What is logged on the way names the trace. It stays within this call.
            Activity.Current = span;
        }

        try
        {
            await handler(request, body);
        }
        catch (Exception exception)
        {
            request.FailWith(exception);
        }
    }
}
