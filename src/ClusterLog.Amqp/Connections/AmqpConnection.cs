using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;

namespace ClusterLog.Amqp.Connections;

/// <summary>Reads a connection's frames in order, keeps its heartbeats and timeouts, and closes it.</summary>
internal sealed class AmqpConnection(
    IDuplexPipe transport,
    ConnectionState state,
    Handshake handshake,
    AmqpGateway gateway,
    IPAddress address,
    Func<bool> socketHasInput,
    CancellationToken disconnected)
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(2);

    private readonly long _startedAt = state.Time.GetTimestamp();
    private readonly StallWatch _stalls = new(state, TickInterval);
    private ChannelTable? _channels;
    private Method _method;
    private long _readingSince;
    private long _abandonedSince;
    private long _ticks;
    private long _frames;
    private long _framesAtTick;

    /// <summary>Whether the client may hold messages or exclusive queues, which others wait for.</summary>
    private bool _mayHold;

    public async Task RunAsync(CancellationToken stopping)
    {
        using var giveUp = new CancellationTokenSource(Timeout.InfiniteTimeSpan, state.Time);
        await using var stop = stopping.Register(() => state.Close(Forced("the broker is stopping")));
        await using var timer = state.Time.CreateTimer(_ => Tick(), null, TickInterval, TickInterval);
        var writing = state.Outbox.RunAsync(transport.Output, state.Charge, state.Time, giveUp.Token);
        state.WakeReader = transport.Input.CancelPendingRead;
        state.BeforePause = () => _channels?.Flush();
        state.MayRouteEarly = () => gateway.Broker.HasRecentCatalog;
        AmqpException? reason = null;
        try
        {
            if (await ReadProtocolHeaderAsync() && await ReadFramesAsync(HandleAsync, state.Closing))
            {
                await CloseChannelsAsync();
                state.Closing.ThrowIfCancellationRequested();

                // Before the reply, so that a client at its quota can reconnect at once.
                handshake.ReleaseQuota();
                SendLast(Method.ConnectionCloseOk);
            }
        }
        catch (Exception error)
        {
            state.Close(reason = state.CloseReason ?? ReasonFor(error));
            SendLast(Method.ConnectionClose, writer => reason.Write(writer, _method));
            gateway.Logger.Closed(address, reason.ReplyText);
        }

        state.Close(Forced("the connection has ended"));
        state.Outbox.Complete();
        giveUp.CancelAfter(CloseTimeout);
        var closing = CloseChannelsAsync();

        // Closing a socket with unread input resets it, and the client would miss the reason. The socket's errors no longer matter.
        var draining = reason is null ? Task.CompletedTask : ReadFramesAsync(static frame => new(IsClose(frame)), giveUp.Token);
        await Task.WhenAll(writing, draining).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await closing;
    }

    private async Task<bool> ReadProtocolHeaderAsync()
    {
        var buffer = (await transport.Input.ReadAtLeastAsync(Frame.ProtocolHeader.Length, state.Closing)).Buffer;
        var isAmqp = new SequenceReader<byte>(buffer).IsNext(Frame.ProtocolHeader);
        transport.Input.AdvanceTo(isAmqp ? buffer.GetPosition(Frame.ProtocolHeader.Length) : buffer.End);
        lock (state.Gate)
        {
            if (isAmqp)
            {
                handshake.Start();
            }
            else
            {
                state.Outbox.Open().Raw(Frame.ProtocolHeader);
            }
        }

        return isAmqp;
    }

    /// <summary>True when the handler returns true, and false at the end of the stream.</summary>
    private async Task<bool> ReadFramesAsync(Func<Frame, ValueTask<bool>> handle, CancellationToken cancellationToken)
    {
        for (var isEnd = false; !isEnd;)
        {
            _readingSince = state.Time.GetTimestamp();
            var reading = transport.Input.ReadAsync(cancellationToken);
            var isBehindRouting = reading.IsCompleted && state.MetadataSync is not null;
            var read = await reading;
            var readsAhead = isBehindRouting && gateway.ReadAhead.TryEnter();
            try
            {
                ExceptionDispatchInfo? failure = null;
                if (readsAhead)
                {
                    (read, failure) = await gateway.ReadAhead.ExtendAsync(
                        transport.Input, read, socketHasInput, cancellationToken);
                }

                isEnd = read.IsCompleted;
                _readingSince = 0;
                if (await HandleFramesAsync(read.Buffer, handle, canAdvance: failure is null))
                {
                    return true;
                }

                failure?.Throw();
            }
            finally
            {
                if (readsAhead)
                {
                    gateway.ReadAhead.Leave();
                }
            }

            if (state.TakeChannelCloseRequest() && _channels is { } channels)
            {
                await channels.CloseFailedAsync();
            }
        }

        return false;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<bool> HandleFramesAsync(
        ReadOnlySequence<byte> buffer, Func<Frame, ValueTask<bool>> handle, bool canAdvance)
    {
        var examined = buffer.End;
        state.MetadataSync = null;
        try
        {
            // Socket threads also carry Raft's traffic, so routing and encoding move to the pool.
            await Task.Yield();
            while (Frame.TryRead(ref buffer, state.FrameBytesMax, out var frame))
            {
                examined = buffer.Start;
                if (await handle(frame))
                {
                    return true;
                }
            }

            (examined, _method) = (buffer.End, Method.None);
            return false;
        }
        finally
        {
            _channels?.Flush();
            await state.VerifyRoutesAsync();
            if (canAdvance)
            {
                transport.Input.AdvanceTo(buffer.Start, examined);
            }
        }
    }

    /// <summary>True if the client closes the connection.</summary>
    private async ValueTask<bool> HandleAsync(Frame frame)
    {
        _frames++;
        if (state.Outbox.Length > state.Options.UnsentBytesMax || state.Budget.IsFull)
        {
            await state.Outbox.WhenBelow(state.Budget.IsFull ? 1 : state.Options.UnsentBytesMax).WaitAsync(state.Closing);
        }

        var reader = new FieldReader(frame.Payload);
        _method = frame.Type == Frame.MethodType ? (Method)reader.Long() : Method.BasicPublish;
        switch (frame)
        {
            case { Channel: 0, Type: Frame.HeartbeatType }:
                break;
            case { Channel: 0, Type: Frame.MethodType } when _method == Method.ConnectionClose:
                return true;
            case { Channel: 0, Type: Frame.MethodType }:
                _channels = await handshake.HandleAsync(_method, reader) ?? _channels;
                break;
            case { Channel: > 0, Type: not Frame.HeartbeatType } when _channels is not null:
                await _channels.HandleAsync(frame, _method, reader);
                _mayHold |= _method is Method.BasicConsume or Method.BasicGet || _channels.OwnsQueues;
                break;
            default:
                throw new AmqpException(ReplyCode.UnexpectedFrame, $"unexpected frame of type {frame.Type} on channel {frame.Channel}");
        }

        return false;
    }

    private void Tick()
    {
        lock (state.Gate)
        {
            state.Outbox.Trim();
            var seconds = state.HeartbeatSeconds;

            // A stalled reader never reaches the end of the stream. A client that only publishes is not cut short, so
            // that all it sent is stored.
            var isPaused = _readingSince == 0 && _frames == _framesAtTick;
            var (isStalled, isBlocked) = (_mayHold && isPaused, state.Blocking.IsBlocked);
            _framesAtTick = _frames;
            _abandonedSince = !isBlocked || !disconnected.IsCancellationRequested ? 0
                : _abandonedSince == 0 ? state.Time.GetTimestamp() : _abandonedSince;
            var failure = handshake.Lease is not { } lease ? (IsOver(_startedAt, state.Options.HandshakeTimeout) ? "the handshake timed out" : null)
                : !gateway.Broker.IsServing ? "the broker is stopping"
                : _channels is { HasLostSession: true } ? ConnectionSession.EndedReason
                : !lease.Caller.Session.IsValid || lease.Ended.IsCancellationRequested ? "the login has expired or was revoked"
                : seconds > 0 && IsOver(_readingSince, TimeSpan.FromSeconds(2 * seconds)) ? "missed heartbeats from client"
                : isStalled && disconnected.IsCancellationRequested ? "the client has disconnected"
                : IsOver(state.Outbox.WritingSince, state.Options.WriteTimeout) ? "the client is not reading"
                : IsOver(_abandonedSince, state.Options.AbandonedTimeout) ? "the blocked client has disconnected"
                : _stalls.Check(awaitsInput: _readingSince != 0);
            if (failure is not null)
            {
                state.Close(Forced(failure));
            }
            else if ((isStalled || (isBlocked && isPaused) || (seconds > 0 && ++_ticks % seconds == 0))
                && state.Outbox.Length == 0)
            {
                // Two ticks make a second, so this is half the timeout. A close may also be queued behind unread input:
                // then only a write finds it, to which the client's host answers with a reset.
                state.Outbox.Open().BeginFrame(Frame.HeartbeatType, 0).End();
            }
        }

        bool IsOver(long since, TimeSpan limit) => since != 0 && state.Time.GetElapsedTime(since) > limit;
    }

    private Task CloseChannelsAsync() => Interlocked.Exchange(ref _channels, null)?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    private void SendLast(Method method, Action<FrameWriter>? fields = null)
    {
        lock (state.Gate)
        {
            state.Send(0, method, fields);
            state.Outbox.Complete();
        }
    }

    private AmqpException ReasonFor(Exception error)
    {
        switch (error)
        {
            case AmqpException reason:
                return reason;
            case ClusterLogException known:
                return AmqpException.From(known);
            case IOException or OperationCanceledException or ObjectDisposedException or TimeoutException:
                return Forced(error.Message);
            default:
                gateway.Logger.Failed(error, address);
                return new(ReplyCode.InternalError, "see the broker's log");
        }
    }

    private static AmqpException Forced(string message) => new(ReplyCode.ConnectionForced, message);

    private static bool IsClose(Frame frame) =>
        frame is { Channel: 0, Type: Frame.MethodType } && (Method)new FieldReader(frame.Payload).Long() is Method.ConnectionClose or Method.ConnectionCloseOk;
}
