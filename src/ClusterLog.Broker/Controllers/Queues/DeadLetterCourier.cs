using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Brings the dead letters of the partitions that this broker leads to their topics: of each queue one batch at a
/// time, in the order of their numbers, until they are known to be there. Safe to use from any thread.
/// </summary>
internal sealed class DeadLetterCourier : IAsyncDisposable
{
    /// <summary>The most batches under way at a time. Other letters wait in their partitions.</summary>
    private const int BatchesMax = 32;

    /// <summary>About what the headers add to a letter.</summary>
    private const int HeaderBytes = 512;

    /// <summary>How many of those may be of large records, each of which is in memory several times.</summary>
    private const int LargeLettersMax = 2;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    private readonly int _broker;
    private readonly IShards _shards;
    private readonly LeaseReader _reader;
    private readonly LetterWriter _writer;
    private readonly LetterBox _box;
    private readonly IPeerRequests _peers;
    private readonly ILeaderLookup _leaders;
    private readonly Func<MetadataSnapshot> _metadata;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly QueueLoops _loops;
    private readonly SemaphoreSlim _places = new(BatchesMax);
    private readonly SemaphoreSlim _largePlaces = new(LargeLettersMax);

    /// <param name="broker">This broker's id.</param>
    /// <param name="reader">Reads the records that have died.</param>
    /// <param name="box">Takes letters for partitions that this broker leads.</param>
    /// <param name="peers">The way to the letter boxes of the others.</param>
    /// <param name="metadata">Gives the newest metadata.</param>
    public DeadLetterCourier(
        int broker,
        IShards shards,
        LeaseReader reader,
        LetterBox box,
        IPeerRequests peers,
        ILeaderLookup leaders,
        Func<MetadataSnapshot> metadata,
        TimeProvider time,
        ILogger logger)
    {
        (_broker, _shards, _reader, _box, _peers) = (broker, shards, reader, box, peers);
        (_leaders, _metadata, _time, _logger) = (leaders, metadata, time, logger);
        _writer = new LetterWriter(reader, box, metadata, time, logger);
        _loops = new QueueLoops(DeliverNextAsync, time);
    }

    /// <summary>A queue of a partition that is led here has dead records. To say so again does no harm.</summary>
    /// <param name="source">The partition's group.</param>
    /// <param name="subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
    public void OnDead(GroupId source, LogIndex subscription) => _loops.Call(source, subscription);

    /// <summary>Appends a batch to a partition, on whichever broker leads it.</summary>
    public async Task<(ErrorCode Error, string Message)> AppendAsync(GroupId group, Memory<byte> batch, CancellationToken cancellationToken)
    {
        var response = await SendAsync(group, batch, holdsLetters: false, cancellationToken);
        return (response.Error, response.Message);
    }

    /// <summary>Ends what is under way: whoever leads the partitions next goes on with it.</summary>
    public async ValueTask DisposeAsync()
    {
        await _loops.DisposeAsync();
        _places.Dispose();
        _largePlaces.Dispose();
    }

    private async Task<QueueStep> DeliverNextAsync(
        GroupId source, LogIndex subscription, bool isRetry, CancellationToken cancellationToken)
    {
        var isBatched = _metadata().FeatureLevel >= FeatureLevel.Letters;
        var dead = await _shards.AskAsync(source, shard => Find(shard, source, subscription, isBatched));
        if (dead is null)
        {
            return QueueStep.None;
        }

        var metadata = _metadata();
        var isRetried = metadata.FeatureLevel >= FeatureLevel.StreamLifecycle
            && LetterQueues.ReturnsDead(metadata, dead.Subscription);
        var isDone = isRetried
            ? await ConfirmAsync(dead, dead.Count, isRetried: true).WaitAsync(cancellationToken)
            : await TryDeliverAsync(dead, isRetry, cancellationToken);
        return isDone ? QueueStep.Done : QueueStep.Failed;
    }

    /// <summary>About one batch of dead records; null where there is none, and where another broker leads.</summary>
    private static DeadRecords? Find(Shard shard, GroupId source, LogIndex subscription, bool isBatched)
    {
        if (shard.Find(source) is not { IsReadyToServe: true, Machine: Partition partition }
            || partition.Address.Config.IsReadOnly
            || partition.Queues.Table.Find(subscription) is not { Runs.Dead: > 0 } queue
            || partition.Address.FindSubscription(subscription) is not { Settings.AwaitsLetterTopic: false } info)
        {
            return null;
        }

        var fitting = LetterWriter.BatchBytesMax / (partition.Queues.RecordBytes + HeaderBytes);
        var runs = DeadRecords.Take(queue.Runs.InLetterOrder, isBatched ? Math.Max(1, fitting) : 1);
        return new DeadRecords(partition.Address, info, runs, partition.Replica.Host().FailureDetails);
    }

