using System.Buffers;
using System.IO.Pipelines;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Connections;

/// <summary>Reads a connection's commands, applies backpressure and timeouts, and closes it.</summary>
internal sealed class RedisConnection(IDuplexPipe transport, RedisSession session)
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long a batch waits for the rest of a command that has begun to arrive.</summary>
    private static readonly TimeSpan GatheringMax = TimeSpan.FromMilliseconds(5);

    private readonly RedisGateway _gateway = session.Gateway;
    private readonly Dispatcher _dispatcher = new(session);
    private StallClock _anonymous;
    private StallClock _sending;
    private StallClock _reading;
    private long _receivedBytes;
    private bool _awaitsLargeCommand;
    private TimeSpan _memoryWait;
    private (long Batch, Task End)? _gathering;

    private RedisOptions Options => _gateway.Options;

    /// <summary>Before a login, a connection gets only its allowance.</summary>
    private bool IsTrusted => session.Login.Lease is not null || !_gateway.Shared.RequiresLogin;

    private int CommandBytesMax => IsTrusted || session.Login.Certificate is { Refusal: null }
        ? Options.CommandBytesMax
        : MemoryBudget.AllowanceBytes;

    public async Task RunAsync(CancellationToken stopping)
    {
        using var giveUp = new CancellationTokenSource(Timeout.InfiniteTimeSpan, _gateway.Time);
        await using var stop = stopping.Register(() => session.Close("the broker is stopping"));
        await using var closing = session.Closing.Register(() => giveUp.CancelAfter(CloseTimeout));
        await using var timer = _gateway.Time.CreateTimer(_ => Tick(), null, TickInterval, TickInterval);
        var writing = WriteAsync(giveUp.Token);
        try
        {
            using var parser = new CommandParser(session.Memory);
            await ProcessAsync(parser);

            // Before the last reply, so that a client at its quota can reconnect at once.
            await session.ClearStatesAsync();
            session.Login.Dispose();
            session.Outbox.Complete();
        }
        catch (Exception error)
        {
            session.Close(ReasonFor(error));
            _gateway.Logger.Closed(session.Ends.Peer, session.CloseReason!);

            // No error reply: a client would take it for the result of a command whose outcome is unknown.
            session.Outbox.Complete();
        }

        await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        try
        {
            await session.Outbox.RunAsync(transport.Output, cancellationToken);
        }
        finally
        {
            // The commands that a departed client has sent still run, without replies.
            session.Outbox.Dispose();
        }
    }

    private async Task ProcessAsync(CommandParser parser)
    {
        for (var isEnd = false; !isEnd && !session.IsQuitting;)
        {
            var read = await ReadAsync(parser);
            (var input, isEnd, _awaitsLargeCommand) = (read.Buffer, read.IsCompleted, false);
            session.ActiveAt = _gateway.Time.GetTimestamp();

            // Socket threads also carry Raft's traffic, so the commands move to the pool.
            await Task.Yield();
            input = await RunCommandsAsync(parser, input);
            _receivedBytes += read.Buffer.Length - input.Length;
            transport.Input.AdvanceTo(input.Start, input.End);
            if (session.Deferred.Count == 0 || isEnd || session.IsQuitting)
            {
                await _dispatcher.FlushAsync();
            }
        }
    }

    /// <summary>
    /// Finishes the deferred commands unless more input follows at once. Otherwise a pipeline would take a commit for
    /// each read, which is at most 64 KiB, or a single record with TLS.
    /// </summary>
    private async ValueTask<ReadResult> ReadAsync(CommandParser parser)
    {
        var reading = transport.Input.ReadAsync(session.Closing).AsTask();
        try
        {
            if (!reading.IsCompleted && session.Deferred.Count > 0 && parser.IsInsideCommand)
            {
                await Task.WhenAny(reading, GatheringEnd());
            }

            await (reading.IsCompleted || session.Deferred.Count == 0 ? default : _dispatcher.FlushAsync());
        }
        catch (Exception)
        {
            transport.Input.CancelPendingRead();
            await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        _awaitsLargeCommand = parser.HoldsMemory;
        return await reading;
    }

    /// <summary>One timer per batch, so that a slow sender cannot delay the replies for long.</summary>
    private Task GatheringEnd()
    {
        if (_gathering is not var (batch, end) || batch != session.Deferred.Batch)
        {
            end = Task.Delay(GatheringMax, _gateway.Time, CancellationToken.None);
            _gathering = (session.Deferred.Batch, end);
        }

        return end;
    }

    /// <summary>Returns the input that is left.</summary>
    private async ValueTask<ReadOnlySequence<byte>> RunCommandsAsync(CommandParser parser, ReadOnlySequence<byte> input)
    {
        while (!session.IsQuitting)
        {
            session.Closing.ThrowIfCancellationRequested();
            var hasRoom = IsTrusted && !_gateway.Budget.IsTight;
            var unsentMax = hasRoom ? Options.UnsentBytesMax : MemoryBudget.AllowanceBytes;
            if (session.Outbox.Length > unsentMax)
            {
                await session.Outbox.DrainAsync(unsentMax, session.Closing);
            }

            var result = parser.Read(ref input, CommandBytesMax);
            if (result == ParseResult.NeedsInput)
            {
                break;
            }

            await (result switch
            {
                ParseResult.Command => _dispatcher.RunAsync(parser.Arguments),
                ParseResult.Skipped => _dispatcher.RefuseAsync(SkipReason()),
                ParseResult.Malformed => _dispatcher.RefuseAsync(RedisException.Protocol(parser.Problem!)),
                _ => WaitForMemoryAsync(parser),
            });
            _memoryWait = result == ParseResult.NeedsMemory ? _memoryWait : default;
        }

        return input;
    }

    /// <summary>Commands that each hold a part of the memory could wait for one another, so the wait ends.</summary>
    private async ValueTask WaitForMemoryAsync(CommandParser parser)
    {
        await _dispatcher.FlushAsync();
        await Task.Delay(MemoryBudget.CheckInterval, _gateway.Time, session.Closing);
        if ((_memoryWait += MemoryBudget.CheckInterval) >= Options.MemoryTimeout)
        {
            parser.Skip();
        }
    }

    private RedisException SkipReason() => new(
        !IsTrusted ? "NOAUTH Authentication required."
        : _memoryWait >= Options.MemoryTimeout ? "OOM The broker is receiving too many large commands. Try again."
        : $"ERR The command is larger than {Options.CommandBytesMax} bytes");

    private void Tick()
    {
        var (outbox, isShort) = (session.Outbox, _gateway.Budget.IsTight);
        var unread = _reading.Advance(outbox.Length > 0, outbox.SentBytes);
        var unsent = _sending.Advance(_awaitsLargeCommand, _receivedBytes);
        var holdsReplies = outbox.Length > MemoryBudget.AllowanceBytes;
        var failure = _anonymous.Advance(!IsTrusted, 0) > Options.LoginTimeout ? "the login timed out"
            : session.Login.IsRevoked ? "the login has expired or was revoked"
            : session.Login.Lease is not null && !_gateway.Broker.IsServing ? "the broker is stopping"
            : unread > (isShort && holdsReplies ? Options.StallTimeout : Options.WriteTimeout)
                ? "the client is not reading"
            : isShort && unsent > Options.StallTimeout ? "the client does not finish a large command"
            : null;
        if (failure is not null)
        {
            session.Close(failure);
        }
    }

    private string ReasonFor(Exception error)
    {
        var isExpected = error is IOException or OperationCanceledException or ObjectDisposedException;
        if (!isExpected && RedisException.ReplyTo(error) is null)
        {
            _gateway.Logger.Failed(error, session.Ends.Peer);
        }

        return error.Message;
    }

    /// <summary>Measures, in ticks, how long a wait has gone without progress.</summary>
    private struct StallClock
    {
        /// <summary>Less than this is no progress, so that a trickle does not keep memory.</summary>
        private const int ProgressBytesMin = 64 << 10;

        private long _bytes;
        private TimeSpan _waited;

        public TimeSpan Advance(bool isWaiting, long bytes)
        {
            (_bytes, _waited) = isWaiting && bytes - _bytes < ProgressBytesMin
                ? (_bytes, _waited + TickInterval)
                : (bytes, TimeSpan.Zero);
            return _waited;
        }
    }
}
