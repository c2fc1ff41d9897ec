using ClusterLog.Client.Foundation;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Client.Connections;

internal sealed partial class BrokerConnection
{
    // Requests beyond those in flight wait in the queue; producers and consumers bound theirs far below this.
    private const int RequestsWaitingMax = 65_536;

    // One write to the socket takes about this much: enough that system calls do not count, and bounded memory.
    private const int WriteBytesMax = 1024 * 1024;

    private readonly Queue<PendingRequest> _waiting = [];
    private readonly LoopSignal _canWrite = new();
    private readonly List<PartitionBatch> _sharedBatches = [];
    private uint _nextCorrelationId;
    private bool _takesProduceMany;
    private bool _takesTraces;

    /// <summary>Whether the request window is full.</summary>
    public bool IsWindowFull => RequestCount >= _options.RequestsInFlightMax;

    /// <summary>Requests that are in flight or wait to be written.</summary>
    public int RequestCount
    {
        get
        {
            lock (_gate)
            {
                return _inFlight.Count + _waiting.Count;
            }
        }
    }

    /// <summary>Sends a request and waits for the answer. Cancelling stops the waiting, not the request.</summary>
    public Task<TResponse> SendAsync<TRequest, TResponse>(
        TRequest request, TimeSpan timeout, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        var pending = new PendingRequest<TRequest, TResponse>(request) { Timeout = timeout, Trace = ClientTracing.OfCaller };
        Send(pending);
        return pending.Task.WaitAsync(cancellationToken);
    }

    /// <summary>
    /// Adds a request behind those that were added before. Never waits; a request that cannot be sent is failed before
    /// this returns.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="isAlone">Whether others are unlikely to follow: then the calling thread writes it, unless somebody writes already.</param>
    public void Send(PendingRequest request, bool isAlone = false)
    {
        if (!TryEnqueue(request))
        {
            return;
        }

        if (!isAlone)
        {
            Flush();
        }
        else if (_canWrite.TryWake())
        {
            _canWrite.Execute();
        }
    }

    /// <summary>
    /// Like <see cref="Send"/>, but the caller must call <see cref="Flush"/> later. False if the request has failed.
    /// </summary>
    public bool TryEnqueue(PendingRequest request)
    {
        request.Deadline = _time.GetTimestamp() + _time.ToTimestamps(request.Timeout);
        request.Trace = _takesTraces ? request.Trace : null;
        ClusterLogException? error;
        lock (_gate)
        {
            error = _closeReason ?? CheckSupported(request) ?? CheckRoom();
            if (error is null)
            {
                _waiting.Enqueue(request);
            }
        }

        if (error is not null)
        {
            request.Fail(error);
        }

        return error is null;
    }

    /// <summary>Starts to write the enqueued requests. Never waits.</summary>
    public void Flush() => _canWrite.Give();

    /// <summary>Whether the broker takes such requests.</summary>
    public bool Serves<TRequest>()
        where TRequest : IRequest<TRequest> => Handshake.Apis.Any(static range =>
            range.Api == TRequest.Api && range.VersionMin <= TRequest.Version && TRequest.Version <= range.VersionMax);

    // Channels bound their own requests, and must not wait for the polls of idle subscribers.
    private static bool NeedsWindow(ApiKey api) =>
        api is not (ApiKey.Produce or ApiKey.PublishToChannels or ApiKey.UpdateSubscriber or ApiKey.PollSubscriber);

    private ClusterLogException? CheckRoom() => _waiting.Count < RequestsWaitingMax
        ? null
        : new ClusterLogException(
            ErrorCode.TooManyRequests,
            $"Too many requests are queued for broker {Address}; the limit is {RequestsWaitingMax}.");

    private ClusterLogException? CheckSupported(PendingRequest request)
    {
        if (_handshake is not { } handshake)
        {
            return null;
        }

        for (var i = 0; i < handshake.Apis.Count; i++)
        {
            var range = handshake.Apis[i];
            if (range.Api == request.Api)
            {
                return request.Version >= range.VersionMin && request.Version <= range.VersionMax
                    ? null
                    : new ClusterLogException(
                        ErrorCode.UnsupportedVersion,
                        $"Broker {Address} supports {request.Api} versions {range.VersionMin} to {range.VersionMax}, "
                        + $"but this client needs version {request.Version}.");
            }
        }

        return new ClusterLogException(ErrorCode.UnknownApi, $"Broker {Address} does not support {request.Api}.");
    }

    private async Task ProcessWritesAsync(CancellationToken cancellationToken)
    {
        using var scratch = new FrameBuffer();
        var output = _transport.Output;
        using var closing = _canWrite.GiveOn(cancellationToken);
        while (true)
        {
            await _canWrite.WaitAsync().ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            while (TryTakeWaiting(out var request, out var correlationId))
            {
                Write(request, scratch, correlationId);
                if (output.UnflushedBytes >= WriteBytesMax)
                {
                    _canWrite.Give();
                    break;
                }
            }

            await output.FlushAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Writes a request, and with a small batch those that wait behind it and can share its frame.</summary>
    private void Write(PendingRequest request, FrameBuffer scratch, uint correlationId)
    {
        if (request is not PendingProduce first || !_takesProduceMany || !TryTakeSharing(first))
        {
            request.WriteTo(_transport.Output, scratch, correlationId);
            return;
        }

        var one = first.Request;
        var many = new ProduceManyRequest(
            one.Topic, one.TopicId, one.Acks, one.TimeoutMs, one.Backlog, one.IsTransactional, _sharedBatches);
        RequestFrame.Write(_transport.Output, scratch, correlationId, many);
        _sharedBatches.Clear();
    }

    private bool TryTakeSharing(PendingProduce first)
    {
        var room = Handshake.FrameBytesMax - ProtocolLimits.ProduceOverheadBytesMax - first.SharedBytesMax;
        lock (_gate)
        {
            while (_sharedBatches.Count < ProduceManyRequest.BatchesMax && _waiting.TryPeek(out var waiting)
                && waiting is PendingProduce next && first.CanShareFrameWith(next)
                && (room -= next.SharedBytesMax) >= 0)
            {
                if (_sharedBatches.Count == 0)
                {
                    _sharedBatches.Add(first.ToShared());
                }

                _sharedBatches.Add(next.ToShared());
                _inFlight.Add(++_nextCorrelationId, _waiting.Dequeue());
            }
        }

        return _sharedBatches.Count > 0;
    }

    private bool TryTakeWaiting(out PendingRequest request, out uint correlationId)
    {
        lock (_gate)
        {
            // Without a handshake only the handshake itself is in the queue.
            // Producers apply the window per partition (IsWindowFull): here a batch would wait behind those of a held partition.
            if (!_waiting.TryPeek(out request!)
                || (_inFlight.Count >= _options.RequestsInFlightMax && NeedsWindow(request.Api)))
            {
                (request, correlationId) = (null!, 0);
                return false;
            }

            correlationId = ++_nextCorrelationId;
            _inFlight.Add(correlationId, _waiting.Dequeue());
            return true;
        }
    }
}
