using System.Buffers;
using System.Net.Sockets;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Authentication;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Replication.Foundation.Threads;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Broker.Hosting.Connections;

/// <summary>
/// One client's connection, of any protocol with length-prefixed frames. Dispatches frames in order, and applies backpressure and timeouts.
/// </summary>
internal abstract partial class FramedConnection
{
    private readonly ConnectionContext _transport;
    private readonly bool _isBigEndian;
    private readonly long _connectedAt;
    private long _partialFrameSince;
    private RequestBytes _partialFrameBytes;
    private long _lastFrameAt;
    private volatile bool _isReading;

    protected FramedConnection(ConnectionContext transport, ClientServices services, bool isBigEndian)
    {
        _transport = transport;
        _isBigEndian = isBigEndian;
        Services = services;
        var limits = services.Options.Limits;
        Window = new RequestWindow(
            limits.RequestsInFlightPerConnectionMax,
            Math.Min(limits.ConnectionBytesInFlightMax, limits.ReplyBytesBufferedMax));
        Replies = new ReplyWriter(transport.Transport.Output, Window, services.Time) { Tracked = Tracked };
        Caller = new(transport.RemoteEndPoint, services.ProduceWindow, Closed) { Uses = Tracked.Uses };
        _connectedAt = services.Time.GetTimestamp();
        _lastFrameAt = _connectedAt;
    }

    public ClientServices Services { get; }

    public RequestWindow Window { get; }

    public ReplyWriter Replies { get; }

    public Caller Caller { get; }

    public TrackedConnection Tracked { get; } = new();

    /// <summary>Cancelled when the client is gone: nobody waits for an answer any more.</summary>
    public CancellationToken Closed => _transport.ConnectionClosed;

    public string Name => $"{_transport.ConnectionId} from {_transport.RemoteEndPoint}";

    /// <summary>True where the broker has as many connections as it may: the first request is told so.</summary>
    public bool IsOneTooMany { get; set; }

    /// <summary>If set, the first request gets this error and the connection ends.</summary>
    public (ErrorCode Code, string Message)? TlsRefusal { get; set; }

    /// <summary>True once the handshake has succeeded.</summary>
    public bool HasShakenHands { get; set; }

    /// <summary>Null if authentication is off.</summary>
    public LoginSession? Login { get; set; }

    /// <summary>Stops the reading.</summary>
    protected virtual CancellationToken ReadCancellation => Closed;

    public bool IsEstablished => HasShakenHands && Login is not { IsPending: true };

    /// <summary>Serves the client until it leaves or breaks a rule.</summary>
    public virtual async Task RunAsync()
    {
        var writing = WriteAsync();
        try
        {
            await ProcessAsync();
        }
        catch (Exception exception) when (IsGone(exception))
        {
            // The client is gone; what it asked for goes on or is dropped by whoever does it.
            Services.Logger.ClientGone(Name, exception.Message);
        }
        finally
        {
            NotePartialFrame(0);
            Replies.Complete();
            await writing;
            await Window.WhenEmptyAsync();
            Caller.Quota.Disconnect();
        }
    }

    /// <summary>Closes the connection when the client has been silent, or has not taken its replies, for too long.</summary>
    public void CheckDeadlines(long now)
    {
        var limits = Services.Options.Limits;
        if (IsOver(now, Replies.FlushingSince, limits.WriteTimeout))
        {
            Abort("write_timeout", $"The client has not read its responses for {limits.WriteTimeout}.");
        }
        else if (Login?.CheckRevoked() == true)
        {
            Abort("login_revoked", "The login has expired, or its account has changed.");
        }
        else if (!IsEstablished && IsOver(now, _connectedAt, limits.HandshakeTimeout))
        {
            Abort(
                "handshake_timeout",
                $"The client did not complete the {(HasShakenHands ? "login" : "handshake")} within "
                + $"{limits.HandshakeTimeout}.");
        }
        else if (IsOver(now, Interlocked.Read(ref _partialFrameSince), limits.FrameTimeout))
        {
            Abort("frame_timeout", $"The client did not finish sending a frame within {limits.FrameTimeout}.");
        }
        else if (Caller.ReportedTime?.IsOutdated(Services.Clock) == true)
        {
            Abort("clock_step", "The cluster time has jumped, so the client must measure its clock skew again.");
        }
        else if (Window.IsEmpty && IsOver(now, Interlocked.Read(ref _lastFrameAt), limits.IdleTimeout))
        {
            Abort("idle", $"The connection was idle for {limits.IdleTimeout}.");
        }
    }

    public virtual void Abort(string reason, string message)
    {
        Services.Logger.ClientClosed(Name, message);
        Services.Metrics.ConnectionClosedByBroker(reason);
        _transport.Abort(new ConnectionAbortedException(message));
    }

    /// <summary>Starts a request. The frame is valid only until this returns. False ends the connection.</summary>
    protected abstract bool Dispatch(in ReadOnlySequence<byte> frame);

    /// <summary>Reports an invalid frame length. The connection ends afterwards.</summary>
    protected abstract void Refuse(ErrorCode code, string message);

