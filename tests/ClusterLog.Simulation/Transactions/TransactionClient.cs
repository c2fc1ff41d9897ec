using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;
using static ClusterLog.Simulation.Transactions.TransactionHistory;
using static ClusterLog.Simulation.Transactions.TransactionWorkload;

namespace ClusterLog.Simulation.Transactions;

/// <summary>The producers of one transactional id. They commit, abort, stall beyond the timeout, and carry on after they are replaced.</summary>
internal sealed class TransactionClient(int id, World world, SimulatedRandom random, TransactionCalls calls, TransactionHistory history)
{
    private const int TimeoutMs = 4_000;

    /// <summary>Longer than an offered transaction stays open.</summary>
    private const int OfferMs = TimeoutMs + 2_000;

    private readonly string _name = $"id{id}";
    private readonly Dictionary<(ProducerEpoch Producer, string Topic), int> _sequences = [];

    // The topics that each transaction has added, or on which the commit before it has opened it.
    private readonly Dictionary<ProducerEpoch, HashSet<string>> _participants = [];
    private int _generation;
    private bool _hasCommitted;

    /// <summary>The producers that are still running, zombies included.</summary>
    public int Running { get; private set; }

    /// <summary>Whether they are Kafka producers with transaction version 2.</summary>
    public bool IsKafka { get; init; }

    /// <summary>If set, transactions also trim <see cref="Cleaned"/>, and are listed here with the offset.</summary>
    public List<(Transaction Transaction, long Offset)>? Trims { get; init; }

    /// <summary>Runs one producer until it is replaced or the work is done.</summary>
    public async void Start(Func<bool> isDone)
    {
        Running++;
        var isReplaced = false;
        try
        {
            var nonce = random.NextInt64();
            var producer = await calls.CallAsync(
                InternalTopics.Transactions, at => at.InitAsync(_name, nonce, TimeoutMs, IsKafka));
            for (var generation = ++_generation; !isDone();)
            {
                await calls.PauseAsync(IsKafka && calls.Misbehaves(100) ? OfferMs : random.Chance(500) ? 1 : 1_000);
                if (!isReplaced && calls.Misbehaves(100))
                {
                    isReplaced = true;
                    world.After(random.Between(0, 200) * WorldSettings.Millisecond, () => Start(isDone));
                }

                producer = await RunAsync(producer, generation, isDone);
            }
        }
        catch (BrokerException)
        {
            if (!isReplaced && !isDone())
            {
                Start(isDone);
            }
        }

        Running--;
    }

    /// <summary>Returns the epoch of the next transaction.</summary>
    private async Task<ProducerEpoch> RunAsync(ProducerEpoch producer, int generation, Func<bool> isDone)
    {
        var transaction = new Transaction(id, $"{_name} {producer}");
        history.Transactions.Add(transaction);
        var commits = await TryWorkAsync(transaction, producer) && !calls.Misbehaves(200);
        await calls.PauseAsync(calls.Misbehaves(60) ? 3 * TimeoutMs / 2 : random.Chance(300) ? 400 : 1);
        if (isDone())
        {
            // Only the timeout can end it.
            return producer;
        }

        if (!commits && random.Chance(500))
        {
            // A record that races with the abort marker, or arrives during the next transaction.
            var (_, batch) = Build(transaction, producer, Journal);
            calls.SendLate(Journal, at => ProduceAsync(at, producer, batch));
        }

        (transaction.WantsCommit, transaction.IsFenced) = (commits, generation < _generation);
        if (commits && !IsKafka && random.Chance(700))
        {
            return await CommitAndChainAsync(transaction, producer);
        }

        var (isCommitted, next) = await calls.CallAsync(
            InternalTopics.Transactions, at => EndAsync(at, producer, commits));
        Observe(transaction, isCommitted, $"the coordinator answered committed={isCommitted}");
        _hasCommitted = isCommitted;
        if (IsKafka && calls.Misbehaves(500))
        {
            // An earlier attempt, which arrives during the next transaction.
            calls.SendLate(InternalTopics.Transactions, at => EndAsync(at, producer, commits));
        }

        return next;
    }

    private async Task<ProducerEpoch> CommitAndChainAsync(Transaction transaction, ProducerEpoch producer)
    {
        var waits = !calls.Misbehaves(300);
        var next = producer with { Epoch = producer.Epoch + 1 };
        if (await calls.CallAsync(InternalTopics.Transactions, SendAsync))
        {
            _participants[next] = [.. _participants[producer]];
        }

        if (calls.Misbehaves(500))
        {
            // It must get the same outcome, also once the next transaction is aborted.
            calls.SendLate(InternalTopics.Transactions, SendAsync);
        }

        if (!calls.Misbehaves(200))
        {
            return next;
        }

        // The chained transaction is not needed.
        var commits = random.Chance(500);
        await calls.CallAsync(InternalTopics.Transactions, at => at.EndAsync(_name, next, commits));
        return next with { Epoch = next.Epoch + 1 };

        async Task<bool> SendAsync(TransactionRequests at)
        {
            var (isCommitted, isNextOpen) = await at.CommitAndChainAsync(_name, producer, waits);
            Observe(transaction, isCommitted, $"the coordinator answered committed={isCommitted}");
            return isNextOpen;
        }
    }

