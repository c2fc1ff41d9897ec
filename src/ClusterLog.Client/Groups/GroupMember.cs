using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Groups;

/// <summary>
/// The consumer as its group's coordinator knows it: joins, gives signs of life, and hears by their answers what to consume. A member
/// whose session has ended joins anew, as another one; one that hears nothing for as long as a session lasts takes it for ended.
/// </summary>
internal sealed class GroupMember : IAsyncDisposable
{
    /// <summary>How often to ask while a partition waits for a split offset, or for another member's commit.</summary>
    private static readonly TimeSpan AwaitingInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// A member must give up its partitions when its session ends by its own clock, because it cannot tell a failover
    /// from being cut off. So the session has to outlast two held heartbeats, an election and a lookup.
    /// </summary>
    private static readonly TimeSpan SessionTimeoutMin = TimeSpan.FromSeconds(6);

    private readonly CancellationTokenSource _stopping = new();
    private readonly ClusterAccess _access;
    private readonly GroupConsumerOptions _options;
    private readonly CoordinatorLookup _coordinator;
    private readonly GroupAssignment _assignment;
    private readonly Action<Exception> _fail;
    private readonly TimeSpan _sessionTimeout;
    private readonly TimeSpan _heartbeatInterval;

    // Never used twice, so no seed could make it.
    private volatile string _memberId = Guid.NewGuid().ToString("N");
    private string? _formerId;
    private bool _hasJoined;
    private bool _mayBeMember;
    private Task _run = Task.CompletedTask;

    public GroupMember(
        ClusterAccess access, GroupConsumerOptions options, CoordinatorLookup coordinator, GroupAssignment assignment,
        Action<Exception> fail)
    {
        (_access, _options, _coordinator, _assignment, _fail) = (access, options, coordinator, assignment, fail);
        _sessionTimeout = options.SessionTimeout > SessionTimeoutMin ? options.SessionTimeout : SessionTimeoutMin;

        // The session counts from when the last answered heartbeat was sent, which can be two intervals ago. That
        // leaves two thirds of it for a failover.
        var intervalMax = _sessionTimeout / 6;
        _heartbeatInterval = options.HeartbeatInterval < intervalMax ? options.HeartbeatInterval : intervalMax;
    }

    public string Id => _memberId;

    public void Start() => _run = Task.Run(RunAsync);

    /// <summary>Gives no more signs of life: the session ends by itself.</summary>
    public void Stop() => _stopping.Cancel();

    /// <summary>
    /// Leaves the group, unless it is a static member, which may come back. Where no coordinator is there for as long as a request may
    /// take, the session ends by itself.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _run.ConfigureAwait(false);
        if (!_mayBeMember || !string.IsNullOrEmpty(_options.InstanceId))
        {
            return;
        }

