using ClusterLog.Checking.Logs;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads;

/// <summary>
/// A consumer without a group: reads all partitions from the start, and then what comes. May begin anew with another client now and then,
/// behind the last record that it had.
/// </summary>
internal sealed class ReaderWork : IWorkload
{
    private const int RecordsPerPollMax = 500;

    private readonly CancellationTokenSource _stopping = new();
    private readonly RunContext _run;
    private readonly int _number;
    private readonly Random? _restarts;
    private readonly PartitionProgress _progress;
    private readonly Task _work;
    private bool _hasBegun;

    /// <param name="run">The run.</param>
    /// <param name="number">What the history calls it.</param>
    /// <param name="restarts">When it takes another client; null for never.</param>
    public ReaderWork(RunContext run, int number, Random? restarts)
    {
        (_run, _number, _restarts) = (run, number, restarts);
        _progress = new PartitionProgress(run.Settings.Partitions);
        _work = Task.Run(RunAsync);
    }

    /// <inheritdoc/>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        await _progress.WaitForEndAsync(_run, $"reader {_number}", cancellationToken);
        await _stopping.CancelAsync();
        await _work.WaitAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _work;
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        for (var partition = 0; partition < _run.Settings.Partitions; partition++)
        {
            var seek = new SeekOperation(_number, RunContext.PartitionKey(partition), 0, _run.History.Now());
            _run.History.Write(LogHistoryFormat.ToHistory(seek));
        }

        while (!_stopping.IsCancellationRequested)
        {
            var life = _restarts is null ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(_restarts.Next(10, 60));
            using var ending = new CancellationTokenSource(life, _run.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(ending.Token, _stopping.Token);
            try
            {
                await ReadAsync(either.Token);
            }
            catch (OperationCanceledException) when (either.IsCancellationRequested)
            {
                // Another one goes on, or the load ends.
            }
            catch (ClusterLogException error)
            {
                await _run.OnEndedAsync($"reader {_number}", error, _hasBegun, _stopping.Token);
            }
        }
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        await using var client = _run.NewClient($"reader-{_number}", TimeSpan.FromSeconds(10));
        var options = new ConsumeOptions { Topic = _run.RecordsTopic, FromOffsets = _progress.ToOffsets() };
        await using var records = client.ConsumeAsync(options, cancellationToken).GetAsyncEnumerator(cancellationToken);
        var poll = new List<LogRecord>(RecordsPerPollMax);
        _hasBegun = false;
        var (partition, invoked) = (0, _run.History.Now());
        try
        {
            while (true)
            {
                var next = records.MoveNextAsync().AsTask();
                if (!next.IsCompleted)
                {
                    Finish();
                }

                if (!await next)
                {
                    return;
                }

                var record = records.Current;
                if (record.Partition.Partition != partition || poll.Count == RecordsPerPollMax)
                {
                    Finish();
                }

                (partition, _hasBegun) = (record.Partition.Partition, true);
                poll.Add(new LogRecord(record.Offset.Value, Payload.Read(record)));
            }
        }
        finally
        {
            Finish();
        }

        void Finish()
        {
            if (poll.Count > 0)
            {
                _progress.Reach(partition, new Offset(poll[^1].Offset + 1));
                var operation = new PollOperation(
                    _number, RunContext.PartitionKey(partition), poll, invoked, _run.History.Now());
                _run.History.Write(LogHistoryFormat.ToHistory(operation));
                poll.Clear();
            }

            invoked = _run.History.Now();
        }
    }
}
