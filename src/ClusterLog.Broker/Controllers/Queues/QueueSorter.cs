using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Reads the log for the sorted queues of the partitions that this broker leads: of each queue one part after the other, until its
/// <see cref="Backlog"/> knows all that it wants to. In between it keeps their timetables. Safe to use from any thread.
/// </summary>
internal sealed class QueueSorter : IAsyncDisposable
{
    /// <summary>
    /// The bytes of batches that are read for a queue at a time, about. New ones wait for a commit each time: by less, it took an urgent
    /// record longer to get past many others.
    /// </summary>
    public const int ReadBytesDefault = 4 << 20;

    /// <summary>The most reads under way at a time; the other queues wait.</summary>
    private const int ReadsMax = 16;

    /// <summary>By which it is guessed how many records one read brings.</summary>
    private const int SmallRecordBytes = 128;

    /// <summary>A little less than one step can take, because the size of records is only an average.</summary>
    private const int StepRecords = BacklogGap.RecordsMax * 9 / 10;

    /// <summary>The log also holds leases and acks, which the average size of records leaves out.</summary>
    private const int StepBytesMin = 1 << 20;

    private readonly IShards _shards;
    private readonly LeaseReader _reader;
    private readonly Timetables _timetables;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly int _readBytes;
    private readonly QueueLoops _loops;
    private readonly QueueSpiller? _spiller;
    private readonly SemaphoreSlim _places = new(ReadsMax);

    /// <param name="readBytes">See <see cref="ReadBytesDefault"/>.</param>
    public QueueSorter(
        IShards shards, LeaseReader reader, Timetables timetables, TimeProvider time, ILogger logger, int readBytes = ReadBytesDefault)
    {
        (_shards, _reader, _timetables, _time, _logger, _readBytes) = (shards, reader, timetables, time, logger, readBytes);
        _loops = new QueueLoops((group, subscription, isRetry, _) => SortNextAsync(group, subscription, isRetry), time);
        _spiller = reader.Spill is { } spill ? new QueueSpiller(shards, spill, time) : null;
    }

    /// <summary>A queue of a partition that is led here has something to be read, or a timetable that is of no more use. To say so again does no harm.</summary>
    /// <param name="group">The partition's.</param>
    /// <param name="subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
    public void OnToSort(GroupId group, LogIndex subscription) => _loops.Call(group, subscription);

    /// <summary>Ends what is under way. The shards have to be closed before, so that nothing waits for them.</summary>
    public async ValueTask DisposeAsync()
    {
        await _loops.DisposeAsync();
        if (_spiller is not null)
        {
            await _spiller.DisposeAsync();
        }

        _places.Dispose();
    }

    private async Task<QueueStep> SortNextAsync(GroupId group, LogIndex subscription, bool isRetry)
    {
        var need = await _shards.AskAsync(group, shard => PartitionQueues.LedOn(shard, group)?.FindToSort(subscription));
        if (need?.Exchange is { } exchange)
        {
            var rest = await OffTheShardAsync(() => _timetables.Exchange(group, subscription, exchange));
            await _shards.AskAsync(group, shard =>
            {
                need.Delayed.EndExchange(exchange, rest);
                PartitionQueues.LedOn(shard, group)?.WakeReceivers();
                return true;
            });
            return QueueStep.Done;
        }

        if (need is not { HasTimetable: true } && _timetables.Has(group, subscription))
        {
            await Task.Yield();
            _timetables.Delete(group, subscription);
        }

        return need?.Task is { } task ? await SortAsync(task, isRetry) : QueueStep.None;
    }

    private Task<T> OffTheShardAsync<T>(Func<T> work) => InTurnAsync(async () =>
    {
        await Task.Yield();
        return work();
    });

    private async Task<QueueStep> SortAsync(SortTask task, bool isRetry)
    {
        try
        {
            return await PostAsync(new SortedWork(task, await InTurnAsync(() => ReadAsync(task, isRetry)))
            {
                DeadlineMilliseconds = _time.GetMilliseconds() + QueueWork.CommitMilliseconds,
            });
        }
        catch (Exception error)
        {
            // Whatever it was: work that waits must not be given up. Who does not lead any more, or stops, has nothing to say.
            var code = (error as BrokerException)?.Code;
            if (!isRetry && code is not (ErrorCode.NotLeader or ErrorCode.LeaderNotAvailable or ErrorCode.ShuttingDown))
            {
                _logger.SortingDelayed(task.Subscription.Name, task.Partition, task.Gap.First, error.Message, error);
            }

            return QueueStep.Failed;
        }
    }

    private async Task<T> InTurnAsync<T>(Func<Task<T>> read)
    {
        await _places.WaitAsync();
        try
        {
            return await read();
        }
        finally
        {
            _places.Release();
        }
    }

    private async Task<SortRead> ReadAsync(SortTask task, bool isRetry)
    {
        using var memory = _reader.NewBuffers();
        using var sorter = new RecordSorter(task);
        if (sorter.FindPlain(recordsMin: 1 + (_readBytes / SmallRecordBytes)) is { } plain)
        {
            return plain;
        }

        // Records beyond what one step takes would be read again by the next.
        var stepBytes = Math.Max(StepBytesMin, task.RecordBytes * Math.Min(task.Gap.End - task.Gap.First, StepRecords));
        var (start, entries) = await _reader.ReadFromAsync(
            task.Partition, task.Gap.First, (int)Math.Min(_readBytes, stepBytes), memory, isUncommitted: true);
        // To sort takes long, and this may be a thread that others wait for.
        await Task.Yield();
        sorter.PassTo(start);
        for (var i = 0; i < entries.Count && !sorter.IsDone; i++)
        {
            sorter.Take(entries[i]);
        }

        if (sorter.Problem is { } problem && !isRetry)
        {
            _logger.RecordsUnreadable(task.Subscription.Name, task.Partition, problem);
        }

        var read = sorter.ToRead();
        _spiller?.Spill(task, read, entries);
        return read;
    }

    private Task<QueueStep> PostAsync(SortedWork work)
    {
        _shards.PostOrAbandon(work.Address.Group, work);
        return work.Answer;
    }
}
