using System.Buffers;
using System.IO.Pipelines;
using ClusterLog.Client.Connections;

namespace ClusterLog.Amqp.Wire;

/// <summary>Gathers a connection's outgoing frames while the previous ones are being sent. Writers hold <see cref="Gate"/>.</summary>
internal sealed class Outbox
{
    private readonly AsyncSignal _signal = new();
    private readonly List<Action> _beforeFlush = [];
    private FrameWriter _frames = new();
    private TaskCompletionSource? _emptied;
    private bool _isComplete;

    public Lock Gate { get; } = new();

    public int Length => _frames.Length;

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

    /// <summary>Discards later frames. <see cref="ProcessAsync"/> ends after the earlier ones.</summary>
    public void Complete()
    {
        _isComplete = true;
        _signal.Set();
    }

    /// <summary>Sends frames. Once the client is gone it discards them, so that the reader can finish what the client had sent.</summary>
    public async Task ProcessAsync(PipeWriter output, Action<long> charge, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var (isLast, isGone) = (false, false); !isLast;)
        {
            await _signal.WaitAsync(cancellationToken);
            long bytes;
            lock (Gate)
            {
                _beforeFlush.ForEach(static write => write());
                _beforeFlush.Clear();
                output.Write(isGone ? [] : _frames.Written.Span);
                _emptied?.SetResult();

                // The bytes are in the pipe, and the buffer fills again meanwhile.
                (isLast, bytes, _emptied) = (_isComplete, 2L * Length, null);
                _frames.Clear();
            }

            if (bytes > 0 && !isGone)
            {
                charge(bytes);
                WritingSince = time.GetTimestamp();
                isGone = (await output.FlushAsync(cancellationToken)).IsCompleted;
                WritingSince = 0;
                charge(-bytes);
            }
        }
    }
}
