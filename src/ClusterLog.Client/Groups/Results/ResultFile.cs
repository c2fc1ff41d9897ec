using ClusterLog.Protocol;
using Microsoft.Win32.SafeHandles;

namespace ClusterLog.Client.Groups.Results;

/// <summary>
/// The results of one partition, one behind the other, by one grant. A write or sync that failed is not tried again: nobody knows what
/// is on disk then, and the next one who opens the file cuts off what is not known to be good. Thread safe.
/// </summary>
internal sealed class ResultFile : IDisposable
{
    private const int BufferBytes = 64 * 1024;

    // Held during a sync too: who has a result meanwhile waits without a thread.
    private readonly SemaphoreSlim _gate = new(1);
    private readonly Lock _known = new();
    private readonly OffsetSet _processed = new();
    private readonly PositionFile _position;
    private readonly FileStream _results;
    private readonly long _epoch;
    private readonly Action<SafeFileHandle, string> _sync;
    private Exception? _failure;
    private bool _isClosed;

    public ResultFile(PositionFile position, string path, long epoch, Action<SafeFileHandle, string> sync)
    {
        (_position, _epoch, _sync) = (position, epoch, sync);
        _results = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Read, BufferBytes);
        var length = _results.Length;
        if (length < position.Current.Length)
        {
            _results.Dispose();
            throw new InvalidDataException(
                $"'{path}' has {length} bytes instead of the expected {position.Current.Length}. "
                + "It was modified externally.");
        }

        _results.SetLength(position.Current.Length);
        _results.Seek(0, SeekOrigin.End);
        foreach (var run in position.Current.Runs)
        {
            _processed.Append(run);
        }
    }

    /// <summary>The topic that the results belong to; empty if unknown.</summary>
    public Guid TopicId { get; init; }

    /// <summary>The cluster in which the records are read; 0 if unknown.</summary>
    public long ClusterId { get; init; }

    /// <summary>Whether a record's result is here.</summary>
    public bool Contains(Offset offset)
    {
        lock (_known)
        {
            return !_isClosed && (offset.Value < _position.Current.Next || _processed.Contains(offset.Value));
        }
    }

    /// <summary>Adds a record's result. False if it is here already, or may not be added any more.</summary>
    public async ValueTask<bool> AppendAsync(Offset offset, ReadOnlyMemory<byte> result, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // A retried append must not report that its result is already there.
            ThrowIfFailed();
            if (_isClosed || !TryAdd(offset.Value))
            {
                return false;
            }

            // Into the buffer, most of the time; cancelled in the middle it would be half a result.
            Do(() => _results.Write(result.Span));
            return true;
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Makes all results last, and then the position that says so.</summary>
    public async ValueTask FlushAsync(Offset next, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            ThrowIfFailed();
            if (_isClosed)
            {
                return;
            }

            Do(() =>
            {
                _results.Flush();
                _sync(_results.SafeFileHandle, _results.Name);
                lock (_known)
                {
                    _processed.RemoveBefore(next.Value);
                    var last = _position.Current;
                    _position.Write(new ResultPosition(
                        last.Number + 1, _epoch, Math.Max(last.Next, next.Value), _results.Position, [.. _processed.Runs])
                    {
                        TopicId = TopicId == Guid.Empty ? last.TopicId : TopicId,
                        ClusterId = ClusterId == 0 ? last.ClusterId : ClusterId,
                    });
                }
            });
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Nothing is added any more; what was not flushed is as good as gone.</summary>
    public async ValueTask CloseAsync()
    {
        await _gate.WaitAsync().ConfigureAwait(false);
        _isClosed = true;
        _gate.Release();
        Dispose();
    }

    public void Dispose()
    {
        using (_position)
        {
            _results.Dispose();
        }
    }

    private bool TryAdd(long offset)
    {
        lock (_known)
        {
            return offset >= _position.Current.Next && _processed.Add(offset);
        }
    }

    private void ThrowIfFailed()
    {
        if (_failure is not null)
        {
            throw new IOException(
                $"'{_results.Name}' accepts no more results, because an earlier write failed: {_failure.Message}",
                _failure);
        }
    }

    private void Do(Action write)
    {
        try
        {
            write();
        }
        catch (Exception error)
        {
            _failure = error;
            throw;
        }
    }
}