    private Task<long?> ProduceAsync(TransactionRequests at, ProducerEpoch producer, byte[] batch) =>
        IsKafka ? at.EnlistAndProduceAsync(_name, producer, batch) : at.ProduceAsync(batch);

    private async Task<(bool, ProducerEpoch)> EndAsync(TransactionRequests at, ProducerEpoch producer, bool commits) =>
        IsKafka
            ? await at.EndAndBumpAsync(_name, producer, commits, offersNext: random.Chance(800))
            : (await at.EndAsync(_name, producer, commits), producer with { Epoch = producer.Epoch + 1 });

    private async Task<bool> TryWorkAsync(Transaction transaction, ProducerEpoch producer)
    {
        try
        {
            // The first record has no message id and is never deleted, so it reveals the outcome.
            string[] topics = [Journal, .. new[] { Journal, Cleaned, Cleaned, Queue }.Where(_ => !world.IsHealed && random.Chance(550))];
            if (!IsKafka)
            {
                await AddAsync(producer, [.. topics.Distinct()]);
            }

            if (IsKafka && _hasCommitted && calls.Misbehaves(250))
            {
                await WriteUnreportedAsync(transaction, producer);
            }

            foreach (var topic in topics)
            {
                var (write, batch) = Build(transaction, producer, topic);
                write.Offset = await calls.CallAsync(topic, at => ProduceAsync(at, producer, batch));
                if (Trims is not null && topic == Cleaned && write.Offset is { } offset && random.Chance(300))
                {
                    await calls.CallAsync(topic, at => at.ProposeAsync(new HoldTrimCommand(producer, offset)));
                    Trims.Add((transaction, offset));
                }
            }

            await AckAsync(transaction, producer);
            if (random.Chance(400))
            {
                var next = 1 + await calls.CallAsync(InternalTopics.Groups, at => at.ReadGroupOffsetAsync(id));
                await AddAsync(producer, InternalTopics.Groups);
                await calls.CallAsync(InternalTopics.Groups, at => at.CommitGroupOffsetAsync(producer, id, next));
                transaction.GroupOffset = next;
            }

            return true;
        }
        catch (BrokerException)
        {
            return false;
        }
    }

    /// <summary>Uses an offered transaction as if the broker's Add were lost, and sometimes outlasts it.</summary>
    private async Task WriteUnreportedAsync(Transaction transaction, ProducerEpoch producer)
    {
        var (write, batch) = Build(transaction, producer, Journal);
        write.Offset = await calls.CallAsync(Journal, at => at.ProduceAsync(batch));
        await calls.PauseAsync(random.Chance(700) ? OfferMs : 1);
    }

    private async Task AckAsync(Transaction transaction, ProducerEpoch producer)
    {
        var acks = await calls.CallAsync(Queue, static at => at.LeaseAsync());
        foreach (var offset in acks.SelectMany(static ack => Enumerable.Range((int)ack.First, ack.Count)))
        {
            var value = history.Writes.FindIndex(write => write.Topic == Queue && write.Offset == offset);
            Require(value >= 0, Invariant.ReadCommitted, $"offset {offset} was leased, and is no acknowledged record");
            history.Delivered(offset, value);
            transaction.Acked.Add(offset);
        }

        if (acks.Length > 0)
        {
            // Sometimes the lease expires before the acks are sent, and sometimes after.
            await calls.PauseAsync(calls.Misbehaves(100) ? TimeoutMs : 1);
            await AddAsync(producer, Queue);
            await calls.CallAsync(Queue, at => at.ProposeAsync(new HoldAcksCommand(producer, acks)));
            await calls.PauseAsync(calls.Misbehaves(100) ? TimeoutMs : 1);
        }
    }

    private async Task AddAsync(ProducerEpoch producer, params string[] topics)
    {
        _participants.TryAdd(producer, []);
        if (!_participants[producer].IsSupersetOf(topics))
        {
            await calls.CallAsync(InternalTopics.Transactions, at => at.AddAsync(_name, producer, topics));
            _participants[producer].UnionWith(topics);
        }
    }

    private (Write Write, byte[] Batch) Build(Transaction transaction, ProducerEpoch producer, string topic)
    {
        var sequence = _sequences.GetValueOrDefault((producer, topic));
        _sequences[(producer, topic)] = sequence + 1;
        var earlier = history.Writes.Count(write => write.Transaction == transaction && write.Topic == topic);
        var messageId = topic == Journal && earlier == 1 ? $"m{random.Next(12)}" : "";
        var write = new Write(transaction, topic, (byte)random.Next(6), messageId);
        using var builder = new RecordBatchBuilder();
        builder.Append(0, new[] { write.Key }, BitConverter.GetBytes((long)history.Writes.Count), delivery: new() { MessageId = messageId });
        history.Writes.Add(write);
        return (write, builder.Build(producer.Id, producer.Epoch, sequence).ToArray());
    }
}
