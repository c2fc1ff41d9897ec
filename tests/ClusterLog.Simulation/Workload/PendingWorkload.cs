using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// A short world in which named consumers receive, claim and acknowledge under faults and <c>cleanup=acked</c>. They
/// retry each request with its id until it is answered, and some copies arrive late. Checks
/// <see cref="Invariant.PendingRecordsAreKept"/> and <see cref="Invariant.EqualStates"/>.
/// </summary>
internal sealed class PendingWorkload : IWorkload
{
    public const string Name = "pending";

    private const string Queue = "queue";

    /// <summary>Receipts are forgotten after two minutes of cluster time, which a clock jump can skip.</summary>
    private const long ReceiptsTrustedMs = 100_000;

    // The request that got each delivery of a record.
    private readonly Dictionary<(long Offset, int Deliveries), long> _deliveries = [];

    // The offsets for which an ack was sent.
    private readonly HashSet<long> _acked = [];
    private readonly Dictionary<LogIndex, ulong> _digests = [];
    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly TransactionCalls _calls;
    private string? _missing = "the queue is not created";
    private long _requests;
    private long _latestMs;

    private PendingWorkload(World world)
    {
        (_world, _random) = (world, ClusterWorkload.RandomOf(world, 0));
        _calls = new(world, _random);
    }

    private Partition? Leader => _world.Brokers
        .Select(static broker => TransactionCalls.Find(broker.Life, Queue))
        .OfType<PartitionInfo>()
        .Select(found => Leaders.Find(_world, found.Group)?.Machine as Partition)
        .FirstOrDefault();

