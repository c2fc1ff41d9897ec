using System.Collections.Concurrent;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Routing;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Features.Forwarding;

/// <summary>
/// The worker of the <see cref="RouteTopics.DelayedOf"/> queues that this broker leads. It routes each message when it
/// is due, at least once, and deletes the empty queue of a deleted exchange. Thread safe.
/// </summary>
internal sealed class DelayForwarder : IAsyncDisposable
{
    private const int RecordsMax = 1_000;
    private const int BytesMax = 1 << 20;
    private const int WaitMsMax = 5_000;

    /// <summary>Has the subscription's backoff decide when a message is retried.</summary>
    private const int ByBackoff = -1;

    private readonly ClientServices _services;
    private readonly DeadLetterCourier _courier;
    private readonly QueueLoops _loops;
    private readonly Rounds _rounds;
    private readonly LogThrottle<string> _warnings;
    private readonly ConcurrentDictionary<GroupId, DueRouting> _routings = [];
    private (MetadataSnapshot? Source, SubscriptionInfo[] Queues) _known = (null, []);

    public DelayForwarder(ClientServices services, DeadLetterCourier courier)
    {
        _services = services;
        _courier = courier;
        _loops = new(RunAsync, services.Time);
        _rounds = new(TimeSpan.FromMilliseconds(500), services.Time, WakeAsync, services.Logger.DelayForwarderFailed);
        _warnings = new(services.Time);
    }

    public void Start() => _rounds.Start();

    public async ValueTask DisposeAsync()
    {
        await _rounds.DisposeAsync();
        await _loops.DisposeAsync();
    }

    private Task WakeAsync(CancellationToken cancellationToken)
    {
        var snapshot = _services.Metadata.Snapshot;
        if (!ReferenceEquals(snapshot.Subscriptions, _known.Source?.Subscriptions))
        {
            var queues = snapshot.Subscriptions.Values.Where(static one => one.Name == one.Topic);
            _known = (snapshot, [.. queues.Where(static one => RouteTopics.IsDelayed(one.Name))]);
        }

        foreach (var queue in _known.Queues)
        {
            foreach (var partition in snapshot.Topics[queue.Topic].Partitions.Where(IsServedHere))
            {
                _loops.Call(partition.Group, queue.Id);
            }
        }

        return Task.CompletedTask;
    }

    private bool IsServedHere(PartitionInfo partition) =>
        partition.Config is { IsReadOnly: false, IsRestoring: false }
        && _services.Leaders.LeaderOf(partition.Group).Leader.Value == _services.Options.BrokerId;

    private async Task<QueueStep> RunAsync(
        GroupId group, LogIndex id, bool isRetry, CancellationToken cancellationToken)
    {
        var partition = _services.Metadata.Snapshot.ByGroup.GetValueOrDefault(group);
        if (partition?.FindSubscription(id) is not { } subscription || !IsServedHere(partition))
        {
            _routings.TryRemove(group, out _);
            return QueueStep.None;
        }

        try
        {
            await ProcessAsync(new(partition, subscription), cancellationToken);
            return QueueStep.Done;
        }
        catch (Exception error)
            when (error is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // Whatever it was, the messages stay and are tried again. One failure is usually an election.
            Warn(partition, isRetry ? error.Message : null);
            return QueueStep.Failed;
        }
    }

