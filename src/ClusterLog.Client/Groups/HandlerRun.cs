using System.Collections.Concurrent;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Groups;

/// <summary>One call that gives a consumer's records to a handler: until it is cancelled, or a record has failed for good.</summary>
internal sealed partial class HandlerRun : IDisposable
{
    private readonly Dictionary<TopicPartition, PartitionWorker> _workers = [];
    private readonly List<CancellationTokenSource> _handlerTokens = [];

    // Without keyed workers, a partition's own and redriven records take turns.
    private readonly ConcurrentDictionary<TopicPartition, SemaphoreSlim> _turns = [];
    private readonly CancellationTokenSource _halting = new();
    private readonly CancellationTokenSource _aborting;
    private readonly ClusterAccess _access;
    private readonly GroupConsumerOptions _consumer;
    private readonly FetchLoop _fetching;
    private readonly GroupAssignment _assignment;
    private readonly CommitAhead _commitAhead;
    private readonly ProcessingMonitor _monitor;
    private readonly KeyedWorkers? _keyed;
    private Exception? _failure;
    private int _isHalted;

    public HandlerRun(
        ClusterAccess access, GroupConsumerOptions consumer, FetchLoop fetching, GroupAssignment assignment, CommitAhead commitAhead,
        ProcessingMonitor monitor,
        Func<ConsumedRecord, CancellationToken, Task> handler, HandlerOptions options)
    {
        (_access, _consumer, _fetching, _assignment, _commitAhead) = (access, consumer, fetching, assignment, commitAhead);
        (_monitor, _options) = (monitor, options);
        _handler = consumer.ProcessingTimeout is { } timeout ? new HandlerTimeout(access, consumer, handler, timeout).HandleAsync : handler;
        _retry = options.Retry ?? (consumer.CommitMode == CommitMode.BeforeProcessing ? RetryPolicy.None : new RetryPolicy());
        _aborting = new CancellationTokenSource(Timeout.InfiniteTimeSpan, access.Time);
        _keyed = options.Workers is { } count ? new KeyedWorkers(count, monitor, HandleAsync) : null;
    }

    public required OutputCommitter Outputs { private get; init; }

    /// <summary>
    /// Only OnFailed writes letters. With manual commits, a handler's return does not finish its record.
    /// </summary>
    private bool TakesRedriven => _options.OnFailed is not null && _consumer.CommitMode != CommitMode.Manual;

    /// <summary>Runs until cancelled. When it ends, no handler runs any more.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var redriving = TakesRedriven
            ? new RedrivenRecords(_access, _consumer.Group, _assignment, HandleRedrivenAsync).RunAsync(_halting.Token)
            : Task.CompletedTask;
        using (cancellationToken.Register(Halt))
        {
            try
            {
                await DistributeAsync(_halting.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (_halting.IsCancellationRequested)
            {
                // In order, or after a failure that is thrown below.
            }
            catch (Exception error)
            {
                // Thrown below, when no handler runs any more.
                Fail(error);
            }
        }

        Halt();
        await Task.WhenAll(_workers.Values.Select(static worker => worker.Run).Append(redriving)).ConfigureAwait(false);
        if (_keyed is not null)
        {
            await _keyed.DisposeAsync().ConfigureAwait(false);
        }

        if (_failure is { } failure)
        {
            throw failure;
        }
    }

    public void Dispose()
    {
        _handlerTokens.ForEach(static source => source.Dispose());
        _aborting.Dispose();
        _halting.Dispose();
    }

    private async Task DistributeAsync(CancellationToken cancellationToken)
    {
        while (await _fetching.Sets.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
        {
            while (_fetching.Sets.TryRead(out var set))
            {
                var byCursor = set.Batches.GroupBy(static batch => batch.Cursor).ToArray();
                foreach (var part in byCursor)
                {
                    if (!part.Key.IsRemoved && _assignment.Find(part.Key.Id) is { } partition)
                    {
                        var worker = FindWorker(partition);
                        worker.Add(part.Key, [.. worker.IsBusy && byCursor.Length > 1 ? part.Select(Copy) : part]);
                    }
                }

                _fetching.Begin(set);
            }
        }
    }

    // What waits long must not keep all the rest of the answer in memory that it came in.
    private static FetchedBatch Copy(FetchedBatch batch) => batch with { Bytes = batch.Bytes.ToArray() };

    private PartitionWorker FindWorker(GroupPartition partition)
    {
        var known = _workers.GetValueOrDefault(partition.Id);
        if (known?.Partition == partition)
        {
            return known;
        }

        var token = CancellationTokenSource.CreateLinkedTokenSource(partition.Lost, _aborting.Token);
        _handlerTokens.Add(token);
        var worker = new PartitionWorker(partition, _fetching, _consumer, _commitAhead, _monitor.Add(), TakeAsync, token.Token)
        {
            HandsOutUndecodable = _options.OnFailed is not null,
        };
        worker.Start(known?.Run ?? Task.CompletedTask, Fail, _halting.Token);
        return _workers[partition.Id] = worker;
    }

    private Task TakeAsync(WorkItem item, ProcessingSlot slot, CancellationToken cancellationToken)
    {
        if (_keyed is not null)
        {
            return _keyed.AddAsync(item, cancellationToken);
        }

        return TakesRedriven ? HandleInTurnAsync(item, slot) : HandleAsync(item, slot);
    }

    private async Task HandleInTurnAsync(WorkItem item, ProcessingSlot slot)
    {
        var turn = _turns.GetOrAdd(item.Partition.Id, static _ => new SemaphoreSlim(1));
        await turn.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        await HandleAsync(item, slot).ConfigureAwait(false);
        turn.Release();
    }

    /// <returns>Whether the record was processed.</returns>
    private async Task<bool> HandleRedrivenAsync(GroupPartition partition, ConsumedRecord record, RedriveLease lease)
    {
        using var handling = CancellationTokenSource.CreateLinkedTokenSource(partition.Lost, _aborting.Token);
        using var slot = _monitor.Add();
        var outcome = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var item = new WorkItem(partition, Records: null, record, handling.Token)
        {
            Outcome = outcome,
            Redrive = lease,
        };
        await TakeAsync(item, slot, _halting.Token).ConfigureAwait(false);
        return await outcome.Task.ConfigureAwait(false);
    }

    private void Fail(Exception error)
    {
        Interlocked.CompareExchange(ref _failure, error, null);
        Halt();
    }

    /// <summary>Nothing new begins. What has begun may end, but not take for ever.</summary>
    private void Halt()
    {
        if (Interlocked.Exchange(ref _isHalted, 1) == 0)
        {
            _aborting.CancelAfter(_options.StopTimeout);
            _halting.Cancel();
        }
    }
}
