using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Shares;

/// <summary>
/// Acquires the records of one ShareFetch. A receive waits on one subscription and answers for one partition, so this
/// waits with one receive per topic, and fills the response with receives that do not wait.
/// </summary>
/// <remarks>Every lease ends up in the session or is given back, whichever receive answers first.</remarks>
internal sealed class ShareFetch(
    KafkaRequest request,
    ShareSession session,
    ShareFetchRequest body,
    ShareResults results,
    ReceiveService receiver,
    ShareSettler settler)
{
    /// <summary>Each partition that adds records delays the response by one commit.</summary>
    private const int PartitionsMax = 16;

    private readonly Lock _lock = new();
    private readonly long _startedAt = request.Services.Time.GetTimestamp();
    private readonly int _bytesMax = request.Connection.Caller.Quota.LimitFetch(
        Math.Min(body.MaxBytes, request.Services.Options.Limits.FetchBytesMax));

    private int _records;
    private int _bytes;
    private int _partitions;
    private bool _hasNewError;
    private bool _hasLastAttempt;

    // The rest of the room is not worth the risk of leasing records that do not fit.
    private bool IsFull =>
        _hasLastAttempt || _records >= body.MaxRecords || _bytes > _bytesMax / 2 || _partitions >= PartitionsMax;

    private bool HasAnswer => _records > 0 || _hasNewError;

    /// <summary>Delays a response that the client would otherwise ask for again at once.</summary>
    /// <param name="since">The time stamp from which the wait counts.</param>
    public static async Task IdleAsync(KafkaRequest request, int waitMs, long since)
    {
        var services = request.Services;
        var wait = TimeSpan.FromMilliseconds(Math.Min(waitMs, services.Options.Limits.FetchWaitMax.TotalMilliseconds));
        var time = wait - services.Time.GetElapsedTime(since);
        if (time > TimeSpan.Zero && !services.IsStopping)
        {
            request.Waited += time;
            await Task.Delay(time, services.Time, request.Connection.Closed)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async Task RunAsync()
    {
        var partitions = session.TakeTurn();
        var topics = FindTargets(partitions);
        if (topics.Count > 1)
        {
            await FillAsync(topics);
        }

        if (_records == 0)
        {
            await WaitAsync(topics);
            await (_records > 0 ? FillAsync(topics) : Task.CompletedTask);
        }

        if (!HasAnswer && partitions.Length > 0)
        {
            await IdleAsync(request, body.MaxWaitMs, _startedAt);
        }
    }

    /// <summary>Returns the partitions that can be asked, by subscription, and reports the others.</summary>
    private List<List<ShareTarget>> FindTargets(SharePartition[] partitions)
    {
        var call = new KafkaCall(request);
        List<ShareTarget> targets = [];
        foreach (var key in partitions)
        {
            var (error, message, target) = ShareTarget.Find(call, session.Group, key);
            if (error != KafkaError.None)
            {
                Report(key, error, message);
            }
            else if (_bytesMax > 0)
            {
                results.LockMs = (int)target.Subscription.Settings.LeaseMs;
                targets.Add(target);
            }
        }

        return [.. targets.GroupBy(static target => target.Key.TopicId, static (_, same) => same.ToList())];
    }

    private async Task FillAsync(List<List<ShareTarget>> topics)
    {
        foreach (var targets in topics)
        {
            var mayHaveMore = true;
            while (mayHaveMore && !IsFull)
            {
                mayHaveMore = await ReceiveAsync(targets, new CancellationToken(canceled: true));
            }
        }
    }

    private async Task WaitAsync(List<List<ShareTarget>> topics)
    {
        using var answered = new CancellationTokenSource();
        await (HasAnswer ? answered.CancelAsync() : Task.CompletedTask);
        await Task.WhenAll(topics.Select(async targets =>
        {
            await ReceiveAsync(targets, answered.Token);
            await (HasAnswer ? answered.CancelAsync() : Task.CompletedTask);
        }));

        // Concurrent receives have each added their own wait.
        var elapsed = request.Services.Time.GetElapsedTime(_startedAt);
        request.Waited = request.Waited < elapsed ? request.Waited : elapsed;
    }

    /// <summary>Asks one topic, and removes the partitions that have answered or failed from the list.</summary>
    /// <returns>Whether it got records.</returns>
    private async Task<bool> ReceiveAsync(List<ShareTarget> targets, CancellationToken interrupt)
    {
        if (targets.Count == 0)
        {
            return false;
        }

        int[] indexes = [.. targets.Select(static target => target.Key.Index)];
        var arguments = new ReceiveArguments(
            targets[0].Subscription.Name,
            [new(targets[0].Partition.Topic, indexes)],
            LeaseMs: -1,
            body.MaxWaitMs,
            Math.Max(1, body.MaxRecords - _records),
            (_bytesMax - _bytes) / request.Connection.FetchExpansion,
            Isolates: false)
        {
            Interrupt = interrupt,
            ShrinksRetries = true,
        };
        var (error, message, hasRecords) = await request.CallAsync(ShareTarget.ErrorOf, async call =>
        {
            call.ShareGroup = session.Group;
            var received = await receiver.ReceiveAsync(call, arguments);
            return received.Leases.Count > 0 && await TakeAsync(targets, received);
        });
        if (error == KafkaError.None)
        {
            targets.ForEach(target => session.Report(target.Key, KafkaError.None));
        }
        else
        {
            ReportFailure(targets, error, message);
        }

        return hasRecords;
    }

    private async Task<bool> TakeAsync(List<ShareTarget> targets, ReceiveResult received)
    {
        var target = targets.Find(target => target.Key.Index == received.Partition);
        targets.Remove(target);
        var expiresAt = request.Services.Time.GetMilliseconds() + received.LeaseMs;
        var leases = new HeldLeases();
        foreach (var lease in received.Leases)
        {
            leases.Add(new(lease.Offset, lease.Offset + lease.Count, lease.Token, expiresAt));
        }

        // Decompression must not run on the thread of a shard.
        await Task.Yield();

        // A topic of the same name may have been created during the wait.
        var isSameTopic = received.TopicId == target.Key.TopicId;
        var (end, isCorrupt) = isSameTopic ? Add(target, received, leases) : (0, false);
        SettledItem[] unsent =
        [
            .. leases.Find(0, isCorrupt ? end : 0).Select(static lease =>
                ShareSettler.ItemOf(lease, SettleVerb.Fail, delayMs: -1, "its batch cannot be decoded")),
            .. leases.Find(end, long.MaxValue).Select(static lease => ShareSettler.ItemOf(lease, SettleVerb.Return)),
        ];
        if (unsent.Length > 0)
        {
            target = target with { Key = new(received.TopicId, received.Partition) };
            await settler.AbandonAsync(request, session.Group, target, unsent);
        }

        return unsent.Length == 0;
    }

    /// <summary>Puts as many records into the response and the session as fit, and returns where they end.</summary>
    private (long End, bool IsCorrupt) Add(ShareTarget target, ReceiveResult received, HeldLeases leases)
    {
        var (key, failuresMax) = (target.Key, target.Subscription.Settings.FailuresMax);
        var isLastAttempt = RetryBatches.IsAlone(received.Leases[0].Failures, failuresMax);
        lock (_lock)
        {
            // A last attempt is the only record of its response. The partitions take turns at being asked first.
            if (_hasLastAttempt || (isLastAttempt && _records > 0))
            {
                return default;
            }

            var output = new PoolingArrayBufferWriter<byte>();
            var codecs = FetchCodecs.Of(request, target.Partition.Topic, allowsZstd: true);
            var (end, bytes, plainBytes, storedBytes, isCorrupt) = LeaseExporter.Write(
                received, body.MaxRecords - _records, _bytesMax - _bytes, isFirst: _records == 0, codecs, output);
            if (isCorrupt)
            {
                Report(key, KafkaError.CorruptMessage, "A stored batch cannot be decoded.");
            }

            if (bytes == 0 || !request.TryHold(output, plainBytes))
            {
                output.Dispose();
                return (isCorrupt ? end : 0, isCorrupt);
            }

            if (!session.TryHold(key, leases.Find(0, end)))
            {
                return default;
            }

            var result = results.Of(key);
            result.Records = output.WrittenMemory[..bytes];
            result.Acquired =
            [
                .. received.Leases.TakeWhile(lease => lease.Offset < end).Select(lease => new AcquiredRange(
                    lease.Offset,
                    Math.Min(end, lease.Offset + lease.Count) - 1,
                    short.CreateSaturating(lease.Deliveries))),
            ];
            session.Report(key, KafkaError.None);
            results.LockMs = received.LeaseMs;
            request.Connection.FetchExpansion = (int)Math.Max(1, plainBytes / storedBytes);
            _records += result.Acquired.Sum(static range => (int)(range.Last - range.First + 1));
            (_bytes, _partitions, _hasLastAttempt) = (_bytes + plainBytes, _partitions + 1, isLastAttempt);
            return (end, false);
        }
    }

    /// <summary>A receive does not say which partition failed. Unless a lookup tells, all get its error.</summary>
    private void ReportFailure(List<ShareTarget> targets, KafkaError error, string? message)
    {
        var call = new KafkaCall(request);
        var failed = targets.Select(target => (target.Key, Found: ShareTarget.Find(call, session.Group, target.Key)))
            .Where(static one => one.Found.Error != KafkaError.None)
            .ToList();
        failed.ForEach(one => Report(one.Key, one.Found.Error, one.Found.Message));
        if (failed.Count == 0)
        {
            targets.ForEach(target => Report(target.Key, error, message));
        }

        targets.Clear();
    }

    // A new error is answered at once. One that the client has heard already waits, or the client would spin.
    private void Report(SharePartition key, KafkaError error, string? message)
    {
        lock (_lock)
        {
            results.Of(key).Fetch = (error, message);
            _hasNewError |= session.Report(key, error);
        }
    }
}