    private async Task ProcessAsync(SubscribedPartition queue, CancellationToken cancellationToken)
    {
        var leases = await ReceiveAsync(queue, cancellationToken);
        if (leases.Count == 0)
        {
            await DeleteIfUnusedAsync(queue, cancellationToken);
            return;
        }

        // With outdated bindings, a message would miss a queue or be dropped as unroutable.
        if (!await _services.MetadataBarrier.TryPassAsync().WaitAsync(cancellationToken))
        {
            await SettleAsync(queue, leases, static _ => true).WaitAsync(cancellationToken);
            throw new BrokerException(ErrorCode.MetadataNotAvailable, "This broker cannot reach the controller.");
        }

        var routing = _routings.GetOrAdd(queue.Partition.Group, _ => new(_services, _courier, queue.Partition.Topic));
        while (leases.Count > 0)
        {
            using var memory = _services.ColdFetches.NewBuffers();
            var read = await _services.ColdFetches.Leases.ReadAsync(queue.Partition, leases, BytesMax, memory);
            var refusals = await routing.RouteAsync(DueMessage.AllOf(read), cancellationToken);
            Warn(queue.Partition, refusals.Values.FirstOrDefault());
            await SettleAsync(queue, read.Leases, refusals.ContainsKey).WaitAsync(cancellationToken);
            leases = read.Surplus;
        }
    }

    /// <summary>Leases the messages that are due. If there are none, it first waits until there may be.</summary>
    private async Task<IReadOnlyList<QueueLease>> ReceiveAsync(
        SubscribedPartition queue, CancellationToken cancellationToken)
    {
        var (partition, subscription) = queue;
        var waiter = new ReceiveWaiter();
        var work = new ReceiveWork(partition, subscription, RecordsMax, BytesMax, subscription.Settings.LeaseMs, waiter)
        {
            DeadlineMilliseconds = _services.Time.GetMilliseconds() + QueueWork.CommitMilliseconds,
        };
        queue.Post(_services, work);
        var received = await work.Answer.WaitAsync(cancellationToken);
        if (received.Code != ErrorCode.None)
        {
            throw new BrokerException(received.Code, received.Message);
        }

        if (received.Leases.Count == 0)
        {
            var waitMs = Math.Clamp(received.NextDueAt - _services.Clock.EarliestMs, 1, WaitMsMax);
            using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(waitMs), _services.Time);
            using var registration = waiter.WakeOn(timeout.Token);
            await waiter.Woken.WaitAsync(cancellationToken);
        }

        return received.Leases;
    }

    private async Task SettleAsync(SubscribedPartition queue, IReadOnlyList<QueueLease> leases, Predicate<long> failed)
    {
        List<SettledItem> items = [];
        foreach (var lease in leases)
        {
            for (var first = lease.First; first < lease.First + lease.Count;)
            {
                var count = 1;
                while (first + count < lease.First + lease.Count && failed(first + count) == failed(first))
                {
                    count++;
                }

                items.Add(failed(first)
                    ? new(first, count, lease.Token, SettleVerb.Fail, ByBackoff, "it could not be routed")
                    : new(first, count, lease.Token, SettleVerb.Ack, 0, string.Empty));
                first += count;
            }
        }

        var work = new SettleWork(queue.Partition, queue.Subscription, items, _services.RandomOf(queue.Partition.Group))
        {
            DeadlineMilliseconds = _services.Time.GetMilliseconds() + QueueWork.CommitMilliseconds,
        };
        queue.Post(_services, work);
        await work.Answer;
    }

    private async Task DeleteIfUnusedAsync(SubscribedPartition queue, CancellationToken cancellationToken)
    {
        var (partition, subscription) = queue;
        if (QueueRules.IsInUse(_services.Metadata.Snapshot, subscription))
        {
            return;
        }

        await LeaderRead.ConfirmAsync(_services, partition).WaitAsync(cancellationToken);
        if (await _services.WaitingLetters.TryListAsync(partition, subscription, skipsLeased: false) is [])
        {
            var delete = new DeleteQueueCommand(subscription.Name, subscription.Id, IfIdle: false) { IfUnused = true };
            await _services.MetadataService.ProposeAsync(delete, cancellationToken);
        }
    }

    private void Warn(PartitionInfo partition, string? reason)
    {
        if (reason is not null && _warnings.ShouldLog(partition.Topic))
        {
            _services.Logger.DueMessagesWait(partition.Topic, reason);
        }
    }
}
