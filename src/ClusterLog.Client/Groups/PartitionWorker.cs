using System.Threading.Channels;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Groups;

/// <summary>
/// Takes the records of one partition, by one grant, to their handler, at that partition's own pace: what waits here keeps more of it
/// from being fetched, and nothing of others.
/// </summary>
internal sealed class PartitionWorker
{
    private readonly Channel<FetchedBatch> _batches = Channel.CreateUnbounded<FetchedBatch>(
        new UnboundedChannelOptions { SingleReader = true, SingleWriter = true });

    private readonly BatchDecoder _decoder;
    private readonly FetchLoop _fetching;
    private readonly GroupConsumerOptions _options;
    private readonly CommitAhead _commitAhead;
    private readonly ProcessingSlot _slot;
    private readonly Func<WorkItem, ProcessingSlot, CancellationToken, Task> _take;
    private readonly CancellationToken _handlerToken;
    private int _waiting;

    /// <param name="partition">The partition.</param>
    /// <param name="fetching">What fetches it.</param>
    /// <param name="options">Those of the consumer.</param>
    /// <param name="commitAhead">Commits before processing, where that is wanted.</param>
    /// <param name="slot">Tracks the record being handled; disposed when the worker ends.</param>
    /// <param name="take">Takes a record; the next one follows when that completes.</param>
    /// <param name="handlerToken">What handlers of this partition get.</param>
    public PartitionWorker(
        GroupPartition partition, FetchLoop fetching, GroupConsumerOptions options, CommitAhead commitAhead,
        ProcessingSlot slot,
        Func<WorkItem, ProcessingSlot, CancellationToken, Task> take, CancellationToken handlerToken)
    {
        (Partition, _fetching, _options, _commitAhead, _take, _handlerToken) =
            (partition, fetching, options, commitAhead, take, handlerToken);
        _slot = slot;
        _decoder = new BatchDecoder(options.Group);
    }

    public GroupPartition Partition { get; }

    /// <summary>Whether malformed records are handed out with a <see cref="WorkItem.DecodingError"/>, instead of ending the run.</summary>
    public bool HandsOutUndecodable { get; init; }

    /// <summary>When everything is done.</summary>
    public Task Run { get; private set; } = Task.CompletedTask;

    /// <summary>Whether what is added waits behind something else.</summary>
    public bool IsBusy => Volatile.Read(ref _waiting) > 0;

    /// <summary>Begins, when another worker has ended: the one that had the partition before, if it was lost and came again.</summary>
    /// <param name="previous">The end of that one.</param>
    /// <param name="fail">Told why it cannot go on.</param>
    /// <param name="halting">Cancelled when nothing new is to begin.</param>
    public void Start(Task previous, Action<Exception> fail, CancellationToken halting) =>
        Run = Task.Run(() => RunAsync(previous, fail, halting), CancellationToken.None);

    /// <summary>Adds what was fetched. No more is until this worker has begun the last of it.</summary>
    public void Add(PartitionCursor cursor, FetchedBatch[] batches)
    {
        cursor.IsHeld = true;
        Interlocked.Add(ref _waiting, batches.Length);
        Array.ForEach(batches, batch => _batches.Writer.TryWrite(batch));
    }

    private async Task RunAsync(Task previous, Action<Exception> fail, CancellationToken halting)
    {
        using var slot = _slot;
        await previous.ConfigureAwait(false);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(halting, Partition.Ending);
        try
        {
            await ProcessAsync(ending.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // What was not handed out is read again: here later, or by the next member.
        }
        catch (Exception error)
        {
            // A batch that cannot be read: the run ends with it.
            fail(error);
        }
    }

    private async Task ProcessAsync(CancellationToken ending)
    {
        await foreach (var batch in _batches.Reader.ReadAllAsync(ending).ConfigureAwait(false))
        {
            if (Interlocked.Decrement(ref _waiting) == 0)
            {
                _fetching.Release(batch.Cursor);
            }

            await _commitAhead.CommitAsync([batch], ending).ConfigureAwait(false);
            await ProcessAsync(batch, ending).ConfigureAwait(false);
            _decoder.Clear();
        }
    }

    private async Task ProcessAsync(FetchedBatch batch, CancellationToken ending)
    {
        ClusterLogException? error = null;
        var decoded = batch.Cursor.IsRemoved ? 0 : _decoder.DecodePrefix(batch, out error);
        if (error is not null && !(HandsOutUndecodable && error.Code == ErrorCode.InvalidBatch))
        {
            throw error;
        }

        var firstUndecodable = decoded > 0 ? _decoder.Records[decoded - 1].Offset.Value + 1 : batch.From;
        var count = error is null ? decoded : decoded + batch.Next - firstUndecodable;
        for (var i = 0; i < count; i++)
        {
            ending.ThrowIfCancellationRequested();
            var record = i < decoded ? _decoder.Records[i] : Substitute(batch, firstUndecodable + i - decoded, carriesBatch: i == decoded);
            var isStarted = _options.CommitMode == CommitMode.BeforeProcessing;
            if (Partition.TryHandOut(batch.Cursor, record.Offset.Value, isStarted) is not { } records)
            {
                return;
            }

            if (_options.ProcessedIds?.Contains(Partition.Id, record.Offset) == true)
            {
                Partition.Settle(records, record.Offset.Value, isProcessed: true);
                continue;
            }

            var item = new WorkItem(Partition, records, record, _handlerToken) { DecodingError = i < decoded ? null : error };
            await _take(item, _slot, ending).ConfigureAwait(false);
        }

        Partition.Reach(batch.Cursor, batch.Next);
    }

    /// <summary>Stands in for a malformed record. The first one of a batch carries the bytes of all.</summary>
    private ConsumedRecord Substitute(FetchedBatch batch, long offset, bool carriesBatch) => new(
        Partition.Id,
        new Offset(offset),
        DateTimeOffset.UnixEpoch,
        Key: null,
        carriesBatch ? batch.Bytes.ToArray() : default(ReadOnlyMemory<byte>?),
        [RecordHeader.Text(LetterHeaders.Content, carriesBatch ? "batch" : "omitted")]);
}
