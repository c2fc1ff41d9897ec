using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Shards;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;
using static ClusterLog.Simulation.Transactions.TransactionHistory;

namespace ClusterLog.Simulation.Transactions;

/// <summary>
/// Overflows a partition's producers and a coordinator's transactional ids, both of which are tiny here.
/// </summary>
internal sealed class EvictionClients(World world, SimulatedRandom random, TransactionCalls calls)
{
    public const string Topic = "evicting";
    public const int ProducersMax = 2;
    public const int IdsMax = 3;

    private const string Coordinator = InternalTopics.Transactions;
    private const int Producers = 4;
    private const int TimeoutMs = 4_000;

    // A record's value is its index in this list.
    private readonly List<Sent> _sent = [];
    private long _lastProducerId = 1L << 52;
    private int _jobs;

    /// <summary>The coordinators' tenants. They divide the ids by their first digit.</summary>
    public static TenantTable Tenants { get; } = new([new("one", "job1"), new("two", "job2")]);

    /// <summary>Runs until the faults have ended, then checks the log.</summary>
    public async Task RunAsync()
    {
        var producers = Enumerable.Range(0, Producers).Select(i => ProduceAsync(retriesInOrder: i % 2 == 0));
        await Task.WhenAll([.. producers, FenceAsync(), EvictIdleAsync()]);
        var stored = new List<Sent>();
        for (var (offset, end) = (-1L, 0L); offset < end;)
        {
            offset = end;
            (_, end, var records) = (await InsistAsync(Topic, at => at.FetchAsync(offset))).Result;
            stored.AddRange(records.OrderBy(static one => one.Key).Select(one => _sent[(int)one.Value.Number]));
        }

        var lost = _sent.Except(stored).FirstOrDefault(static one => one.IsAcknowledged);
        Require(lost is null, Invariant.AcknowledgedIsCommitted, $"{lost} is not in the log");

        // An evicted producer's retry may be stored twice, as in Kafka.
        var firstCopies = stored.Distinct().Where(static one => one.RetriesInOrder);
        foreach (var producer in firstCopies.GroupBy(static one => one.Id))
        {
            var sequences = producer.Select(static one => one.Sequence).ToList();
            var isOrdered = sequences.SequenceEqual(Enumerable.Range(0, sequences.Count));
            Require(isOrdered, Invariant.LogHistory, $"producer {producer.Key} has {string.Join(',', sequences)}");
        }
    }

    private async Task ProduceAsync(bool retriesInOrder)
    {
        for (var (id, sequence) = (++_lastProducerId, 0); !world.IsHealed; await calls.PauseAsync(2_000))
        {
            var window = new Sent[random.Next(1, 4)];
            for (var i = 0; i < window.Length; i++)
            {
                _sent.Add(window[i] = new(id, sequence++, _sent.Count, retriesInOrder));
            }

            if (!await DeliverAsync(window, retriesInOrder))
            {
                (id, sequence) = (++_lastProducerId, 0);
            }
        }
    }

    /// <summary>
    /// Sends a window at once, losing some, and retries in order; or sends it backwards. False if it is refused.
    /// </summary>
    private async Task<bool> DeliverAsync(Sent[] window, bool retriesInOrder)
    {
        var attempted = window.Where(_ => retriesInOrder && !calls.Misbehaves(300));

        // Awaited one by one first, so that WhenAll completes on the simulator's thread.
        await Task.WhenAll(attempted.Select(async one => await calls.SendAsync(Topic, at => StoreAsync(at, one))));
        var order = retriesInOrder ? window : Enumerable.Reverse(window);
        foreach (var one in order.Where(static one => !one.IsAcknowledged))
        {
            var (error, _) = await InsistAsync(Topic, at => StoreAsync(at, one));
            var isStuck = retriesInOrder && error == ErrorCode.UnknownProducer;
            Require(!isStuck, Invariant.Progress, $"{one} cannot continue");
            if (error != ErrorCode.None)
            {
                return false;
            }
        }

        return true;
    }

    private static async Task<bool> StoreAsync(TransactionRequests at, Sent sent)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, BitConverter.GetBytes(sent.Value));
        await at.ProduceAsync(builder.Build(sent.Id, 0, sent.Sequence).ToArray(), isTransactional: false);
        return sent.IsAcknowledged = true;
    }

    /// <summary>Evicts as a broker above its budget does, so that the table is no longer full.</summary>
    private async Task EvictIdleAsync()
    {
        for (; !world.IsHealed; await calls.PauseAsync(5_000))
        {
            await calls.SendAsync(Topic, static at => at.Life.AskAsync(at.Partition.Group, shard =>
            {
                if (shard.Find(at.Partition.Group) is { IsStopped: false, Machine: Partition partition } replica)
                {
                    shard.Touch(replica);
                    new EvictProducersCommand(partition.HighWatermark).Propose(partition);
                }

                return true;
            }));
        }
    }

    private async Task FenceAsync()
    {
        for (; !world.IsHealed; await calls.PauseAsync(6_000))
        {
            var id = $"job{_jobs++}";
            var zombie = await InitAsync(id);
            await InitAsync(id);
            var others = random.Next(IdsMax * IdArchive.SizeFactor * 3 / 2);
            await Task.WhenAll(Enumerable.Range(0, others).Select(_ => InitAsync($"job{_jobs++}")));

            // Told that its id is unknown, a client would initialize it again.
            var (error, _) = await InsistAsync(Coordinator, at => at.EndAsync(id, zombie, commits: true));
            Require(error == ErrorCode.ProducerFenced, Invariant.ZombiesAreFenced, $"the zombie of {id} got {error}");
        }
    }

    private async Task<ProducerEpoch> InitAsync(string id)
    {
        var nonce = random.NextInt64();
        var (error, producer) = await InsistAsync(Coordinator, at => at.InitAsync(id, nonce, TimeoutMs));
        Require(error == ErrorCode.None, Invariant.Progress, $"{id} cannot be initialized: {error}");
        return producer;
    }

    /// <summary>Retries after transient errors.</summary>
    private async Task<(ErrorCode Error, T? Result)> InsistAsync<T>(
        string topic, Func<TransactionRequests, Task<T>> request)
    {
        var (error, result) = await calls.SendAsync(topic, request);
        while (ErrorCodes.IsTransient(error))
        {
            await calls.PauseAsync(300);
            (error, result) = await calls.SendAsync(topic, request);
        }

        return (error, result);
    }

    private sealed class Sent(long id, int sequence, long value, bool retriesInOrder)
    {
        public long Id => id;

        public int Sequence => sequence;

        public long Value => value;

        public bool RetriesInOrder => retriesInOrder;

        public bool IsAcknowledged { get; set; }

        public override string ToString() => $"sequence {sequence} of producer {id}";
    }
}
