using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Producing;

internal sealed partial class PartitionSender
{
    // With the default pauses a topic that nobody knows any more is given up after some four seconds.
    private const int UnknownTopicFailuresMax = 8;

    private static readonly TimeSpan SlowAfter = TimeSpan.FromMilliseconds(500);

    private readonly PartitionRoute _route;
    private Task? _awaited;
    private StallMonitor? _stall;
    private Task<BrokerConnection>? _connecting;
    private Task<ProducerIdentity>? _identifying;
    private Enlistment? _transaction;
    private BrokerConnection? _lastConnection;
    private PartitionLeader? _lastLeader;
    private PartitionLeader? _staleLeader;
    private ClusterLogException? _lastError;
    private bool _hadNoLeader;
    private Lane _lastLane;
    private long _pausedUntil;
    private long _leaderlessUntil = long.MinValue;
    private int _failures;
    private long _failingSince;

    // Written by the loop for GetHealth.
    private long _slowAt = long.MaxValue;
    private volatile bool _isRetrying;
    private int _isHealthCheckDue;
    private ClusterSnapshot? _observed;
    private Guid? _topicId;

    private PartitionLeader? Leader => TopicId is null ? null : _route.LeaderIn(_observed!);

    private Lane NextLane =>
        Accumulator.IsNextLarge || _inFlight.Exists(static batch => batch.IsLarge) ? Lane.LargeProduce : Lane.Produce;

    /// <summary>Valid once a batch is due: the transaction cannot change while it has one.</summary>
    private bool IsInEarlierTransaction => _transaction != _identities.Transaction;

    /// <summary>Null once the topic has been replaced.</summary>
    private Guid? TopicId
    {
        get
        {
            var snapshot = _access.Metadata.Current;
            if (snapshot != _observed)
            {
                (_observed, _topicId) = (snapshot, Topic.Observe(snapshot));
            }

            return _topicId;
        }
    }

    /// <summary>Whether it waits for a leader that can be reached, so that news of another may end that.</summary>
    public bool AwaitsLeader(long now) => now < _pausedUntil || now < _leaderlessUntil || _connecting is not null;

    /// <summary>Whether batches have been sent and not answered.</summary>
    public bool AwaitsResponse => _outstanding > 0;

    /// <summary>Checks for a frozen leader. Only while <see cref="AwaitsResponse"/>.</summary>
    public void CheckStall(long now)
    {
        _stall ??= new StallMonitor(_access);
        if (_stall.IsSilent(_lastConnection!, now))
        {
            _stall.OnSilent(_lastConnection!, Leader, now);
        }
    }

    /// <summary>How suitable the partition is for records without a key. Any thread.</summary>
    public PartitionHealth GetHealth()
    {
        var snapshot = _access.Metadata.Current;
        if (snapshot.FindPartition(_partition) is not { } partition || !snapshot.Brokers.TryGetValue(partition.LeaderId, out var address))
        {
            return PartitionHealth.Leaderless;
        }

        return _isRetrying || !_access.Connections.Probe(address) ? PartitionHealth.Failing
            : _access.Time.GetTimestamp() >= Volatile.Read(ref _slowAt) ? PartitionHealth.Slow
            : PartitionHealth.Healthy;
    }

    /// <summary>True once after each visit of the loop, which may have changed the health. Any thread.</summary>
    public bool TakeHealthCheck() => Volatile.Read(ref _isHealthCheckDue) != 0 && Interlocked.Exchange(ref _isHealthCheckDue, 0) != 0;

    private void PublishHealth()
    {
        var oldest = _inFlight.Count > 0 ? _inFlight[0] : null;
        _isRetrying = oldest?.LastError is not null || IsHeldByAncestor();
        Volatile.Write(ref _slowAt, (oldest?.SentAt + _access.Time.ToTimestamps(SlowAfter)) ?? long.MaxValue);
        Volatile.Write(ref _isHealthCheckDue, 1);
    }

    /// <summary>The leader's connection, if it is there and no pause is due. If not, the loop will be woken.</summary>
    private bool TryGetConnection(
        long now, [NotNullWhen(true)] out BrokerConnection? connection, out long wakeAt)
    {
        connection = null;
        wakeAt = long.MaxValue;
        var leader = Leader;
        if (now < _pausedUntil && !IsNews(leader))
        {
            wakeAt = _pausedUntil;
            return false;
        }

        if (leader is null)
        {
            wakeAt = now < _leaderlessUntil ? _leaderlessUntil : OnNoLeader(now);
            return false;
        }

        _leaderlessUntil = long.MinValue;
        if (_connecting is null || !leader.Equals(_lastLeader))
        {
            (_lastLeader, _lastLane) = (leader, NextLane);
            _connecting = _access.Connections.GetAsync(leader.Address, _lastLane);
        }

        if (!_connecting.IsCompleted)
        {
            WakeAfter(_connecting);
            return false;
        }

        var done = _connecting;
        _connecting = null;
        if (!done.IsCompletedSuccessfully)
        {
            wakeAt = PauseAfter(ErrorOf(done), now);
            return false;
        }

        // While batches are under way, later ones follow them on the same connection: on another they would overtake.
        if (_outstanding > 0 && done.GetCompletedResult() != _lastConnection)
        {
            return false;
        }

        connection = _lastConnection = done.GetCompletedResult();
        return true;
    }

