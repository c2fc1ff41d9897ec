using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using ClusterLog.Amqp.Model;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Amqp.Wire;

/// <summary>Gathers a connection's outgoing frames while the previous ones are being sent. Writers hold <see cref="Gate"/>.</summary>
internal sealed class Outbox
{
    private readonly AsyncSignal _signal = new();
    private readonly List<Action> _beforeFlush = [];
    private readonly Queue<OutgoingBody> _bodies = [];
    private FrameWriter _frames = new();
    private TaskCompletionSource? _emptied;
    private bool _isComplete;
    private bool _isGone;

    public Lock Gate { get; } = new();

    /// <summary>The buffered bytes, without large bodies.</summary>
    public int Length => _frames.Length;

    public bool HasBodies => _bodies.Count > 0;

    /// <summary>The bytes of large bodies that have been sent so far.</summary>
    public long SentBodyBytes { get; private set; }

    /// <summary>The timestamp at which the current write began; 0 between writes.</summary>
    public long WritingSince { get; private set; }

    public FrameWriter Begin(int channel, Method method) => Open().Begin(channel, method);

    public FrameWriter Open()
    {
        if (_frames.Length == 0)
        {
            _signal.Set();
        }

        return _isComplete ? new() : _frames;
    }

    /// <summary>Adds a large body behind its header frame. Its memory must stay unchanged until it is sent.</summary>
    public void AddBody(int channel, ReadOnlyMemory<byte> body, int frameBytesMax)
    {
        if (!_isComplete)
        {
            _bodies.Enqueue(new(Length, channel, body, frameBytesMax));
        }
    }

    /// <summary>Runs an action once the large bodies so far are sent or discarded. Takes the gate itself.</summary>
    public void AfterBodies(Action action)
    {
        lock (Gate)
        {
            if (HasBodies)
            {
                _bodies.Last().OnSent += action;
            }
            else
            {
                action();
            }
        }
    }

    /// <summary>Lets a writer wait until the last moment, so that one frame covers more.</summary>
    public void BeforeFlush(Action write)
    {
        _beforeFlush.Add(write);
        _signal.Set();
    }

    public Task WhenBelow(int bytes)
    {
        lock (Gate)
        {
            return Length < bytes ? Task.CompletedTask : (_emptied ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>Frees an empty buffer, which may have grown in a burst.</summary>
    public void Trim() => _frames = Length == 0 ? new() : _frames;

    /// <summary>Discards later frames. <see cref="RunAsync"/> ends after the earlier ones.</summary>
    public void Complete()
    {
        _isComplete = true;
        _signal.Set();
    }

    /// <summary>Sends frames. Once the client is gone it discards them, so that the reader can finish what the client had sent.</summary>
    public async Task RunAsync(
        PipeWriter output, Action<long> charge, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            await ProcessAsync(output, charge, time, cancellationToken);
        }
        finally
        {
            lock (Gate)
            {
                _isComplete = true;
                while (_bodies.TryDequeue(out var body))
                {
                    body.OnSent?.Invoke();
                }
            }
        }
    }

    private async Task ProcessAsync(
        PipeWriter output, Action<long> charge, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var isLast = false; !isLast;)
        {
            await _signal.WaitAsync(cancellationToken);
            long bytes;
            int bodies;
            ReadOnlyMemory<byte> frames = default;
            lock (Gate)
            {
                _beforeFlush.ForEach(static write => write());
                _beforeFlush.Clear();
                _emptied?.SetResult();

                // The bytes are in the pipe, and the buffer fills again meanwhile.
                (isLast, bytes, bodies, _emptied) = (_isComplete, 2L * Length, _bodies.Count, null);
                if (bodies > 0)
                {
                    (frames, _frames) = (_frames.Written, new());
                }
                else
                {
                    output.Write(_isGone ? [] : _frames.Written.Span);
                    _frames.Clear();
                }
            }

            if (bytes > 0)
            {
                charge(bytes);
                var position = 0;
                for (; bodies > 0; bodies--)
                {
                    position = await SendBodyAsync(output, frames, position, time, cancellationToken);
                }

                await SendAsync(output, frames[position..], time, cancellationToken);
                charge(-bytes);
            }
        }
    }

    /// <summary>Sends the frames from a position up to the oldest body, then that body. Returns its position.</summary>
    private async Task<int> SendBodyAsync(
        PipeWriter output, ReadOnlyMemory<byte> frames, int position, TimeProvider time, CancellationToken token)
    {
        OutgoingBody body;
        lock (Gate)
        {
            body = _bodies.Peek();
        }

        await SendAsync(output, frames[position..body.Position], time, token);
        var (frame, step) = (new FrameWriter(), body.FrameBytesMax - Frame.OverheadBytes);
        for (var start = 0; start < body.Bytes.Length && !_isGone; start += step)
        {
            await SocketThread.Leave();
            var part = body.Bytes.Slice(start, Math.Min(step, body.Bytes.Length - start));
            frame.Clear();
            frame.BeginFrame(Frame.BodyType, body.Channel).Raw(part.Span).End();
            await SendAsync(output, frame.Written, time, token);
            SentBodyBytes += part.Length;
        }

        lock (Gate)
        {
            _bodies.Dequeue().OnSent?.Invoke();
        }

        return body.Position;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask SendAsync(
        PipeWriter output, ReadOnlyMemory<byte> bytes, TimeProvider time, CancellationToken cancellationToken)
    {
        if (!_isGone)
        {
            output.Write(bytes.Span);
            WritingSince = time.GetTimestamp();
            _isGone = (await output.FlushAsync(cancellationToken)).IsCompleted;
            WritingSince = 0;
        }
    }
}
