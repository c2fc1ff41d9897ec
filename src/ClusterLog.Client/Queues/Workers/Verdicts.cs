using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>
/// What handlers have made of records, on its way to the brokers while they go on. Acks that follow each other closely leave together,
/// since each request costs a commit (ADR 0029). Thread safe.
/// </summary>
internal sealed class Verdicts
{
    private readonly Lock _gate = new();
    private readonly AsyncSignal _hasAny = new();
    private readonly AsyncSignal _isUrgent = new();
    private readonly List<Task> _sent = [];
    private readonly ClusterAccess _access;
    private readonly Worker _worker;
    private readonly Task _run;
    private Dictionary<Verdict, List<LeasedRecord>> _waiting = [];
    private int _count;
    private bool _isClosed;

    public Verdicts(ClusterAccess access, Worker worker)
    {
        (_access, _worker) = (access, worker);
        _run = Task.Run(ProcessAsync);
    }

    /// <summary>A handler is done with a record.</summary>
    public void Add(LeasedRecord record, SettleVerb verb, FailureText reason)
    {
        lock (_gate)
        {
            var verdict = new Verdict(record.Record.Partition, verb, reason);
            if (!_waiting.TryGetValue(verdict, out var records))
            {
                _waiting.Add(verdict, records = []);
            }

            records.Add(record);
            if (++_count == 1)
            {
                _hasAny.Set();
            }

            // One that has failed may have come with a record that kills the process. All take room until they are answered.
            if (verb != SettleVerb.Ack || record.Failures > 0 || _count > _worker.Options.InFlightMax / 4)
            {
                _isUrgent.Set();
            }
        }
    }

    /// <summary>Sends one verdict at once, and completes when the broker has answered.</summary>
    public Task SendAsync(LeasedRecord record, SettleVerb verb, FailureText reason) =>
        SettleAsync(new Verdict(record.Record.Partition, verb, reason), [record]);

    /// <summary>No more will come: sends those that wait.</summary>
    public Task CloseAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
        }

        _hasAny.Set();
        _isUrgent.Set();
        return _run;
    }

    /// <summary>Once it is closed: completes when all have their answers, which is when the worker is disposed at the latest.</summary>
    public Task AwaitAnswersAsync() => Task.WhenAll(_sent);

    private async Task ProcessAsync()
    {
        while (true)
        {
            await _hasAny.WaitAsync(CancellationToken.None).ConfigureAwait(false);
            if (!SendWaiting())
            {
                return;
            }

            if (_worker.AckInterval > TimeSpan.Zero)
            {
                await _isUrgent.WaitAsync(_worker.AckInterval, _access.Time, CancellationToken.None).ConfigureAwait(false);
            }
        }
    }

    /// <returns>Whether more may come.</returns>
    private bool SendWaiting()
    {
        Dictionary<Verdict, List<LeasedRecord>> waiting;
        bool isClosed;
        lock (_gate)
        {
            (waiting, isClosed, _waiting, _count) = (_waiting, _isClosed, [], 0);
        }

        _sent.RemoveAll(static sent => sent.IsCompletedSuccessfully);
        foreach (var (verdict, records) in waiting)
        {
            _sent.Add(SettleAsync(verdict, records));
        }

        return !isClosed;
    }

    private async Task SettleAsync(Verdict verdict, List<LeasedRecord> records)
    {
        var (partition, verb, reason) = verdict;
        var delayMs = verb == SettleVerb.Fail ? -1 : 0;
        var call = await _worker.SettleAsync(records, verb, delayMs, reason.Line, reason.Details).ConfigureAwait(false);
        var mayBeDone = call.MayBeDone;
        for (var i = 0; i < records.Count && verb != SettleVerb.Release; i++)
        {
            var error = call.Errors[i];
            if (error != ErrorCode.None && !(error == ErrorCode.LeaseLost && mayBeDone && !call.IsOutdated(i)))
            {
                var why = error == call.Failure?.Code ? call.Failure.Message : ErrorCodes.Describe(error);
                QueuesLog.Refused(_access.Logger, _worker.Subscription, partition, records[i].Record.Offset.Value, verb, why);
            }
        }
    }

    /// <summary>What records have in common that leave together. A partition without a leader holds up no other.</summary>
    private readonly record struct Verdict(TopicPartition Partition, SettleVerb Verb, FailureText Reason);
}