    private async Task<bool> TryDeliverAsync(DeadRecords dead, bool isRetry, CancellationToken cancellationToken)
    {
        // Cancelled holders free their places. With a token, the wait would leave the simulator's thread.
        await _places.WaitAsync(CancellationToken.None);
        var (reason, cause) = (string.Empty, (Exception?)null);
        try
        {
            var attempt = await StoreAsync(dead, cancellationToken);
            while (attempt.FewerLetters > 0)
            {
                dead = dead with { Runs = DeadRecords.Take(dead.Runs, attempt.FewerLetters) };
                attempt = await StoreAsync(dead, cancellationToken);
            }

            reason = attempt.Problem;
            if (attempt.Settled > 0)
            {
                return await ConfirmAsync(dead, attempt.Settled, attempt.IsRetried).WaitAsync(cancellationToken);
            }
        }
        catch (Exception exception) when (exception is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // Whatever it was: no letter is given up.
            (reason, cause) = (exception.Message, exception);
        }
        finally
        {
            _places.Release();
        }

        if (!isRetry)
        {
            var topic = dead.Subscription.Settings.DeadLetterTopic;
            _logger.LetterDelayed(dead.FirstLetter, dead.Subscription.Name, dead.Partition, topic, reason, cause);
        }

        return false;
    }

    private async Task<Attempt> StoreAsync(DeadRecords dead, CancellationToken cancellationToken)
    {
        if (dead.Subscription.Settings.DeadLetterTopic.Length == 0)
        {
            // It was set to none after the record died, and the feature level is too low for a retry.
            return new(1, string.Empty);
        }

        if (_metadata().FindPartition(dead.Subscription.Settings.DeadLetterTopic, 0) is not { } target)
        {
            return new(0, "the topic does not exist");
        }

        using var batch = _writer.NewBatch(dead);
        if (dead.Count > 1)
        {
            await _writer.WriteSeveralAsync(dead, batch);
        }

        var response = batch.Count > 0
            ? await SendAsync(target.Group, batch.Build(), holdsLetters: true, cancellationToken)
            : await SendFirstAsync(dead, target.Group, cancellationToken);
        if (response is null)
        {
            return new(1, string.Empty, IsRetried: true);
        }

        if (response.Error == ErrorCode.QueueFull && batch.Count > 1)
        {
            // The topic may have room for fewer.
            return new(0, response.Message, FewerLetters: batch.Count / 2);
        }

        var stored = response.Error switch
        {
            ErrorCode.None => Math.Max(1, batch.Count),

            // An earlier attempt has stored at least the first one, perhaps in a batch of another size.
            ErrorCode.ProducerFenced => Math.Clamp(response.NextLetter - dead.FirstLetter, 1, dead.Count),
            _ => 0,
        };
        return new(stored, response.Message);
    }

    /// <returns>Null if the record must return to its queue.</returns>
    private async Task<LetterResponse?> SendFirstAsync(
        DeadRecords dead, GroupId target, CancellationToken cancellationToken)
    {
        using var memory = _reader.NewBuffers();
        var read = await _writer.ReadFirstAsync(dead, memory);
        var isLarge = read.Batches is [var batch]
            && LeaseCursor.WeightOf(batch.FirstSpan) > ProtocolLimits.LargeBytesMin;
        if (isLarge)
        {
            // It is read again when its turn has come.
            memory.Dispose();
            await _largePlaces.WaitAsync(cancellationToken);
        }

        try
        {
            read = isLarge ? await _writer.ReadFirstAsync(dead, memory) : read;
            if (read.Batches.Count == 0)
            {
                return new(ErrorCode.OffsetOutOfRange, "the record was deleted");
            }

            if (_writer.WriteFirst(dead, read, out var end) is not { } letter)
            {
                return end == LoopEnd.StaysInQueue ? null : new(ErrorCode.None, string.Empty);
            }

            memory.Dispose();
            return await SendAsync(target, letter, holdsLetters: true, cancellationToken);
        }
        finally
        {
            if (isLarge)
            {
                _largePlaces.Release();
            }
        }
    }

    private async Task<LetterResponse> SendAsync(
        GroupId group, Memory<byte> batch, bool holdsLetters, CancellationToken cancellationToken)
    {
        var leader = _leaders.LeaderOf(group).Leader;
        if (leader.Value == _broker)
        {
            return await _box.AppendAsync(group, new(batch), holdsLetters).WaitAsync(cancellationToken);
        }

        var response = await LetterQuestion.Call.AskAsync(
            _peers, leader, new(group, new(batch), holdsLetters), AnswerTimeout, cancellationToken);
        return response ?? new(ErrorCode.Internal, "the response cannot be decoded");
    }

    private async Task<bool> ConfirmAsync(DeadRecords dead, long count, bool isRetried = false)
    {
        var runs = DeadRecords.Take(dead.Runs, count);
        var work = new CopiedWork(dead.Partition, dead.Subscription, runs, _metadata().FeatureLevel)
        {
            DeadlineMilliseconds = _time.GetMilliseconds() + QueueWork.CommitMilliseconds,
            IsRetried = isRetried,
        };
        _shards.PostOrAbandon(dead.Partition.Group, work);
        return await work.Answer;
    }

    /// <param name="Settled">How many of the first records have their letters, or get none.</param>
    /// <param name="Problem">Why that is 0.</param>
    /// <param name="FewerLetters">If not 0, how many letters to try instead.</param>
    /// <param name="IsRetried">Whether the settled records return to their queue.</param>
    private readonly record struct Attempt(long Settled, string Problem, long FewerLetters = 0, bool IsRetried = false);
}
