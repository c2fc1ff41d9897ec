using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>
/// Tells the leader of one partition what has become of records: one request at a time, and what comes meanwhile goes with the next.
/// Goes on until each record has its answer. Thread safe.
/// </summary>
internal sealed class PartitionSettler(
    ClusterAccess access, string subscription, TopicPartition partition, Guid topicId, CancellationToken stopping)
{
    // As many as a request may name one by one.
    private const int RecordsMax = 10_000;

    // Keeps a request with stack traces small.
    private const int DetailsLengthMax = 128 << 10;

    // Brokers learn of a renamed topic one after the other. With the default pauses this is about a second.
    private const int UnknownAnswersMax = 6;

    private readonly Lock _gate = new();
    private readonly Queue<SettlingRecord> _waiting = [];
    private Task _run = Task.CompletedTask;
    private bool _isRunning;
    private TopicPartition _partition = partition;

    /// <inheritdoc cref="SettleRequest.DiscardsRejected"/>
    public bool DiscardsRejected { get; init; }

    /// <summary>When nothing is under way.</summary>
    public Task Run
    {
        get
        {
            lock (_gate)
            {
                return _run;
            }
        }
    }

    public void Add(IEnumerable<SettlingRecord> records)
    {
        lock (_gate)
        {
            foreach (var record in records)
            {
                _waiting.Enqueue(record);
            }

            if (!_isRunning)
            {
                _isRunning = true;
                _run = RunAsync();
            }
        }
    }

    private async Task RunAsync()
    {
        // The caller holds the lock.
        await Task.Yield();
        var busy = new List<SettlingRecord>();
        while (TakeWaiting(busy) is { Count: > 0 } records)
        {
            var batch = new SettleBatch(records);
            await SettleAsync(batch).ConfigureAwait(false);
            busy = batch.Busy;

            // Those who have their answers go first: what they settle next shares a commit with what waits.
            await Task.Yield();
        }
    }

    /// <summary>The records of the next requests, which begin with those that could not be settled before.</summary>
    private List<SettlingRecord> TakeWaiting(List<SettlingRecord> busy)
    {
        lock (_gate)
        {
            var records = new List<SettlingRecord>(busy);
            var details = busy.Sum(static one => one.Call.Details.Length);
            while (records.Count < RecordsMax && details < DetailsLengthMax && _waiting.TryDequeue(out var record))
            {
                details += record.Call.Details.Length;
                records.Add(record);
            }

            _isRunning = records.Count > 0;
            return records;
        }
    }

    private async Task SettleAsync(SettleBatch batch)
    {
        ClusterLogException? last = null;
        for (var failures = 0; batch.IsOpen;)
        {
            try
            {
                if (failures > 0)
                {
                    await access.Metadata.CatchUpAsync(failures).WaitAsync(stopping).ConfigureAwait(false);
                    await access.Backoff.DelayAsync(failures, last?.RetryAfter ?? default, stopping).ConfigureAwait(false);
                }

                batch.Take(await AskAsync(batch.ToItems()).ConfigureAwait(false));
                failures = 0;
                if (batch is { IsOpen: false, Busy.Count: > 0 })
                {
                    // A short pause: what comes meanwhile may have no time to lose.
                    await access.Backoff.DelayAsync(failures: 1, default, stopping).ConfigureAwait(false);
                }
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                // Also a replica that stops, or whose disk fails, may have passed the entry on before.
                if (error.IsOutcomeUnknown || error.Code is not (ErrorCode.NotLeader or ErrorCode.LeaderNotAvailable))
                {
                    batch.NoteUnanswered();
                }

                last = error.After(last);
                failures++;
                QueuesLog.NotSettled(access.Logger, subscription, _partition, error.Message);
            }
            catch (ClusterLogException error)
            {
                batch.Fail(error.After(last));
            }
            catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
            {
                batch.Fail(last ?? new ClusterLogException(
                    ErrorCode.RequestTimedOut,
                    $"No broker confirmed the settlement of records of {_partition}.", error));
            }
        }
    }

    /// <summary>Follows a topic that is deleted and kept for the subscription, which renames it.</summary>
    private async Task<SettleResponse> AskAsync(IReadOnlyList<SettledItem> items)
    {
        for (var unknown = 1; ; unknown++)
        {
            try
            {
                return await AskLeaderAsync(_partition, items).ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (
                topicId != Guid.Empty && unknown < UnknownAnswersMax && IsUnknown(error.Code))
            {
                var lookup = new SubscriptionLookup(access);
                var topic = await lookup.FindOnlyTopicAsync(subscription, stopping).ConfigureAwait(false);
                if (topic is null || topic.TopicId != topicId)
                {
                    throw;
                }

                _partition = new(topic.Name, _partition.Partition);
                await access.Backoff.DelayAsync(unknown, default, stopping).ConfigureAwait(false);
            }
        }

        static bool IsUnknown(ErrorCode code) => code is ErrorCode.UnknownTopic or ErrorCode.UnknownPartition
            or ErrorCode.TopicIdMismatch or ErrorCode.UnknownSubscription;
    }

    private async Task<SettleResponse> AskLeaderAsync(TopicPartition partition, IReadOnlyList<SettledItem> items)
    {
        await access.AwaitPartitionAsync(partition, stopping).ConfigureAwait(false);
        var leader = access.Metadata.Current.FindLeader(partition)
            ?? throw new ClusterLogException(
                ErrorCode.LeaderNotAvailable, $"Partition {partition} has no known leader.");
        try
        {
            return await access.CallAsync<SettleRequest, SettleResponse>(
                leader.Address,
                new SettleRequest(subscription, partition.Topic, partition.Partition, access.BrokerTimeoutMs, items)
                {
                    TopicId = topicId,
                    DiscardsRejected = DiscardsRejected,
                },
                stopping,
                Lane.Workers).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Leader is { } hint)
        {
            access.Metadata.Learn(partition, hint);
            throw;
        }
    }
}