    /// <summary>The connection on which the last batch has got through, if its broker still leads.</summary>
    private bool TryGetOpenConnection(long now, [NotNullWhen(true)] out BrokerConnection? connection)
    {
        connection = _lastConnection;
        return _failures == 0 && now >= _pausedUntil && _connecting is null && connection is { IsClosed: false }
            && Leader is { } leader && leader == _lastLeader && leader.Address == connection.Address
            && _lastLane == NextLane;
    }

    private bool TryGetIdentity(long now, out long wakeAt)
    {
        wakeAt = long.MaxValue;
        if (IsInEarlierTransaction)
        {
            (_transaction, _identity, _nextSequence) = (_identities.Transaction, null, 0);
        }

        if (_identity is not null)
        {
            return true;
        }

        if (now < _pausedUntil)
        {
            wakeAt = _pausedUntil;
            return false;
        }

        _identifying ??= _transaction?.AddWrittenAsync(_partition) ?? _identities.GetAsync(_spentIdentity);
        if (!_identifying.IsCompleted)
        {
            WakeAfter(_identifying);
            return false;
        }

        var done = _identifying;
        _identifying = null;
        if (done.IsCompletedSuccessfully)
        {
            _identity = done.GetCompletedResult();
            return true;
        }

        if (_transaction is not null)
        {
            FailAll(TransactionFailed);
            return false;
        }

        var error = ErrorOf(done);
        if (error.Code == ErrorCode.AccessDenied && _outstanding == 0)
        {
            FailAll(wasSent => new ClusterLogException(error.Code, error.Message, error) { IsOutcomeUnknown = wasSent });
        }

        wakeAt = PauseAfter(error, now);
        return false;
    }

    /// <summary>Notes a failure: asks for metadata, and does nothing more until the pause is over or they show another
    /// leader.</summary>
    private long PauseAfter(ClusterLogException error, long now)
    {
        if (error.Code is ErrorCode.AuthenticationRequired or ErrorCode.AuthenticationFailed && _outstanding == 0)
        {
            FailAll(wasSent => new ClusterLogException(error.Code, error.Message, error) { IsOutcomeUnknown = wasSent });
        }

        _failingSince = _failures == 0 ? now : _failingSince;
        _access.Outages.OnRetry(Leader, error.At(_partition, Leader), _failingSince);
        Pause(error, ++_failures, now);
        var hasNews = _staleLeader is not null && IsNews(Leader);
        if (!hasNews && !_access.Stopping.IsCancellationRequested)
        {
            WakeAfter(_access.Metadata.CatchUpAsync(_failures));
        }

        return _pausedUntil;
    }

    private void Pause(ClusterLogException error, int failures, long now)
    {
        _lastError = error;
        _hadNoLeader = false;
        _staleLeader = _lastLeader;
        var pause = _access.Backoff.After(failures, error.RetryAfter);
        _pausedUntil = now + _access.Time.ToTimestamps(pause);
        ProducingLog.Paused(_access.Logger, _partition, pause, error.Message);
    }

    private long OnNoLeader(long now)
    {
        _access.Metadata.KeepWatching(_partition.Topic);
        var topicError = _access.Metadata.Current.FindTopic(_partition.Topic)?.Error ?? ErrorCode.None;
        if (topicError is ErrorCode.UnknownTopic or ErrorCode.AccessDenied && _failures >= UnknownTopicFailuresMax)
        {
            var message = $"Topic '{_partition.Topic}' "
                + (topicError == ErrorCode.AccessDenied ? "is no longer accessible." : "no longer exists.");
            FailAll(wasSent => new ClusterLogException(topicError, message) { IsOutcomeUnknown = wasSent });
            _failures = 0;
            return long.MaxValue;
        }

        // Thousands of partitions may retry at once, and the message is costly to build.
        var isRepeated = _failures > 0 && topicError == ErrorCode.None && _hadNoLeader;
        var wakeAt = PauseAfter(isRepeated ? _lastError! : _access.Metadata.Current.NoLeader(_partition), now);
        _hadNoLeader = topicError == ErrorCode.None;
        _leaderlessUntil = _hadNoLeader ? now + _access.Time.ToTimestamps(_loop.LeaderlessPauseMin) : now;
        return Math.Max(wakeAt, _leaderlessUntil);
    }

    // Terms only rise, so an answer from a broker that is behind cannot send the batches back and forth.
    private bool IsNews(PartitionLeader? leader) =>
        leader is not null && (_staleLeader is null || leader.Term > _staleLeader.Term);

    // The continuation only wakes the loop, which looks at the task again.
    private void WakeAfter(Task task)
    {
        if (_awaited == task)
        {
            return;
        }

        _awaited = task;
        task.ConfigureAwait(false).GetAwaiter().OnCompleted(() =>
        {
            _ = task.Exception;
            _loop.Wake(this);
        });
    }

    private static ClusterLogException ErrorOf(Task task) => task.Exception?.InnerException switch
    {
        ClusterLogException error => error,
        { } other => new ClusterLogException(ErrorCode.ShuttingDown, other.Message, other),
        null => new ClusterLogException(ErrorCode.ShuttingDown, "The client was disposed."),
    };
}
