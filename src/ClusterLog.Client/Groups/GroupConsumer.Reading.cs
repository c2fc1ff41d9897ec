using System.Runtime.CompilerServices;
using ClusterLog.Client.Groups;

namespace ClusterLog.Client;

/// <content>Records, by enumeration or to a handler.</content>
public sealed partial class GroupConsumer
{
    private readonly CommitAhead _commitAhead;
    private GroupReader _reader;
    private volatile bool _hasHandler;
    private int _isRead;

    /// <summary>
    /// Reads records from the assigned partitions, in order within each partition, until the consumer is disposed. <b>A
    /// record counts as processed when the next one is requested.</b> If the loop exits by <c>break</c> or an
    /// exception, the current record is redelivered to this or another member; commit before exiting if it has been
    /// processed.
    /// </summary>
    /// <param name="cancellationToken">Cancels the enumeration with <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="InvalidOperationException">
    /// Another enumeration or handler is already reading from the consumer.
    /// </exception>
    /// <exception cref="ClusterLogException">
    /// The consumer cannot continue. <see cref="Protocol.ErrorCode.InstanceReplaced"/>: another consumer has the same
    /// <see cref="GroupConsumerOptions.InstanceId"/>. <see cref="Protocol.ErrorCode.OffsetOutOfRange"/>: unread records
    /// were deleted.
    /// </exception>
    public async IAsyncEnumerable<ConsumedRecord> ConsumeAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        BeginReading();
        try
        {
            using var slot = _monitor.Add(ResignAsync);
            while (await WaitAsync(cancellationToken).ConfigureAwait(false))
            {
                await _calls.EnterAsync(cancellationToken).ConfigureAwait(false);
                var cursor = _reader.Cursor;
                var record = _reader.Take();
                var offset = record.Offset;
                var partition = _assignment.Find(cursor.Id);
                if (partition?.TryHandOut(cursor, offset.Value, isStarted: true) is not { } records)
                {
                    // It has just been paused, moved or taken away.
                    _calls.Exit();
                    continue;
                }

                var isProcessed = Options.CommitMode == CommitMode.BeforeProcessing;
                try
                {
                    if (Options.ProcessedIds?.Contains(cursor.Id, offset) != true)
                    {
                        slot.Begin(partition, offset.Value);
                        yield return record;
                    }

                    isProcessed = true;
                }
                finally
                {
                    slot.End();
                    partition.Settle(records, offset.Value, isProcessed);
                    if (!isProcessed)
                    {
                        partition.Rewind();
                    }

                    _calls.Exit();
                }
            }
        }
        finally
        {
            Volatile.Write(ref _isRead, 0);
        }
    }

    /// <summary>
    /// Passes records to a handler, several at a time, until cancelled. On cancellation, finishes the records in
    /// progress, commits them unless the commit mode is manual, and completes. A record counts as processed when its
    /// handler returns.
    /// </summary>
    /// <param name="handler">
    /// Processes a record. Its token is cancelled if the partition is lost, in which case another consumer may also
    /// receive the record, or if the call is cancelled and the handler exceeds the stop timeout.
    /// </param>
    /// <param name="options">The concurrency and failure handling.</param>
    /// <param name="cancellationToken">Requests a graceful stop: the call completes without throwing.</param>
    /// <exception cref="HandlerFailedException">The handler failed permanently on a record.</exception>
    /// <exception cref="InvalidOperationException">
    /// Another enumeration or handler is already reading from the consumer.
    /// </exception>
    /// <exception cref="ClusterLogException">
    /// The consumer cannot continue; see the overload that returns an enumeration.
    /// </exception>
    public async Task ConsumeAsync(
        Func<ConsumedRecord, CancellationToken, Task> handler, HandlerOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(handler);
        options ??= new HandlerOptions();
        options.Validate();
        BeginReading();
        try
        {
            _hasHandler = true;

            // What an enumeration has fetched and not handed out is fetched again, and so is what this leaves.
            Rewind();
            using var run = new HandlerRun(
                _access, Options, _fetching, _assignment, _commitAhead, _monitor, handler, options)
            {
                Outputs = new OutputCommitter(this, _committer),
            };
            await run.RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (ObjectDisposedException) when (Volatile.Read(ref _disposed) != 0)
        {
            // Ended in order by somebody else.
        }
        finally
        {
            Rewind();
            _reader = new GroupReader(_fetching, _assignment, _commitAhead, Options.Group);
            if (Options.CommitMode != CommitMode.Manual && !_access.Stopping.IsCancellationRequested)
            {
                try
                {
                    await _committer.TryCommitProcessedAsync(_assignment.GetAll(), _access.Stopping).ConfigureAwait(false);
                }
                catch (ObjectDisposedException) when (Volatile.Read(ref _disposed) != 0)
                {
                    // Disposal has already committed what was processed.
                }
            }

            _hasHandler = false;
            Volatile.Write(ref _isRead, 0);
        }
    }

    private void Rewind() => Array.ForEach(_assignment.GetAll(), static partition => partition.Rewind());

    private void BeginReading()
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
        if (Interlocked.Exchange(ref _isRead, 1) != 0)
        {
            throw new InvalidOperationException(
                "This consumer is already being read. It supports one enumeration or one handler at a time.");
        }
    }

    private async ValueTask<bool> WaitAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _reader.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (ObjectDisposedException) when (Volatile.Read(ref _disposed) != 0)
        {
            return false;
        }
        catch (ClusterLogException error)
        {
            Fail(error);
            throw;
        }
    }
}
