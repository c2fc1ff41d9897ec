using System.Buffers;
using System.IO.Pipelines;
using ClusterLog.Client.Connections;

namespace ClusterLog.Redis.Wire;

/// <summary>A connection's unsent replies and pushes, in order. They count against the budget. Thread safe.</summary>
internal sealed class Outbox(ConnectionMemory budget) : IDisposable
{
    private const int WriteBytesMax = 64 << 10;

    private static readonly TimeSpan StallTime = TimeSpan.FromMilliseconds(100);

    private static readonly PipeOptions Unbounded =
        new(pauseWriterThreshold: 0, resumeWriterThreshold: 0, useSynchronizationContext: false);

    private readonly Lock _gate = new();
    private readonly Pipe _pipe = new(Unbounded);
    private readonly AsyncSignal _sent = new();
    private readonly AsyncSignal _sentForPushes = new();

    /// <summary>Pushes that arrived while a reply was sent in parts.</summary>
    private readonly RespWriter _held = new();
    private bool _isInsideReply;
    private bool _isComplete;
    private long _length;
    private long _sentBytes;

    /// <summary>What had been sent when the client was last found not to read.</summary>
    private long _stalledAt = -1;

    /// <summary>The bytes that the socket has not taken yet.</summary>
    public long Length => Volatile.Read(ref _length);

    public long SentBytes => Volatile.Read(ref _sentBytes);

    /// <summary>Adds replies. Nothing is sent before <see cref="Flush"/>.</summary>
    /// <param name="bytes">The encoded replies.</param>
    /// <param name="isPartial">Whether the last reply continues in the next call.</param>
    public void Add(ReadOnlySpan<byte> bytes, bool isPartial = false)
    {
        lock (_gate)
        {
            if (_isComplete)
            {
                return;
            }

            Count(bytes.Length);
            Write(bytes);
            _isInsideReply = isPartial;
            if (!isPartial && _held.Length > 0)
            {
                Write(_held.Written);
                _held.Truncate(0);
            }
        }
    }

    /// <summary>Sends a whole message between two replies.</summary>
    public void Push(ReadOnlySpan<byte> message)
    {
        lock (_gate)
        {
            if (_isInsideReply && !_isComplete)
            {
                Count(message.Length);
                _held.Raw(message);
                return;
            }

            Add(message);
            Flush();
        }
    }

    public void Flush()
    {
        lock (_gate)
        {
            if (!_isComplete && _pipe.Writer.UnflushedBytes > 0)
            {
                // Without a pause threshold, a flush completes at once.
                _ = _pipe.Writer.FlushAsync().AsTask();
            }
        }
    }

    /// <summary>Flushes, and waits until no more than so many bytes are unsent. One caller at a time.</summary>
    public async ValueTask DrainAsync(long bytes, CancellationToken cancellationToken)
    {
        Flush();
        while (Length - _held.Length > bytes)
        {
            await _sent.WaitAsync(cancellationToken);
        }
    }

    /// <summary>
    /// As <see cref="DrainAsync"/>, but only while the client reads. One that does not may still be sending a pipeline,
    /// and would wait for the broker in turn.
    /// </summary>
    public async ValueTask KeepPaceAsync(long bytes, TimeProvider time, CancellationToken cancellationToken)
    {
        Flush();
        var (sent, since) = (SentBytes, time.GetTimestamp());
        while (Length - _held.Length > bytes && SentBytes != _stalledAt)
        {
            await _sent.WaitAsync(StallTime, time, cancellationToken);
            if (SentBytes != sent)
            {
                (sent, since) = (SentBytes, time.GetTimestamp());
            }
            else if (time.GetElapsedTime(since) >= StallTime / 2)
            {
                _stalledAt = sent;
            }
        }
    }

    /// <summary>As <see cref="DrainAsync"/>, for the one loop that pushes. Held pushes count too.</summary>
    public async ValueTask WaitForRoomAsync(long bytes, CancellationToken cancellationToken)
    {
        while (Length > bytes)
        {
            await _sentForPushes.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Ends <see cref="RunAsync"/> once everything is sent. Later additions are dropped.</summary>
    public void Complete()
    {
        lock (_gate)
        {
            _isComplete = true;
            _pipe.Writer.Complete();
        }
    }

    /// <summary>Copies to the socket until the outbox is complete or the client has gone.</summary>
    public async Task RunAsync(PipeWriter socket, CancellationToken cancellationToken)
    {
        for (var isEnd = false; !isEnd;)
        {
            var read = await _pipe.Reader.ReadAsync(cancellationToken);
            var part = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, WriteBytesMax));
            var length = part.Length;
            isEnd = read.IsCompleted && length == read.Buffer.Length;
            foreach (var segment in part)
            {
                socket.Write(segment.Span);
            }

            _pipe.Reader.AdvanceTo(part.End);
            isEnd |= (await socket.FlushAsync(cancellationToken)).IsCompleted;
            Count(-length);
            Interlocked.Add(ref _sentBytes, length);
            _sent.Set();
            _sentForPushes.Set();
        }
    }

    /// <summary>Drops what is unsent, and all later additions. Not while <see cref="RunAsync"/> runs.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            Complete();
            _pipe.Reader.Complete();
            _held.Dispose();
            Count(-Length);
            _sent.Set();
        }
    }

    /// <summary>Asks for large segments, because the array pool keeps too few small ones for a large reply.</summary>
    private void Write(ReadOnlySpan<byte> bytes)
    {
        for (; bytes.Length >= WriteBytesMax; bytes = bytes[WriteBytesMax..])
        {
            bytes[..WriteBytesMax].CopyTo(_pipe.Writer.GetSpan(WriteBytesMax));
            _pipe.Writer.Advance(WriteBytesMax);
        }

        _pipe.Writer.Write(bytes);
    }

    private void Count(long bytes)
    {
        Interlocked.Add(ref _length, bytes);
        budget.Add(bytes);
    }
}