    private async Task ProcessAsync()
    {
        long unthrottledBytes = 0;
        var input = _transport.Transport.Input;
        var fairness = new SocketFairness(Services.Time);
        while (true)
        {
            fairness.BeginRead();
            _isReading = true;
            var read = await input.ReadAsync(ReadCancellation);
            _isReading = false;
            var buffer = read.Buffer;
            fairness.EndRead(buffer.Length);
            bool goesOn;
            while (!TakeFrames(ref buffer, out goesOn))
            {
                await WaitForRoomAsync();
            }

            if (!goesOn)
            {
                return;
            }

            if (fairness.MustYield)
            {
                await Task.Yield();
            }

            var (takenBytes, partialBytes) = (read.Buffer.Length - buffer.Length, buffer.Length);
            var nextBytes = FrameReader.PeekLength(buffer, _isBigEndian);
            if (nextBytes > ProtocolLimits.LargeBytesMin && !read.IsCompleted)
            {
                input.AdvanceTo(buffer.GetPosition(FrameReader.PrefixBytes));
                (takenBytes, partialBytes) = (takenBytes + nextBytes, 0);
                if (!await TakeLargeFrameAsync(input, (int)nextBytes))
                {
                    return;
                }
            }
            else
            {
                input.AdvanceTo(buffer.Start, buffer.End);
            }

            Tracked.CountIn(takenBytes);

            // Between frames, before the time of the next one counts.
            await (takenBytes > 0 ? ReadyForFrames : Task.CompletedTask);
            await (takenBytes > 0 ? Caller.ProduceShare.WaitForTurnAsync() : Task.CompletedTask);
            await (takenBytes > 0 && Caller.Quota.ReadPause is { Ticks: > 0 } pause ? Task.Delay(pause, Services.Time, ReadCancellation) : Task.CompletedTask);
            await Services.Throttle.WaitAsync(takenBytes, ref unthrottledBytes);
            if (!NotePartialFrame(partialBytes) || read.IsCompleted)
            {
                return;
            }
        }
    }

    /// <summary>Starts the requests of all whole frames. False where the next one has to wait for room.</summary>
    private bool TakeFrames(ref ReadOnlySequence<byte> buffer, out bool goesOn)
    {
        using var work = FollowUps.Begin();
        goesOn = true;
        while (goesOn)
        {
            var (frameBytesMax, rest) = (FrameBytesMax, buffer);
            var status = FrameReader.TryReadFrame(ref rest, frameBytesMax, out var frame, _isBigEndian);
            if (status == FrameStatus.NeedMoreData || (status == FrameStatus.TooLarge && MayDiscard(buffer)))
            {
                return true;
            }

            if (status != FrameStatus.Complete)
            {
                Refuse(status, frameBytesMax);
                goesOn = false;
                return true;
            }

            Interlocked.Exchange(ref _partialFrameSince, 0);
            Interlocked.Exchange(ref _lastFrameAt, Services.Time.GetTimestamp());
            if (Window.IsFull)
            {
                return false;
            }

            buffer = rest;
            goesOn = Dispatch(frame);
        }

        return true;
    }

    private Task WaitForRoomAsync()
    {
        var room = Window.WaitForRoomAsync(ReadCancellation);
        if (!room.IsCompleted)
        {
            // What would wait for minutes must not take the place of what is to be done now.
            Caller.HoldWatch(null);
        }

        return room;
    }

    /// <summary>
    /// Counts what a frame that is not whole yet holds of the broker's memory. False, and the connection ends, where
    /// its caller, or all connections together, hold too much.
    /// </summary>
    private bool NotePartialFrame(long bytes)
    {
        if (bytes == 0)
        {
            Interlocked.Exchange(ref _partialFrameSince, 0);
        }
        else
        {
            Interlocked.CompareExchange(ref _partialFrameSince, Services.Time.GetTimestamp(), 0);
        }

        if (!_partialFrameBytes.TrySet(this, bytes))
        {
            Abort(
                "buffers_full",
                "Partial requests and unread responses exceed Limits.BytesBufferedMax "
                + $"({Services.Options.Limits.BytesBufferedMax} bytes), or the caller's share of it.");
            return false;
        }

        return true;
    }

    private bool IsOver(long now, long since, TimeSpan limit) =>
        since != 0 && Services.Time.GetElapsedTime(since, now) > limit;

    private async Task WriteAsync()
    {
        try
        {
            await Replies.RunAsync();
        }
        catch (Exception exception) when (IsGone(exception) || exception is InvalidOperationException)
        {
            // Nobody is left to write to.
            Services.Logger.ClientGone(Name, exception.Message);
        }
        catch (Exception exception)
        {
            // A reply that cannot be encoded: the client must not wait for it, nor for those after it.
            Services.Logger.ReplyFaulted(Name, exception);
            Abort("fault", "A response could not be written.");
        }
    }

    private static bool IsGone(Exception exception) =>
        exception is OperationCanceledException or IOException or SocketException;
}
