using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Threads;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Broker.Hosting.Connections;

/// <summary>
/// Step 13, last part: writes the replies of one connection, as many as wait into one flush. Bounded by the
/// connection's <see cref="RequestWindow"/>: a reply keeps its request's place until it is written.
/// </summary>
internal sealed class ReplyWriter
{
    /// <summary>Bytes after which a flush is made even though more replies wait.</summary>
    private const int FlushBytes = 1 << 20;

    private readonly Channel<IReply> _replies = Channel.CreateUnbounded<IReply>(
        new UnboundedChannelOptions { SingleReader = true });

    private readonly LoopSignal _news = new();
    private readonly PipeWriter _output;
    private readonly RequestWindow _window;
    private readonly TimeProvider _time;
    private readonly List<IReply> _written = [];
    private long _flushingSince;
    private volatile bool _isComplete;

    public ReplyWriter(PipeWriter output, RequestWindow window, TimeProvider time)
    {
        _output = output;
        _window = window;
        _time = time;
    }

    /// <summary>Counts the bytes that are sent.</summary>
    public TrackedConnection? Tracked { get; init; }

    /// <summary>The time stamp since which the client has not taken what was written to it; 0 when it has.</summary>
    public long FlushingSince => Interlocked.Read(ref _flushingSince);

    /// <summary>Queues a reply, from any thread. Once the connection is gone the reply is dropped and its place given back.</summary>
    public void Add(IReply reply)
    {
        if (_replies.Writer.TryWrite(reply))
        {
            FollowUps.AddWriter(_news);
        }
        else
        {
            reply.Leave(_window);
        }
    }

    /// <summary>No more replies are taken; those that wait are still written.</summary>
    public void Complete()
    {
        _replies.Writer.TryComplete();
        _isComplete = true;
        _news.Give();
    }

    public async Task RunAsync()
    {
        try
        {
            await ProcessAsync();
        }
        finally
        {
            Complete();
            LeaveWritten();
            while (_replies.Reader.TryRead(out var reply))
            {
                reply.Leave(_window);
            }
        }
    }

    private async Task ProcessAsync()
    {
        using var scratch = new FrameBuffer();
        for (var isLast = false; !isLast;)
        {
            await _news.WaitAsync();
            isLast = _isComplete;
            while (_replies.Reader.TryRead(out var reply))
            {
                if (reply.IsLarge)
                {
                    if (!await WriteInPiecesAsync(reply, scratch))
                    {
                        return;
                    }

                    continue;
                }

                _written.Add(reply);
                while (_replies.Reader.TryPeek(out var next) && reply.TryInclude(next))
                {
                    _replies.Reader.TryRead(out _);
                    _written.Add(next);
                }

                reply.Write(_output, scratch);
                if (_output.UnflushedBytes >= FlushBytes && !await FlushAsync())
                {
                    return;
                }
            }

            if (!await FlushAsync())
            {
                return;
            }
        }
    }

    private async Task<bool> WriteInPiecesAsync(IReply reply, FrameBuffer scratch)
    {
        try
        {
            await SocketThread.Leave();
            using var whole = new FrameBuffer();
            reply.Write(whole, scratch);
            foreach (var piece in whole.Split(FlushBytes))
            {
                await SocketThread.Leave();
                _output.Write(piece.Span);
                if (!await FlushAsync())
                {
                    return false;
                }
            }

            return true;
        }
        finally
        {
            scratch.Reset();
            reply.Leave(_window);
        }
    }

    /// <summary>False when the client is gone.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<bool> FlushAsync()
    {
        Interlocked.Exchange(ref _flushingSince, _time.GetTimestamp());
        Tracked?.CountOut(_output.UnflushedBytes);
        var flushed = await _output.FlushAsync();
        Interlocked.Exchange(ref _flushingSince, 0);
        LeaveWritten();
        return !flushed.IsCompleted && !flushed.IsCanceled;
    }

    private void LeaveWritten()
    {
        foreach (var reply in _written)
        {
            reply.Leave(_window);
        }

        _written.Clear();
    }
}
