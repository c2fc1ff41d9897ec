using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// The lines of a member of a consumer group, and the offsets that it commits once they are written, and never before. Lines are added
/// by one thread, and written by any.
/// </summary>
internal sealed class GroupOutput : IDisposable
{
    private readonly SemaphoreSlim _writing = new(1);
    private readonly Lock _gate = new();
    private readonly Dictionary<TopicPartition, Offset> _uncommitted = [];
    private readonly RecordOutput _buffer;
    private readonly TextWriter _warnings;
    private bool _isClosed;

    /// <summary>Lines go to the buffer, which is this object's to write.</summary>
    public GroupOutput(RecordOutput buffer, TextWriter warnings) => (_buffer, _warnings) = (buffer, warnings);

    /// <summary>Whether enough has gathered to be written.</summary>
    public bool IsFull => _buffer.IsFull;

    /// <summary>The line of this record is in the buffer.</summary>
    public void Add(in ConsumedRecord record)
    {
        lock (_gate)
        {
            _uncommitted[record.Partition] = record.Offset + 1;
        }
    }

    /// <summary>Nothing of these partitions can be committed any more.</summary>
    public void Forget(IEnumerable<TopicPartition> partitions)
    {
        lock (_gate)
        {
            foreach (var partition in partitions)
            {
                _uncommitted.Remove(partition);
            }
        }
    }

    /// <summary>Writes what has gathered, and commits it. An error that may pass is left to the next time.</summary>
    public async Task WriteAsync(IGroupMember member, CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            if (await TryFlushAsync(cancellationToken))
            {
                await CommitAsync(member, cancellationToken);
            }
        }
        catch (ClusterLogException error) when (error.IsTransient)
        {
            // Its offsets are still here.
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>
    /// Writes what has gathered, and commits all that the member has come to: where it is counts also where there was no record. Only
    /// while the lines of all records that it has handed out are here.
    /// </summary>
    /// <param name="member">The member.</param>
    /// <param name="isLast">Whether nothing is written or committed after that, even if it fails.</param>
    /// <param name="cancellationToken">Commits nothing any more. A write is given up only if it is the last one.</param>
    public async Task WriteAllAsync(IGroupMember member, bool isLast, CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            if (await TryFlushAsync(isLast ? cancellationToken : CancellationToken.None))
            {
                _isClosed = isLast;
                cancellationToken.ThrowIfCancellationRequested();
                await member.CommitAllAsync(cancellationToken);
            }
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _writing.Dispose();

    /// <summary>False where the output has ended: a write that failed, or was given up, may have written a part.</summary>
    private async Task<bool> TryFlushAsync(CancellationToken cancellationToken)
    {
        if (_isClosed)
        {
            return false;
        }

        _isClosed = true;
        await _buffer.FlushAsync(cancellationToken);
        _isClosed = false;
        return true;
    }

    private async Task CommitAsync(IGroupMember member, CancellationToken cancellationToken)
    {
        Dictionary<TopicPartition, Offset> written;
        lock (_gate)
        {
            written = new(_uncommitted);
        }

        if (written.Count == 0)
        {
            return;
        }

        try
        {
            await member.CommitAsync(written, cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.StaleEpoch)
        {
            // All others are committed.
            await _warnings.WriteLineAsync($"warning: {error.Message}");
        }

        lock (_gate)
        {
            foreach (var (partition, offset) in written)
            {
                if (_uncommitted.GetValueOrDefault(partition) == offset)
                {
                    _uncommitted.Remove(partition);
                }
            }
        }
    }
}
