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
/// Brings the dead letters of the partitions that this broker leads to their topics: of each queue one after the other, in the order of
/// their numbers, each until it is known to be there. Safe to use from any thread.
/// </summary>
internal sealed class DeadLetterCourier : IAsyncDisposable
{
    /// <summary>The most letters under way at a time. The others wait in their partitions, as they do for the one before them.</summary>
    private const int LettersMax = 32;

    /// <summary>How many of those may be of large records, each of which is in memory several times.</summary>
    private const int LargeLettersMax = 2;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    private readonly int _broker;
    private readonly IShards _shards;
    private readonly LeaseReader _reader;
    private readonly LetterBox _box;
    private readonly IPeerRequests _peers;
    private readonly ILeaderLookup _leaders;
    private readonly Func<MetadataSnapshot> _metadata;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly QueueLoops _loops;
    private readonly SemaphoreSlim _places = new(LettersMax);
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
        _loops = new QueueLoops(DeliverNextAsync, time);
    }

    /// <summary>A queue of a partition that is led here has dead records. To say so again does no harm.</summary>
    /// <param name="source">The partition's group.</param>
    /// <param name="subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
    public void OnDead(GroupId source, LogIndex subscription) => _loops.Call(source, subscription);

    /// <summary>Appends a batch to a partition, on whichever broker leads it.</summary>
    public async Task<(ErrorCode Error, string Message)> AppendAsync(GroupId group, Memory<byte> batch, CancellationToken cancellationToken)
    {
        var leader = _leaders.LeaderOf(group).Leader;
        if (leader.Value == _broker)
        {
            return await _box.AppendAsync(group, batch).WaitAsync(cancellationToken);
        }

        var response = await LetterQuestion.Call.AskAsync(
            _peers, leader, new(group, new(batch)), AnswerTimeout, cancellationToken);
        return (response?.Error ?? ErrorCode.Internal, response?.Message ?? "the response cannot be decoded");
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
        var dead = await _shards.AskAsync(source, shard => Find(shard, source, subscription));
        if (dead is null)
        {
            return QueueStep.None;
        }

        var isDone = RetryDelayOf(dead) is { } delayMs
            ? await ConfirmAsync(dead, delayMs).WaitAsync(cancellationToken)
            : await TryDeliverAsync(dead, isRetry, cancellationToken);
        return isDone ? QueueStep.Done : QueueStep.Failed;
    }

    /// <summary>The backoff of a record that returns to its queue because its letter has no topic; else null.</summary>
    private long? RetryDelayOf(DeadRecord dead)
    {
        var (settings, metadata, failures) = (dead.Subscription.Settings, _metadata(), Math.Max(1, dead.Run.Failures));

        // A discarded record would die again without any worker, in a loop.
        var isRetried = settings.DeadLetterTopic.Length == 0
            || (settings is { RetriesWithoutLetterTopic: true, Policy.DeadLettersDiscards: not true }
                && !metadata.Topics.ContainsKey(settings.DeadLetterTopic));
        return isRetried && metadata.FeatureLevel >= FeatureLevel.StreamLifecycle
            ? SubscriptionSettings.BackoffAfter(failures, settings.BackoffMs, settings.BackoffMaxMs)
            : null;
    }

    /// <summary>The dead record with the lowest number; null where there is none, and where another broker leads.</summary>
    private static DeadRecord? Find(Shard shard, GroupId source, LogIndex subscription) =>
        shard.Find(source) is { IsReadyToServe: true, Machine: Partition partition }
        && !partition.Address.Config.IsReadOnly
        && partition.Queues.Table.Find(subscription)?.Runs.FirstDead is { } run
        && partition.Address.FindSubscription(subscription) is { } info
            ? new DeadRecord(partition.Address, info, run)
            {
                Details = partition.Replica.Host().FailureDetails.Find(new(source, subscription, run.At), run),
            }
            : null;

    private async Task<bool> TryDeliverAsync(DeadRecord dead, bool isRetry, CancellationToken cancellationToken)
    {
        // Cancelled holders free their places. With a token, the wait would leave the simulator's thread.
        await _places.WaitAsync(CancellationToken.None);
        var (reason, cause) = (string.Empty, (Exception?)null);
        try
        {
            (var error, reason) = await SendAsync(dead, cancellationToken);
            if (error is ErrorCode.None or ErrorCode.ProducerFenced)
            {
                return await ConfirmAsync(dead).WaitAsync(cancellationToken);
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
            _logger.LetterDelayed(
                dead.Letter, dead.Subscription.Name, dead.Partition, dead.Subscription.Settings.DeadLetterTopic, reason, cause);
        }

        return false;
    }

    /// <summary>Sends the letter to who leads its topic. Fenced means that a later one is there, and so this one too.</summary>
    private async Task<(ErrorCode Error, string Message)> SendAsync(
        DeadRecord dead, CancellationToken cancellationToken)
    {
        if (dead.Subscription.Settings.DeadLetterTopic.Length == 0)
        {
            // It was set to none after the record died, and the feature level is too low for a retry.
            return (ErrorCode.None, string.Empty);
        }

        if (_metadata().FindPartition(dead.Subscription.Settings.DeadLetterTopic, 0) is not { } target)
        {
            return (ErrorCode.UnknownTopic, "the topic does not exist");
        }

        using var memory = _reader.NewBuffers();
        QueueLease[] leases = [new(dead.Run.First, 1, 0, 0, 0)];
        var read = await _reader.ReadAsync(dead.Partition, leases, 1, memory);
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
            read = isLarge ? await _reader.ReadAsync(dead.Partition, leases, 1, memory) : read;
            if (read.Batches.Count == 0)
            {
                return (ErrorCode.OffsetOutOfRange, "the record was deleted");
            }

            var letter = Build(dead, read);
            memory.Dispose();
            return await AppendAsync(target.Group, letter, cancellationToken);
        }
        finally
        {
            if (isLarge)
            {
                _largePlaces.Release();
            }
        }
    }

    private Memory<byte> Build(DeadRecord dead, LeaseRead read)
    {
        var offset = dead.Run.First;
        var now = _time.GetUtcNow().ToUnixTimeMilliseconds();

        // The topic may have been deleted, or replaced, since the record was found.
        var topicId = _metadata().Topics.GetValueOrDefault(dead.Partition.Topic) is { } topic
            && topic.CreatedAt <= dead.Partition.CreatedAt ? topic.Id : Guid.Empty;
        var bytesMax = _box.BytesMaxFor(dead.Partition, read.SizeBytes);
        var (letter, content) = LetterForms.Of(read.Batches[0].First, offset)
            .Select(form => (
                Letter: DeadLetter.Build(
                    form.Record, dead.Partition, dead.Subscription, dead.Run, dead.Letter, now,
                    form.Compression, topicId, dead.Details),
                form.Record))
            .First(built => built.Letter.Length <= bytesMax);
        if (content.Headers is [{ Key: DeadLetter.ContentHeader }])
        {
            _logger.LetterSubstituted(offset, dead.Partition, dead.Subscription.Name);
        }

        return letter;
    }

    private async Task<bool> ConfirmAsync(DeadRecord dead, long? retryAfterMs = null)
    {
        var offset = _metadata().FeatureLevel >= FeatureLevel.QueueControl ? dead.Run.First : -1;
        var work = new CopiedWork(dead.Partition, dead.Subscription, dead.Letter, offset)
        {
            DeadlineMilliseconds = _time.GetMilliseconds() + QueueWork.CommitMilliseconds,
            RetryAfterMs = retryAfterMs,
        };
        _shards.PostOrAbandon(dead.Partition.Group, work);
        return await work.Answer;
    }

    /// <summary>The first of a run of dead records.</summary>
    private sealed record DeadRecord(PartitionInfo Partition, SubscriptionInfo Subscription, QueueRun Run)
    {
        public long Letter => Run.At;

        public string? Details { get; init; }
    }
}
