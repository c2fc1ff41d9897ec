using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using ClusterLog.Broker.Hosting.Connections;
using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Transactions;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Kafka.Connections;

/// <summary>
/// A Kafka client's connection. Requests run one at a time and are answered in order. Consecutive produce requests start in order and
/// overlap, so that they share fsyncs. The protocol has no general error response: a request that cannot be served closes the connection.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, link or wait handle.")]
internal sealed class KafkaConnection(ConnectionContext transport, KafkaProtocol protocol, ClientServices services)
    : FramedConnection(transport, services, isBigEndian: true)
{
    /// <summary>Clients pause for the reported time once more. A quota's bucket saves one second of credit, so that costs no throughput.</summary>
    private const int ThrottleMsMax = 1000;

    /// <summary>A produce request of this size that has to wait for its turn stops the reading until then.</summary>
    private const int LongFrameBytes = 64 << 10;

    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _startLock = new();
    private Task _started = Task.CompletedTask;
    private Task _answered = Task.CompletedTask;
    private Task _longFrameTurn = Task.CompletedTask;

    public SaslExchange Sasl { get; } = new();

    public SequenceGaps Gaps { get; } = new();

    /// <summary>Shared by its produce requests, which start their batches one after the other.</summary>
    public BatchWrapper Wrapper => field ??= new(Services.Options.Limits);

    public Spares<KafkaCall> SpareCalls { get; } = new(services.Options.Limits.RequestsInFlightPerConnectionMax);

    public Spares<IPendingResponse> SpareProduces { get; } =
        new(services.Options.Limits.RequestsInFlightPerConnectionMax);

    public Enlistments Enlistments => field ??= new(Services);

    public ClassicMembership Membership => field ??= new(Caller, protocol.RemovedClients);

    public MetadataRefresh Refresh => field ??= new(this);

    /// <summary>The library that the client has named in its ApiVersions request.</summary>
    public ClientSoftware Software { get; set; }

    /// <summary>How many times larger the last fetched batches were once transcoded.</summary>
    public int FetchExpansion { get; set; } = 1;

    /// <summary>Runs after the connection's last request has ended.</summary>
    public Func<Task>? Cleanup { get; set; }

    // Not the client's disconnect: a producer with acks=0 leaves as soon as it has sent.
    protected override CancellationToken ReadCancellation => _closing.Token;

    protected override int DiscardedFrameBytesMax => OversizedProduce.BytesMax;

    // One frame is being imported and one is ready. Further ones would only wait as copies.
    protected override Task ReadyForFrames => _longFrameTurn;

    public override async Task RunAsync()
    {
        HasShakenHands = Caller.WantsIds = Caller.MayMoveKeys = Caller.ReadsKafkaBatches = true;
        try
        {
            if (TlsRefusal is { } refusal)
            {
                Close(refusal.Code == ErrorCode.AuthenticationRequired ? "TLS is required: set security.protocol to SSL or SASL_SSL." : refusal.Message);
            }
            else if (IsOneTooMany)
            {
                Close("The broker has too many connections.");
            }
            else
            {
                Login?.UseCertificate();
            }
        }
        catch (BrokerException error)
        {
            Close(error.Message);
        }

        Services.StaleWrites.AddListener(Refresh.OnGrowing);
        var refreshing = Refresh.RunAsync(_closing.Token);
        try
        {
            await base.RunAsync();
        }
        finally
        {
            Services.StaleWrites.RemoveListener(Refresh.OnGrowing);
            await _closing.CancelAsync();
            await refreshing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await (Cleanup?.Invoke() ?? Task.CompletedTask);
        }
    }

    public override void Abort(string reason, string message)
    {
        base.Abort(reason, message);
        _closing.Cancel();
    }

    /// <summary>Closes the connection unless a request is under way. Any thread may call it.</summary>
    public bool TryCloseIdle(string reason)
    {
        lock (_startLock)
        {
            if (!IsIdle)
            {
                return false;
            }

            Close(reason);
            return true;
        }
    }

    protected override bool Dispatch(in ReadOnlySequence<byte> frame) => Start(frame, oversizedBytes: 0);

    protected override async Task<bool> DiscardAsync(PipeReader input, int length)
    {
        try
        {
            var headers = await new OversizedProduce(input, length, DiscardKeepsBytesMax, ReadCancellation).ReadAsync();
            return Start(new(headers), length);
        }
        catch (InvalidDataException error)
        {
            Services.Metrics.ConnectionClosedByBroker("frame_too_large");
            Refuse(
                ErrorCode.FrameTooLarge,
                $"A frame has at most {Services.Options.Limits.LargeFrameBytesMax} bytes; this one has {length}, and "
                + $"{error.Message}.");
            return false;
        }
    }

    private bool Start(in ReadOnlySequence<byte> frame, int oversizedBytes)
    {
        var request = new KafkaRequest(this, _answered) { OversizedBytes = oversizedBytes };
        request.ThrottleMs = Refresh.PauseMs;
        if (!request.TryKeep(frame))
        {
            Close("Buffered requests and responses exceed Limits.BytesBufferedMax, or the caller's share of it.");
            return false;
        }

        lock (_startLock)
        {
            Window.Enter();
        }

        var isProduce = request.Frame.Span is [0, 0, ..];
        _longFrameTurn = isProduce && frame.Length >= LongFrameBytes ? _started : Task.CompletedTask;
        (_answered, _started) = (ServeAsync(request, isProduce ? _started : _answered), request.Started);
        return !_closing.IsCancellationRequested;
    }

    protected override void Refuse(ErrorCode code, string message) => Close(
        "The client did not send a valid Kafka request. Check that it is a Kafka client, and its security.protocol "
        + $"and request size. {message}");

    // The window tracks this task: it leaves when the response is sent or dropped.
    private async Task ServeAsync(KafkaRequest request, Task turn)
    {
        try
        {
            await turn;
            _closing.Token.ThrowIfCancellationRequested();
            request.Response = Sasl.IsUnframed ? await Sasl.StepUnframedAsync(request) : await ExecuteAsync(request);
            if (request.Response is IPendingResponse pending)
            {
                request.Response = null;
                request.AllowNext();
                await pending.WaitAsync();
                await request.Predecessor;
                request.Response = pending.Finish();
                RecordLatency(request);
            }
        }
        catch (Exception error)
        {
            request.CloseReason = error is InvalidDataException ? $"Malformed request: {error.Message}." : error.Message;
            if (error is not (InvalidDataException or BrokerException or OperationCanceledException))
            {
                request.ReportFault(error);
            }
        }

        request.ReleaseFrame();
        await request.Predecessor;
        Replies.Add(request);
        if (request.CloseReason is { } reason)
        {
            Close(reason);
        }

        request.AllowNext();
    }

    private async ValueTask<object?> ExecuteAsync(KafkaRequest request)
    {
        var body = ReadHeader(request);
        var api = request.Api;
        if (request.Version < api.Versions.Min || request.Version > api.Versions.Max)
        {
            request.Version = api.Request == typeof(ApiVersionsRequest)
                ? (short)0
                : throw new InvalidDataException($"{api.Name} has versions {api.Versions.Min} to {api.Versions.Max}, not {request.Version}");
            return ApiVersionsResponse.Of(KafkaError.UnsupportedVersion, [api]);
        }

        if (api.Quota is { } quota)
        {
            await AdmitAsync(request, quota);
        }

        // Only produce and fetch are cheap enough for a socket thread.
        if (api.Quota is not (QuotaClass.Produce or QuotaClass.Fetch))
        {
            await Task.Yield();
        }

        request.StartedAt = Services.Time.GetTimestamp();
        var message = RequestBody.Decode(request, body);
        var response = await (message is null
            ? RequestBody.RefuseElementsAsync(request, body)
            : api.Handle(request, message));
        if (response is not IPendingResponse)
        {
            RecordLatency(request);
        }

        return response;
    }

    private void RecordLatency(KafkaRequest request) => Services.Metrics.RequestEnded(
        request.Api.Name, Services.Time.GetElapsedTime(request.StartedAt) - request.Waited);

    private ReadOnlyMemory<byte> ReadHeader(KafkaRequest request)
    {
        var reader = new KafkaReader(request.Frame);
        var key = reader.ReadInt16();
        request.Api = protocol.GetApi(key);
        (request.Version, request.CorrelationId) = (reader.ReadInt16(), reader.ReadInt32());
        Caller.ClientName = reader.ReadString() ?? string.Empty;
        return reader.Rest;
    }

    /// <summary>Requires a login, and delays the request until its user's quota has credit.</summary>
    private async ValueTask AdmitAsync(KafkaRequest request, QuotaClass quota)
    {
        if (Login?.TryAdmit() == false)
        {
            throw Login.Deny(request.Api.Name);
        }

        while (true)
        {
            var call = KafkaCall.Rent(request);
            if (!Caller.Quota.TryConnect(call))
            {
                throw new BrokerException(call.Code, call.Message!);
            }

            if (Caller.Quota.TryAdmit(call, quota, Math.Max(request.Frame.Length, request.OversizedBytes)))
            {
                call.Return();
                return;
            }

            request.ThrottleMs = Math.Min(request.ThrottleMs + call.RetryAfterMs, ThrottleMsMax);
            await Task.Delay(TimeSpan.FromMilliseconds(call.RetryAfterMs), Services.Time, quota == QuotaClass.Produce ? ReadCancellation : Closed);
        }
    }

    /// <summary>Stops reading. Responses that are queued are still sent.</summary>
    private void Close(string reason)
    {
        if (!_closing.IsCancellationRequested && !Closed.IsCancellationRequested)
        {
            Services.Logger.ClientClosed(Name, reason);
        }

        Replies.Complete();
        _closing.Cancel();
    }
}
