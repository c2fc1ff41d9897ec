using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Publishing;
using ClusterLog.Amqp.Wire;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Amqp;

/// <summary>What a connection's reader, writer, consumers and confirms share. Thread safe.</summary>
internal sealed class ConnectionState : IDisposable
{
    private static readonly TimeSpan MemoryCheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource _closing = new();
    private readonly AsyncSignal _published = new();
    private long _publishingBytes;
    private long _heldBytes;
    private long _heldMessageBytes;
    private long _chargedBytes;
    private int _consumers;
    private bool _isDisposed;
    private bool _hasChannelToClose;

    public ConnectionState(AmqpOptions options, MemoryBudget budget, TimeProvider time)
    {
        (Options, Budget, Time) = (options, budget, time);
        (Blocking, Incoming) = (new(this), new(this, budget.Large));
    }

    public AmqpOptions Options { get; }

    public MemoryBudget Budget { get; }

    public TimeProvider Time { get; }

    /// <summary>The queues that it uses, for the connection registry. Null without a socket.</summary>
    public RecentUses? Uses { get; init; }

    public Outbox Outbox { get; } = new();

    /// <summary>Guards the outbox and the channels' delivery state, so that frames leave in the order of their tags.</summary>
    public Lock Gate => Outbox.Gate;

    public Blocking Blocking { get; }

    public IncomingBodies Incoming { get; }

    /// <summary>Admits one large delivery at a time, so that a client that does not read holds only one.</summary>
    public ByteLimiter LargeDeliveryTurn { get; } = new(1);

    public CancellationToken Closing => _closing.Token;

    /// <summary>Completes when the callbacks of <see cref="Closing"/> have run.</summary>
    public Task Cancelled { get; private set; } = Task.CompletedTask;

    public AmqpException? CloseReason { get; private set; }

    public string User { get; set; } = "";

    public int FrameBytesMax { get; set; } = Frame.BytesMax;

    public int HeartbeatSeconds { get; set; }

    /// <summary>Whether the client understands basic.cancel from the server.</summary>
    public bool WantsCancels { get; set; }

    /// <summary>Whether basic.qos limits the channel even without <c>global</c>, as in the specification.</summary>
    public bool SharesPrefetch { get; set; }

    /// <summary>Started after the latest socket read, so it covers all of that read's messages. For the reader only.</summary>
    public Task<bool>? MetadataSync { get; set; }

    /// <summary>
    /// Whether messages may be written before their <see cref="MetadataSync"/> ends. Set by a reader that calls
    /// <see cref="VerifyRoutesAsync"/> at the end of each read.
    /// </summary>
    public Func<bool> MayRouteEarly { get; set; } = static () => false;

    /// <summary>The messages whose confirms wait for the reader. One channel has them at a time.</summary>
    public EarlyRoutes? Unverified { get; set; }

    /// <summary>Completes when the connection's latest queue.delete has been answered, or has failed.</summary>
    public Task QueueDeletion { get; set; } = Task.CompletedTask;

    /// <summary>Ends the reader's wait for input.</summary>
    public Action? WakeReader { get; set; }

    /// <summary>Sends the acks that have been read, because the reader is about to wait.</summary>
    public Action? BeforePause { get; set; }

    /// <summary>A connection with partial messages cannot wait: only its further input frees them.</summary>
    public bool MustWaitForMemory => _heldMessageBytes == 0 && Budget.IsLow;

    public int Consumers => _consumers;

    public void CountConsumers(int change) => Interlocked.Add(ref _consumers, change);

    /// <summary>Makes the reader close the connection. The first reason counts.</summary>
    public void Close(AmqpException reason)
    {
        lock (Gate)
        {
            if (CloseReason is null && !_isDisposed)
            {
                CloseReason = reason;
                Cancelled = _closing.CancelAsync();
            }
        }
    }

    /// <summary>Makes the reader look for channels that have failed. The caller holds <see cref="Gate"/>.</summary>
    public void RequestChannelClose()
    {
        if (!Interlocked.Exchange(ref _hasChannelToClose, true) && CloseReason is null && !_isDisposed)
        {
            WakeReader?.Invoke();
        }
    }

