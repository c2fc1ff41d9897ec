using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// A short world in which redrives race with <c>cleanup=acked</c> under faults. They take the steps of the client's
/// engine: requeue the original, else produce a copy, and only then remove the letter. Checks
/// <see cref="Invariant.NoLetterIsLost"/>.
/// </summary>
internal sealed class RedriveWorkload : IWorkload
{
    public const string Name = "redrive";

    private const string Queue = "queue";
    private const string Letters = "letters";

    /// <summary>Originals are reclaimed 5 to 10 s after they die, so redrives come before and after that.</summary>
    private const int RedriveDelayMsMax = 14_000;

    // Record numbers.
    private readonly HashSet<long> _acked = [];
    private readonly HashSet<long> _redriven = [];

    // Offsets of letters.
    private readonly HashSet<long> _seen = [];
    private readonly HashSet<long> _removed = [];
    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly TransactionCalls _calls;
    private string? _missing = "the queue is not created";
    private long _produced;
    private long _lettersRead;

    private RedriveWorkload(World world)
    {
        (_world, _random) = (world, ClusterWorkload.RandomOf(world, 0));
        _calls = new(world, _random);
    }

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new RedriveWorkload(world));

    public async void Start(World world)
    {
        while (Leader(Queue) is null)
        {
            await _calls.PauseAsync(600);
            world.Clients.Call(
                _random.Next(1, world.Brokers.Count + 1), (broker, _) => Create(broker.Life!), static () => { });
        }

        for (_missing = "no record is dead"; !world.IsHealed || _seen.Count == 0; await _calls.PauseAsync(300))
        {
            _calls.SendLate<bool>(Queue, _random.Chance(400) ? at => ProduceAsync(at, _produced++) : WorkAsync);
            _calls.SendLate(Letters, ReadLettersAsync);
        }

        while ((_missing = FindUnfinished()) is not null)
        {
            await _calls.SendAsync(Queue, WorkAsync);
            await _calls.SendAsync(Letters, ReadLettersAsync);
            await _calls.PauseAsync(200);
        }

        var lost = string.Join(", ", _redriven.Except(_acked).Order());
        TransactionHistory.Require(
            lost.Length == 0, Invariant.NoLetterIsLost, $"redriven records {lost} were never delivered");
    }

    public void OnStep(SimulatedBroker broker)
    {
        // The invariant is checked once the queue has drained.
    }

    public string? MissingForLiveness(World world) => _missing;

    private static async Task<bool> ProduceAsync(TransactionRequests at, long number)
    {
        using var builder = new RecordBatchBuilder();
        var now = at.Life.Time.GetUtcNow().ToUnixTimeMilliseconds();
        builder.Append(now, new[] { (byte)('a' + (number % 7)) }, BitConverter.GetBytes(number));
        await at.ProduceAsync(builder.Build(-1, -1, -1).ToArray(), isTransactional: false);
        return true;
    }

    private static async Task<ErrorCode> RequeueAsync(TransactionRequests at, long offset)
    {
        var item = new SettledItem(offset, 1, Token: 0, SettleVerb.Redeliver, DelayMs: 0, Reason: "");
        var work = at.Life.NewSettle(at.Partition, at.Partition.Subscriptions[0], [item]);
        at.Life.Post(at.Partition.Group, work);
        return (await work.Answer)[0];
    }

    private Partition? Leader(string topic) =>
        _world.Brokers.Select(broker => TransactionCalls.Find(broker.Life, topic)).OfType<PartitionInfo>().Take(1)
            .Select(found => Leaders.Find(_world, found.Group)?.Machine as Partition).FirstOrDefault();

    private async void Create(BrokerLife life)
    {
        var settings = new SubscriptionSettings
        {
            FailuresMax = 0,
            DeadLetterTopic = Letters,
            IsByKey = _world.Seed % 3 == 0,
        };
        var config = TopicConfigText.Parse([new("cleanup", "acked")]);
        var topic = new CreateTopicCommand(Queue, 1, 3, 2, []) { Config = config };
        try
        {
            life.RequireLevel(FeatureLevel.QueueModel);
            await life.MetadataService.ProposeAsync(new CreateTopicCommand(Letters, 1, 3, 1, []), default);
            await life.MetadataService.ProposeAsync(
                new CreateQueueCommand(topic, new(Queue, Queue, 2, [], settings), []), default);
        }
        catch (BrokerException error)
        {
            _world.Trace.Note($"client: the queue is not created: {error.Message}");
        }
    }

    private async Task<bool> WorkAsync(TransactionRequests at)
    {
        var (life, partition, subscription) = (at.Life, at.Partition, at.Partition.Subscriptions[0]);
        var (leases, records) = await at.ReceiveAsync(at.NewReceive(_random.Next(1, 9), leaseMs: 1_000));
        foreach (var lease in leases)
        {
            for (var offset = lease.First; offset < lease.First + lease.Count; offset++)
            {
                var rejects = (!_world.IsHealed || _seen.Count == 0) && _random.Chance(600);
                _acked.UnionWith(rejects ? [] : [records[offset].Number]);
                var item = new SettledItem(offset, 1, lease.Token, rejects ? SettleVerb.Reject : SettleVerb.Ack, 0, "");
                life.Post(partition.Group, life.NewSettle(partition, subscription, [item]));
            }
        }

        return true;
    }

    private async Task<bool> ReadLettersAsync(TransactionRequests at)
    {
        foreach (var batch in await at.ExportAsync(_lettersRead))
        {
            var opened = RecordBatchReader.TryOpen(batch, out var reader);
            while (opened.IsValid && reader.TryRead(out var letter))
            {
                _lettersRead = Math.Max(_lettersRead, letter.Offset + 1);
                if (_seen.Add(letter.Offset))
                {
                    var original = DeadLetter.OffsetIn(letter, Queue, new(Queue, 0))!.Value;
                    Redrive(letter.Offset, original, BitConverter.ToInt64(letter.Value!.Value.Span));
                }
            }
        }

        return true;
    }

    /// <summary>A lost answer is a run that died. The next attempt is the run that resumes it.</summary>
    private async void Redrive(long letter, long original, long number)
    {
        await _calls.PauseAsync(RedriveDelayMsMax);
        while (!_removed.Contains(letter))
        {
            await _calls.PauseAsync(500);
            var (error, answer) = await _calls.SendAsync(Queue, at => RequeueAsync(at, original));
            var isDelivered = error == ErrorCode.None && (answer == ErrorCode.OffsetOutOfRange
                ? await _calls.SendAsync(Queue, at => ProduceAsync(at, number)) is (ErrorCode.None, true)
                : answer == ErrorCode.None);
            if (isDelivered)
            {
                _world.Trace.Note($"operator: removed letter {letter} of record {number}; requeue: {answer}");
                _redriven.Add(number);
                _removed.Add(letter);
            }
        }
    }

    private string? FindUnfinished()
    {
        if (Leader(Queue) is not { IsServing: true } partition || Leader(Letters) is not { IsServing: true } letters)
        {
            return "a topic has no leader";
        }

        var queue = partition.Queues.QueueOf(partition.Address.Subscriptions[0]);
        return _removed.Count < letters.HighWatermark ? "a letter is not redriven"
            : queue.LowWatermark < partition.HighWatermark ? $"offset {queue.LowWatermark} is not done"
            : null;
    }
}