        try
        {
            await _coordinator.CallAsync<LeaveGroupRequest, LeaveGroupResponse>(ToLeave(_memberId), _access.Stopping).ConfigureAwait(false);
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            GroupsLog.NotLeft(_access.Logger, _options.Group, _memberId, error.Message);
        }
    }

    private async Task RunAsync()
    {
        try
        {
            await ProcessAsync(_stopping.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The consumer is being disposed.
        }
        catch (Exception error)
        {
            // Not swallowed: whoever reads gets it.
            _fail(error);
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            string reason;
            try
            {
                reason = await LiveAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.InstanceReplaced)
            {
                await _assignment.LoseAsync(_assignment.GetAll(), error.Message).ConfigureAwait(false);
                throw;
            }

            GroupsLog.SessionEnded(_access.Logger, _options.Group, _memberId, reason);
            _memberId = Guid.NewGuid().ToString("N");
            await _assignment.LoseAsync(_assignment.GetAll(), reason).ConfigureAwait(false);
            await _access.Backoff.DelayAsync(failures: 1, TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>One life of the member: ends, with the reason, when its session has ended.</summary>
    private async Task<string> LiveAsync(CancellationToken cancellationToken)
    {
        var session = new MemberSession(_memberId, _access.Time);
        using var end = new CancellationTokenSource(Timeout.InfiniteTimeSpan, _access.Time);
        using var life = CancellationTokenSource.CreateLinkedTokenSource(end.Token, cancellationToken);
        var (epoch, failures, start) = (0L, 0, _access.Time.GetTimestamp());
        var failingSince = start;
        ClusterLogException? last = null;
        var wasSlow = false;
        while (true)
        {
            try
            {
                if (last is not null)
                {
                    await _access.Backoff.DelayAsync(failures, last.RetryAfter, life.Token).ConfigureAwait(false);
                }

                if (epoch == 0)
                {
                    await PrepareJoinAsync(life.Token).ConfigureAwait(false);
                }

                // The coordinator counts from when it gets the heartbeat, which is later.
                var sentAt = _access.Time.GetTimestamp();
                var response = await BeatAsync(epoch, last is not null || wasSlow, life.Token).ConfigureAwait(false);
                var left = _sessionTimeout - _access.Time.GetElapsedTime(sentAt);
                if (!session.TryRenew(sentAt + _access.Time.ToTimestamps(_sessionTimeout)))
                {
                    return EndUnheard(last);
                }

                end.CancelAfter(left > TimeSpan.Zero ? left : TimeSpan.Zero);
                (_hasJoined, failures, last, wasSlow) = (true, 0, null, left < _sessionTimeout * 2 / 3);
                _assignment.LearnTopicIds(response.Assignment);
                if (response.MemberEpoch != epoch || _assignment.Holds.HasChildren)
                {
                    epoch = response.MemberEpoch;
                    await _assignment.FollowAsync(session, response.Assignment).ConfigureAwait(false);
                }
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return EndUnheard(last);
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownMember)
            {
                return error.Message;
            }
            catch (ClusterLogException error) when (
                error.IsTransient && (_hasJoined || _access.Time.GetElapsedTime(start) < _access.Connections.Patience))
            {
                failingSince = failures == 0 ? _access.Time.GetTimestamp() : failingSince;
                _access.Outages.OnRetry(leader: null, error, failingSince);
                (last, failures) = (error, failures + 1);
                GroupsLog.Paused(_access.Logger, _options.Group, error.Message);
            }
        }
    }

    private string EndUnheard(ClusterLogException? last)
    {
        _formerId = _memberId;
        var limit = HumanFormat.ExactDuration(_sessionTimeout);
        return $"The group coordinator did not respond within {limit}. {last?.Message}";
    }

    private async Task<GroupHeartbeatResponse> BeatAsync(long epoch, bool isUrgent, CancellationToken cancellationToken)
    {
        // What is to be let go is so in a moment, and then the coordinator is to hear of it at once: so its answer is not to be held.
        if (_assignment.IsLettingGo && !isUrgent)
        {
            await _assignment.HasLetGo.WaitAsync(_heartbeatInterval, _access.Time, cancellationToken).ConfigureAwait(false);
        }

        // After a failure or a slow answer, little may be left of the session, and only an answer renews it.
        var wait = _assignment.IsLettingGo || isUrgent ? TimeSpan.Zero : _heartbeatInterval;
        if (_assignment.Holds.AwaitsCoordinator && wait > AwaitingInterval)
        {
            wait = AwaitingInterval;
        }

        var request = new GroupHeartbeatRequest(
            _options.Group,
            _memberId,
            epoch,
            (int)wait.TotalMilliseconds,
            (int)_sessionTimeout.TotalMilliseconds,
            _options.InstanceId ?? string.Empty,
            _options.Rack ?? string.Empty,
            _options.Topics,
            _options.TopicPattern ?? string.Empty,
            [.. _assignment.GetAll().GroupBy(static partition => partition.Id.Topic).Select(static topic =>
                new TopicPartitions(topic.Key, [.. topic.Select(static partition => partition.Id.Partition)]))])
        {
            KeepsOrder = true,
        };

        if (epoch == 0)
        {
            return await _coordinator.CallOnceAsync<GroupHeartbeatRequest, GroupHeartbeatResponse>(
                request, _access.Options.RequestTimeout, cancellationToken).ConfigureAwait(false);
        }

        // The timeout leaves a third of the session to replace a connection that has broken silently.
        var timeout = wait + (_sessionTimeout / 3);
        return await _coordinator.CallUntilReplacedAsync<GroupHeartbeatRequest, GroupHeartbeatResponse>(
            request, wait, timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// A member that was not heard may still be one for the coordinator: it is taken out before the next one joins, which would share
    /// the partitions with it otherwise. A static member is replaced by the next.
    /// </summary>
    private async Task PrepareJoinAsync(CancellationToken cancellationToken)
    {
        if (_formerId is { } former && string.IsNullOrEmpty(_options.InstanceId))
        {
            await _coordinator.CallOnceAsync<LeaveGroupRequest, LeaveGroupResponse>(
                ToLeave(former), _access.Options.RequestTimeout, cancellationToken).ConfigureAwait(false);
        }

        _formerId = null;

        // The first lookup can be slow, and must not count against the session.
        await _coordinator.FindAsync(cancellationToken).ConfigureAwait(false);

        // Also if the answer to the join is never heard.
        _mayBeMember = true;
    }

    private LeaveGroupRequest ToLeave(string memberId) => new(_options.Group, memberId, _access.BrokerTimeoutMs);
}
