using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Connections;

internal sealed partial class BrokerConnection
{
    private readonly Dictionary<uint, PendingRequest> _inFlight = [];
    private int _responseCount;
    private int _openingResponseCount;
    private PathWatch? _path;
    private volatile bool _isOverQuota;

    /// <summary>The number of responses received; wraps around.</summary>
    public int ResponseCount => Volatile.Read(ref _responseCount);

    /// <summary>
    /// Whether the broker refused the first request after the login for a quota, and the connection then closed. That
    /// is how a broker enforces a connection quota.
    /// </summary>
    public bool WasRefusedByQuota => _isOverQuota && IsClosed;

    private async Task ProcessReadsAsync(CancellationToken cancellationToken)
    {
        // Who starts this loop awaits it before it leaves a thread to the application.
        await Handoff.ToPool();
        var receiver = new FrameReceiver(Address, _transport.Input, _options.ResponseBytesMax);
        using var handoff = new Handoff();
        while (true)
        {
            await handoff.While(receiver.ReceiveAsync(cancellationToken));
            if (receiver.Frame.IsEmpty)
            {
                return;
            }

            Dispatch(receiver.Frame, receiver.IsLent, handoff);
        }
    }

    private void Dispatch(ReadOnlyMemory<byte> frame, bool isLent, Handoff handoff)
    {
        var reader = new WireReader(frame);
        if (!ResponseFrame.TryReadHeader(ref reader, out var header))
        {
            throw new ClusterLogException(
                ErrorCode.RequestTimedOut,
                $"Broker {Address} sent a frame with an invalid response header. {reader.Error}");
        }

        var request = TakeInFlight(header);
        if (isLent && request.KeepsFrame)
        {
            reader = new WireReader(frame.ToArray());
            _ = ResponseFrame.TryReadHeader(ref reader, out _);
        }

        RecordDuration(request, header.Error);
        IReadOnlyList<StoredBatch> others = [];
        var isReadable = request is PendingProduce produce
            ? produce.Complete(ref reader, header, Address, handoff, out others)
            : request.Complete(ref reader, header, Address, handoff);
        if (!isReadable)
        {
            throw Malformed(request);
        }

        CompleteOthers(others, handoff);
    }

    private void CompleteOthers(IReadOnlyList<StoredBatch> others, Handoff handoff)
    {
        for (var i = 0; i < others.Count; i++)
        {
            var request = TakeInFlight(new(others[i].CorrelationId, ErrorCode.None));
            if (request is not PendingProduce produce)
            {
                request.Fail(Malformed(request));
                throw Malformed(request);
            }

            RecordDuration(produce, ErrorCode.None);
            produce.Complete(others[i], handoff);
        }
    }

    private ClusterLogException Malformed(PendingRequest request) =>
        new(ErrorCode.RequestTimedOut, $"Broker {Address} sent a malformed {request.Api} response.");

    private PendingRequest TakeInFlight(in ResponseHeader header)
    {
        PendingRequest? request;
        bool wasFull;
        lock (_gate)
        {
            wasFull = _inFlight.Count >= _options.RequestsInFlightMax;
            _inFlight.Remove(header.CorrelationId, out request);
            _responseCount++;
            _isOverQuota = header.Error is ErrorCode.QuotaExceeded or ErrorCode.TooManyRequests
                && _responseCount == _openingResponseCount + 1;
        }

        if (request is null)
        {
            throw new ClusterLogException(
                ErrorCode.RequestTimedOut,
                $"Broker {Address} sent a response with the unexpected correlation id {header.CorrelationId} "
                + $"(requests sent: {_nextCorrelationId}, error code: {header.Error}).");
        }

        if (wasFull)
        {
            _canWrite.Give();
        }

        return request;
    }

    private void RecordDuration(PendingRequest request, ErrorCode error)
    {
        if (ClientMeter.TimesRequests)
        {
            var secondsLeft = (request.Deadline - _time.GetTimestamp()) / (double)_time.TimestampFrequency;
            var duration = request.Timeout - TimeSpan.FromSeconds(secondsLeft);
            ClientMeter.RecordRequest(request.Api, Address.ToString(), error, duration);
        }
    }

    private void CheckDeadlines()
    {
        var now = _time.GetTimestamp();
        PendingRequest? late;
        lock (_gate)
        {
            late = _inFlight.Values.Concat(_waiting).FirstOrDefault(request => request.Deadline <= now);
        }

        if (late is not null)
        {
            var why = $"{late.Api} timed out after {HumanFormat.ExactDuration(late.Timeout)}";
            Close(Lost(why, new TimeoutException()));
        }

        CheckPath();
    }

    private void CheckPath()
    {
        if (_options.CanReach is not { } canReach || _handshake is not { } broker)
        {
            return;
        }

        var isReachable = canReach(broker.BrokerId);
        bool isBroken;
        lock (_gate)
        {
            _path ??= new();
            isBroken = _path.CheckIsBroken(isReachable, ResponseCount);
        }

        if (isBroken)
        {
            Close(Lost("this broker can no longer reach it", new TimeoutException()));
        }
    }

    /// <summary>Runs after both loops have ended, so nothing reads a request's bytes any more.</summary>
    private void FailAll()
    {
        PendingRequest[] requests;
        lock (_gate)
        {
            requests = [.. _inFlight.Values, .. _waiting];
            _inFlight.Clear();
            _waiting.Clear();
        }

        foreach (var request in requests)
        {
            RecordDuration(request, _closeReason!.Code);
            request.Fail(_closeReason);
        }
    }
}
