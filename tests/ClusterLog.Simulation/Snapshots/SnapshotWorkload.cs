using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Snapshots;

/// <summary>
/// A short world in which a worker acknowledges out of order under <c>cleanup=acked</c>, takes snapshots and seeks to
/// them, while its topic is retired at some point. Checks <see cref="Invariant.SnapshotsRestoreUnfinishedRecords"/>,
/// <see cref="Invariant.RetiredTopicsServeTheirSubscriptions"/> and <see cref="Invariant.EqualStates"/>.
/// </summary>
internal sealed class SnapshotWorkload : IWorkload
{
    public const string Name = "snapshots";

    private const string Work = RetiringTopic.Subscription;
    private const int LeaseMs = 3_000;

    private readonly Dictionary<LogIndex, ulong> _digests = [];
    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly TransactionCalls _calls;
    private readonly OrderedCalls _ordered;
    private readonly RetiringTopic _topic;

    // Leases that the worker has received and not acknowledged.
    private readonly List<SettledItem> _held = [];
    private AckHistory _acks = new([], []);
    private AckHistory? _saved;
    private LogIndex _soughtAt;
    private string? _missing = "the subscription is not created";

    private SnapshotWorkload(World world)
    {
        (_world, _random) = (world, ClusterWorkload.RandomOf(world, 0));
        _calls = new(world, _random);
        _ordered = new(_calls, life => world.Brokers.Any(broker => broker.Life == life));
        _topic = new(world, _random, _calls);
    }

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new SnapshotWorkload(world));

    public async void Start(World world)
    {
        await _topic.CreateAsync();
        _missing = "a snapshot or a seek is stuck";
        ProduceAndCheck();
        var retiresAt = _random.Between(10, 30) * WorldSettings.Second;
        for (var round = 0; round == 0 || !world.IsHealed; round++)
        {
            await WorkAsync(_random.Next(2, 8));
            await RunSnapshotAsync($"s{round}", retiresAt);
        }

        await RetireAsync();
        _missing = "the subscription does not finish its records";
        while (!await InsistAsync(static at => at.AskAsync((Partition log) => IsDrained(log, Find(at, Work)))))
        {
            await WorkAsync(1);
        }

        CheckReplicas();
        _missing = "the retired topic is not deleted";
        await _topic.DeleteAsync();
        _missing = null;
    }

    public void OnStep(SimulatedBroker broker)
    {
        if (broker.Life is { } life)
        {
            _topic.Observe(life.Metadata.Snapshot);
        }
    }

    public string? MissingForLiveness(World world) => _missing;

    private static void Require(bool condition, string message) =>
        TransactionHistory.Require(condition, Invariant.SnapshotsRestoreUnfinishedRecords, message);

    private static SubscriptionInfo Find(TransactionRequests at, string name) =>
        at.Partition.Subscriptions.FirstOrDefault(one => one.Name == name)
        ?? throw new BrokerException(ErrorCode.NotLeader, name);

    private static bool IsDrained(Partition log, SubscriptionInfo subscription) =>
        (log.Queues.Table.Find(subscription.Id)?.LowWatermark ?? 0) == log.HighWatermark;

    private static async Task<bool> ProduceAsync(TransactionRequests at)
    {
        using var builder = new RecordBatchBuilder();
        for (var i = 0; i < 3; i++)
        {
            builder.Append(at.Life.Time.GetUtcNow().ToUnixTimeMilliseconds(), null, new byte[8]);
        }

        await at.ProduceAsync(builder.Build(-1, -1, -1).ToArray(), isTransactional: false);
        return true;
    }

    private static async Task<List<QueueLease>> ReceiveAsync(TransactionRequests at)
    {
        var (leases, _) = await at.ReceiveAsync(at.NewReceive(Find(at, Work), recordsMax: 8, LeaseMs));
        return leases;
    }

    private Task<T> InsistAsync<T>(Func<TransactionRequests, Task<T>> request) =>
        _ordered.InsistAsync(_topic.Current!.Name, request);

    private async void ProduceAndCheck()
    {
        for (; _topic.Current is not null; await _calls.PauseAsync(600))
        {
            // After the retirement, this writes to the new topic.
            _calls.SendLate(RetiringTopic.FirstName, ProduceAsync);
            CheckReplicas();
        }
    }

    private async Task RunSnapshotAsync(string name, long retiresAt)
    {
        await _topic.CreateSnapshotAsync(name);
        await CopyAsync(from: Work, to: name);
        _saved = _acks.Copy();
        for (var seeks = _random.Next(1, 3); seeks > 0; seeks--)
        {
            // Some rounds are long enough for cleanup=acked to delete what only the snapshot needs.
            await WorkAsync(_random.Chance(400) ? 60 : 5);
            await (_world.Now > retiresAt ? RetireAsync() : Task.CompletedTask);
            await CopyAsync(from: name, to: Work);
            _soughtAt = await InsistAsync(static at => at.AskAsync(static (Partition log) => log.Replica.Applied));
            _acks = _saved.Copy();

            // The seek has ended these leases, so their acks must finish nothing.
            await SettleAsync([.. _held]);
            _held.Clear();
        }

        _saved = null;
        await _topic.DeleteSubscriptionAsync(name);
    }

    private async Task RetireAsync()
    {
        if (_topic.Current!.Config.IsRetired)
        {
            return;
        }

        await _topic.RetireAsync();
        await InsistAsync(static async at => await at.AskAsync(static (Partition log) => log.Address.Config.IsRetired)
            ? true
            : throw new BrokerException(ErrorCode.NotLeader, "The replica has old metadata."));
        var (error, _) = await _calls.SendAsync(_topic.Current.Name, ProduceAsync);
        TransactionHistory.Require(
            error != ErrorCode.None, Invariant.RetiredTopicsServeTheirSubscriptions, "it has accepted records");
    }

    private Task<long> CopyAsync(string from, string to) => InsistAsync(at =>
    {
        var work = new SeekWork(at.Partition, Find(at, to), 0, skipsEarlier: false)
        {
            Source = Find(at, from),
            DeadlineMilliseconds = at.Deadline,
        };
        at.Life.Post(at.Partition.Group, work);
        return work.Answer;
    });

    private async Task WorkAsync(int receives)
    {
        for (; receives > 0; receives--)
        {
            foreach (var lease in await InsistAsync(ReceiveAsync))
            {
                for (var offset = lease.First; offset < lease.First + lease.Count; offset++)
                {
                    Require(!_acks.Confirmed.Contains(offset), $"offset {offset} is delivered after its ack");
                    _held.RemoveAll(item => item.Offset == offset);
                    _held.Add(new(offset, 1, lease.Token, SettleVerb.Ack, 0, ""));
                }
            }

            var acks = _held.FindAll(_ => !_calls.Misbehaves(600));
            _held.RemoveAll(acks.Contains);
            _acks.Sent.UnionWith(acks.Select(static ack => ack.Offset));
            var errors = await SettleAsync(acks);
            _acks.Confirmed.UnionWith(acks.Where((_, i) => errors[i] == ErrorCode.None).Select(ack => ack.Offset));
            await _calls.PauseAsync(_world.IsHealed ? 20 : 300);
        }
    }

    private async Task<ErrorCode[]> SettleAsync(List<SettledItem> items) => items is [] ? [] : await InsistAsync(at =>
    {
        var work = at.Life.NewSettle(at.Partition, Find(at, Work), items);
        at.Life.Post(at.Partition.Group, work);
        return work.Answer;
    });

    private void CheckReplicas()
    {
        if (_topic.Current?.Partitions[0] is not { } address
            || address.Subscriptions.FirstOrDefault(static one => one.Name == Work) is not { } subscription)
        {
            return;
        }

        foreach (var broker in _world.Brokers)
        {
            if (broker.Find(address.Group) is { IsStopped: false, Machine: Partition log } replica)
            {
                var digest = new ReplicaProbe(replica).FullStateDigest();
                var isEqual = _digests.TryAdd(replica.Applied, digest) || _digests[replica.Applied] == digest;
                TransactionHistory.Require(isEqual, Invariant.EqualStates, $"replicas differ at {replica.Applied}");
                CheckRecords(log, log.ExistingQueues?.Table.Find(subscription.Id), replica.Applied);
            }
        }
    }

    private void CheckRecords(Partition log, PartitionQueue? queue, LogIndex applied)
    {
        // A replica that has not applied the last seek still shows what was finished before it.
        var finishedTo = applied >= _soughtAt ? queue?.LowWatermark ?? 0 : 0;
        for (var offset = 0L; offset < log.HighWatermark; offset++)
        {
            var isDeleted = offset < log.StartOffset || log.Freed.Contains(offset);
            if ((isDeleted || offset < finishedTo) && !_acks.Sent.Contains(offset))
            {
                Require(false, $"offset {offset} is {(isDeleted ? "deleted" : "finished")} without an ack");
            }

            if (isDeleted && _saved?.Sent.Contains(offset) == false)
            {
                Require(false, $"offset {offset} is deleted, but the snapshot needs it");
            }
        }
    }
}