    /// <summary>Whether <see cref="RequestChannelClose"/> was called since last asked. For the reader only.</summary>
    public bool TakeChannelCloseRequest() => Interlocked.Exchange(ref _hasChannelToClose, false);

    /// <summary>Sends a method frame.</summary>
    public void Send(int channel, Method method, Action<FrameWriter>? fields = null)
    {
        lock (Gate)
        {
            var writer = Outbox.Begin(channel, method);
            fields?.Invoke(writer);
            writer.End();
        }
    }

    /// <summary>Sends a method's answer, unless the client has declined it.</summary>
    public void Reply(bool noWait, int channel, Method method, Action<FrameWriter>? fields = null)
    {
        if (!noWait)
        {
            Send(channel, method, fields);
        }
    }

    /// <summary>Sends a message's header and body frames. The caller holds <see cref="Gate"/>.</summary>
    public void WriteContent(Message message, int channel)
    {
        if (message.Body.Length <= Options.SmallBodyBytesMax)
        {
            message.WriteContent(Outbox.Open(), channel, FrameBytesMax);
            return;
        }

        message.WriteHeader(Outbox.Open(), channel);
        Outbox.AddBody(channel, message.Body, FrameBytesMax);
    }

    /// <summary>Sends a published message back. The caller holds the gate.</summary>
    public void Return(int channel, Message message, ReplyCode code, string text)
    {
        var frames = Outbox.Begin(channel, Method.BasicReturn).Short((int)code).Text(text);
        frames.Text(message.Exchange).Text(message.RoutingKey).End();
        WriteContent(message, channel);
    }

    /// <summary>Pauses reading until <see cref="MustWaitForMemory"/> is false.</summary>
    public async Task WaitForMemoryAsync()
    {
        var waiting = PollAsync();
        await Blocking.WaitForMemoryAsync(waiting, static () => 0);
        await waiting;

        async Task PollAsync()
        {
            while (MustWaitForMemory)
            {
                await Task.Delay(MemoryCheckInterval, Time, Closing);
            }
        }
    }

    /// <summary>As <see cref="Hold"/>, but the first message, which has waited for memory, always fits.</summary>
    public void HoldMessage(long bytes)
    {
        var isFirst = _heldMessageBytes == 0;
        _heldMessageBytes += bytes;
        Hold(bytes, hasWaited: isFirst);
    }

    /// <summary>Counts memory that only the client can free, so waiting for room could deadlock. For the reader only.</summary>
    public void Hold(long bytes, bool hasWaited = false)
    {
        Charge(bytes);
        _heldBytes += bytes;
        if (bytes > 0 && (_heldBytes > Options.HeldBytesMax || (Budget.IsFull && !hasWaited)))
        {
            throw new AmqpException(ReplyCode.ResourceError, _heldBytes > Options.HeldBytesMax
                ? $"partial messages and open transactions exceed {Options.HeldBytesMax} bytes"
                : $"the AMQP connections of this broker buffer more than {Options.MemoryBytesMax} bytes");
        }
    }

    /// <summary>The caller holds <see cref="Gate"/>.</summary>
    public void AddPublishing(int bytes)
    {
        Charge(bytes);
        _publishingBytes += bytes;
        if (bytes < 0)
        {
            _published.Set();
        }
    }

    /// <summary>The reader calls it before it waits for anything that a confirm releases. It does not fail.</summary>
    public ValueTask VerifyRoutesAsync() => Unverified?.VerifyAsync() ?? default;

    public async ValueTask WaitToPublishAsync()
    {
        while (Volatile.Read(ref _publishingBytes) > (Budget.IsTight ? 0 : Options.PublishBytesMax))
        {
            BeforePause?.Invoke();
            if (Unverified is not null)
            {
                await VerifyRoutesAsync();
            }
            else
            {
                await _published.WaitAsync(Closing);
            }
        }
    }

    /// <summary>Counts bytes against the gateway's budget until they are subtracted or the connection ends.</summary>
    public void Charge(long bytes)
    {
        lock (Gate)
        {
            _chargedBytes += bytes;
            Budget.Add(_isDisposed ? 0 : bytes);
        }
    }

    public void Dispose()
    {
        lock (Gate)
        {
            Charge(-_chargedBytes);
            _isDisposed = true;
            _closing.Dispose();
        }

        LargeDeliveryTurn.Dispose();
    }
}