    private bool IsDrained => _world.IsHealed && _acked.Count > 0
        && Leader is { IsServing: true } leader && leader.Queues.DoneTo == leader.HighWatermark;

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new PendingWorkload(world));

    public async void Start(World world)
    {
        while (Leader is null)
        {
            await _calls.PauseAsync(600);
            world.Clients.Call(
                _random.Next(1, world.Brokers.Count + 1), (broker, _) => Create(broker.Life!), static () => { });
        }

        _missing = "records are still pending";
        Array.ForEach(["a", "b", "c"], Consume);
        for (; !IsDrained; await _calls.PauseAsync(300))
        {
            if (!world.IsHealed || _acked.Count == 0)
            {
                _calls.SendLate(Queue, ProduceAsync);
            }

            CheckReplicas();
        }

        _missing = null;
    }

    public void OnStep(SimulatedBroker broker)
    {
        // Replicas are checked a few times a second.
    }

    public string? MissingForLiveness(World world) => _missing;

    private static void Require(bool condition, string message) =>
        TransactionHistory.Require(condition, Invariant.PendingRecordsAreKept, message);

    private static SubscriptionInfo SubscriptionOf(TransactionRequests at) =>
        at.Partition.Subscriptions is [var only] ? only : throw new BrokerException(ErrorCode.NotLeader, Queue);

    private async void Create(BrokerLife life)
    {
        var config = TopicConfigText.Parse([new("cleanup", "acked")]);
        var topic = new CreateTopicCommand(Queue, 1, 3, 1, []) { Config = config };
        try
        {
            life.RequireLevel(FeatureLevel.Streams);
            await life.MetadataService.ProposeAsync(
                new CreateQueueCommand(topic, new(Queue, Queue, 1, [], new() { FailuresMax = 0 }), []), default);
        }
        catch (BrokerException error)
        {
            _world.Trace.Note($"client: the queue is not created: {error.Message}");
        }
    }

    private async Task<bool> ProduceAsync(TransactionRequests at)
    {
        using var builder = new RecordBatchBuilder();
        for (var left = _random.Next(1, 6); left > 0; left--)
        {
            builder.Append(at.Life.Time.GetUtcNow().ToUnixTimeMilliseconds(), null, new byte[8]);
        }

        await at.ProduceAsync(builder.Build(-1, -1, -1).ToArray(), isTransactional: false);
        return true;
    }

    private async void Consume(string consumer)
    {
        for (; _missing is not null; await _calls.PauseAsync(400))
        {
            var id = ++_requests;
            var got = _random.Chance(600) ? await ReceiveAsync(consumer, id) : await ClaimAsync(consumer, id);
            foreach (var delivery in got)
            {
                _deliveries.TryAdd(delivery, id);
                Require(_deliveries[delivery] == id, $"requests {_deliveries[delivery]} and {id} both got {delivery}");
            }

            var finished = got.Select(static one => one.Offset).Where(_ => !_calls.Misbehaves(400));
            await AckAsync([.. finished.Where(_acked.Add)]);
        }
    }

    private async Task<List<(long Offset, int Deliveries)>> ReceiveAsync(string consumer, long id)
    {
        var (leases, _) = await InsistAsync(at => at.ReceiveAsync(
            at.NewReceive(recordsMax: 4, leaseMs: 1) with { Named = new(consumer, id, AutoAcks: false) }));

        // Nothing rewinds, so each record is received once, whatever became of it before a retry.
        return [.. from lease in leases from i in Enumerable.Range(0, lease.Count) select (lease.First + i, 1)];
    }

    private async Task<List<(long Offset, int Deliveries)>> ClaimAsync(string consumer, long id)
    {
        var isScan = _world.IsHealed || _random.Chance(700);
        var claim = new PendingClaim(isScan ? ClaimKind.Scan : ClaimKind.Own, consumer, [], 0, RecordsMax: 20)
        {
            IdleMinMs = isScan && !_world.IsHealed ? 500 : 0,
        };
        var receipt = await CommitAsync((subscription, budget) => new ClaimChange(subscription, id, budget, claim));
        Require(!receipt.Records.Any(static range => range.IsGone), $"request {id} found a deleted pending record");
        return
        [
            .. from range in receipt.Records
               from i in Enumerable.Range(0, range.Count)
               select (range.Offset + i, range.Deliveries),
        ];
    }

    /// <param name="offsets">Ascending. All are pending, and no other request acknowledges them.</param>
    private async Task AckAsync(List<long> offsets)
    {
        if (offsets.Count > 0)
        {
            var (id, sentAt) = (++_requests, long.MaxValue);
            var ranges = offsets.ConvertAll(static offset => (offset, offset + 1));
            var receipt = await CommitAsync(
                (subscription, budget) => new AckPendingChange(subscription, id, budget, ranges),
                now => sentAt = Math.Min(sentAt, now));
            Require(
                receipt.Number == offsets.Count || _latestMs - sentAt > ReceiptsTrustedMs,
                $"request {id} acknowledged {receipt.Number} of the pending offsets {string.Join(", ", offsets)}");
        }
    }

    private Task<PendingReceipt> CommitAsync(
        Func<LogIndex, PendingBudget, PendingChange> create, Action<long>? onProposed = null) => InsistAsync(async at =>
        {
            var work = new PendingWork(at.Partition, SubscriptionOf(at), (queues, budget) =>
            {
                onProposed?.Invoke(queues.UnixNow);
                return create(SubscriptionOf(at).Id, budget);
            })
            {
                DeadlineMilliseconds = at.Deadline,
            };
            at.Life.Post(at.Partition.Group, work);
            var (receipt, error) = await work.Answer;
            return receipt ?? throw error!;
        });

    private async Task<T> InsistAsync<T>(Func<TransactionRequests, Task<T>> request)
    {
        if (_calls.Misbehaves(100))
        {
            _calls.SendLate(Queue, ObserveAsync);
        }

        for (; ; await _calls.PauseAsync(300))
        {
            if (await _calls.SendAsync(Queue, ObserveAsync) is (ErrorCode.None, var result))
            {
                return result!;
            }
        }

        Task<T> ObserveAsync(TransactionRequests at)
        {
            _latestMs = Math.Max(_latestMs, at.Life.Time.GetUtcNow().ToUnixTimeMilliseconds());
            return request(at);
        }
    }

    private void CheckReplicas()
    {
        foreach (var replica in _world.Brokers.SelectMany(static broker => broker.Replicas))
        {
            if (replica is { IsStopped: false, Machine: Partition { Address.Topic: Queue } partition })
            {
                var digest = new ReplicaProbe(replica).FullStateDigest();
                var isEqual = _digests.TryAdd(replica.Applied, digest) || _digests[replica.Applied] == digest;
                TransactionHistory.Require(isEqual, Invariant.EqualStates, $"replicas differ at {replica.Applied}");
                partition.ExistingQueues?.Table.Queues.ToList().ForEach(CheckHolders);
            }
        }
    }

    private void CheckHolders(PartitionQueue queue)
    {
        var held = new HashSet<long>();
        foreach (var run in (queue.Pending?.Holders ?? []).SelectMany(static holder => holder.Runs))
        {
            for (var offset = run.First; offset < run.End; offset++)
            {
                Require(held.Add(offset), $"offset {offset} has two consumers");
            }
        }

        for (var offset = 0L; offset < queue.Next; offset++)
        {
            Require(held.Contains(offset) || _acked.Contains(offset), $"offset {offset} is lost");
        }
    }
}
