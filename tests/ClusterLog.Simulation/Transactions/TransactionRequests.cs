using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Transactions;

/// <summary>Does on one broker, for one partition, what the product's services do. Refusals are thrown as <see cref="BrokerException"/>.</summary>
internal sealed class TransactionRequests(BrokerLife life, PartitionInfo partition)
{
    private const string Group = "g";
    private const int BytesMax = 4 << 10;
    private const int LeaseMs = 2_000;

    public BrokerLife Life => life;

    public PartitionInfo Partition => partition;

    public long Deadline => life.Time.GetMilliseconds() + 2_000;

    private SubscriptionInfo Subscription => partition.Subscriptions is [var only] ? only : throw Retry();

    public async Task<ProducerEpoch> InitAsync(string id, long nonce, int timeoutMs)
    {
        var init = new TransactionCommand(TransactionVerb.Init, id, new(life.MetadataService.NextProducerId().Value, 0), nonce) { TimeoutMs = timeoutMs };
        var state = (await ProposeAsync(init)).State!;
        return await life.Transactions.FinishAsync(partition.Group, state) ? state.Producer : throw Retry();
    }

    public async Task<bool> AddAsync(string id, ProducerEpoch producer, IEnumerable<string> topics)
    {
        var add = new TransactionCommand(TransactionVerb.Add, id, producer, producer.Id)
        {
            Participants = [.. topics.Select(topic => (TransactionCalls.Find(life, topic) ?? throw Retry()).Group)],
        };
        var results = await life.Transactions.SendAsync(add.Participants, (await ProposeAsync(add)).State!.Active!.Command, CancellationToken.None);
        Array.ForEach(results, static result => Check(result.Error));
        return true;
    }

    /// <summary>Does not wait for the participants, so the next transaction races with the markers.</summary>
    public async Task<bool> EndAsync(string id, ProducerEpoch producer, bool commits) =>
        (await ProposeAsync(new TransactionCommand(commits ? TransactionVerb.Commit : TransactionVerb.Abort, id, producer))).State!.Last.IsCommitted;

    /// <summary>Returns the offset of the batch's only record, or null if its message id is a duplicate.</summary>
    public Task<long?> ProduceAsync(byte[] batch, bool isTransactional = true)
    {
        var (copy, reply) = (life.Payloads.Rent(batch.Length), new Reply());
        batch.CopyTo(copy);
        RecordBatchHeader.TryRead(batch, out var header);
        var work = ProduceWork.Of(life.ProduceWorks, partition, copy, header, Acks.All, reply);
        (work.DeadlineMilliseconds, work.MessageIds, work.IsTransactional) = (Deadline, BatchMessageIds.TryRead(batch, header), isTransactional);
        life.Post(partition.Group, work);
        return reply.Task;
    }

    public async Task<(long First, long End, Dictionary<long, WorkloadRecord> Records)> FetchAsync(long offset)
    {
        var work = new FetchWork(partition, offset, BytesMax);
        life.Post(partition.Group, work);
        var read = await work.Read;
        using var held = read.Held;
        if (read.FirstOffset > offset)
        {
            return (read.FirstOffset, read.FirstOffset, []);
        }

        Check(read.Code);
        var entries = read.Cold is { } cold ? await life.ReadColdAsync(partition, () => cold.ReadFromOffset(offset, read.UpTo, BytesMax)) : read.Entries;
        var (batches, records) = (entries.Where(static entry => entry.OffsetCount > 0).ToList(), new Dictionary<long, WorkloadRecord>());
        batches.ForEach(batch => WorkloadRecord.Read(read.Aborted.Hide(batch), records));
        return batches is [] ? (offset, offset, records) : (batches[0].BaseOffset, batches[^1].NextOffset, records);
    }

    public async Task<HeldAck[]> LeaseAsync()
    {
        var work = new ReceiveWork(partition, Subscription, recordsMax: 4, BytesMax, LeaseMs, waiter: null) { DeadlineMilliseconds = Deadline };
        life.Post(partition.Group, work);
        return [.. (await work.Answer).Leases.Select(lease => new HeldAck(Subscription.Id, lease.First, lease.Count, lease.Token))];
    }

    public async Task<long> ReadGroupOffsetAsync(int id)
    {
        try
        {
            var stored = await PostAsync(new FetchOffsetsWork(partition, Group, new("", "", -1), topics: null) { MustBeStable = one => one.Partition == id });
            return stored.Where(one => one.Partition == id).Sum(static one => one.Offset);
        }
        catch (BrokerException error) when (error.Code == ErrorCode.UnknownGroup)
        {
            return 0;
        }
    }

    // A topic that is newer than any metadata is never dropped as deleted.
    public Task<GroupResult> CommitGroupOffsetAsync(ProducerEpoch producer, int id, long offset) => PostAsync(new KafkaGroupWork<GroupResult>(
        partition,
        (work, machine) => work.Propose(
            new CommitCommand(Group, "", machine.UnixNow, machine.Limits, [new("t", CreatedAt: long.MaxValue, id, 0, offset, "")]) { Transaction = producer },
            static done => done)));

    public async Task<TransactionResult> ProposeAsync<T>(T command)
    {
        var result = await new TransactionWork<T>(partition.Group, command).PostAsync(life, Deadline);
        Check(result.Error);
        return result;
    }

    public async Task<T> AskAsync<TMachine, T>(Func<TMachine, T> read, Action<TMachine, Proposal>? propose = null) =>
        await new LeaderWork<TMachine, T>(partition.Group, read, propose).PostAsync(life, Deadline);

    /// <summary>Batches as a backup gets them; none if the offset is gone.</summary>
    public async Task<List<byte[]>> ExportAsync(long offset)
    {
        var question = new PartitionQuestion(partition, offset, BytesMax) { IsForBackup = true, IsUncommitted = true };
        var read = await life.AskAsync(partition.Group, shard => question.ReadOn(shard, [], new()));
        using var held = read.Held;
        if (read.FirstOffset > offset)
        {
            return [];
        }

        Check(read.HighWatermark <= offset ? ErrorCode.NotLeader : read.Code);
        var entries = read.Cold is { } cold ? await life.ReadColdAsync(partition, () => cold.ReadFromOffset(offset, read.UpTo, BytesMax)) : read.Entries;
        return [.. entries.Where(static entry => entry.OffsetCount > 0).Select(entry => read.Aborted.Hide(entry).ToArray())];
    }

    private static BrokerException Retry() => new(ErrorCode.TooManyRequests, "Not ready.");

    private static void Check(ErrorCode code)
    {
        if (code != ErrorCode.None)
        {
            throw new BrokerException(code, ErrorCodes.Describe(code));
        }
    }

    private Task<T> PostAsync<T>(GroupWork<T> work)
        where T : class
    {
        work.DeadlineMilliseconds = Deadline;
        life.Post(partition.Group, work);
        return work.Answer;
    }

    private sealed class Reply() : TaskCompletionSource<long?>(TaskCreationOptions.RunContinuationsAsynchronously), IProduceReply
    {
        private bool _isSkipped;

        public void Tell(IReadOnlyList<long> offsets) => _isSkipped = offsets is [< 0];

        public void Succeed(long baseOffset, bool isDuplicate) => SetResult(_isSkipped ? null : baseOffset);

        public void Fail(ErrorCode code, string message) => SetException(new BrokerException(code, message));
    }
}
