using System.Buffers;
using System.Buffers.Binary;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Workload;
using static ClusterLog.Simulation.Sites.SiteLayout;

namespace ClusterLog.Simulation.Sites;

/// <summary>
/// One run of a site's clients. A consumer and a worker write each input's output, and then commit or ack the input.
/// A step that fails is given up, and the next one starts from what the cluster has stored.
/// </summary>
internal sealed class Application(Site site, int pauseMsMax)
{
    private const int TimeoutMs = 3_000;
    private const int BytesMax = 64 << 10;
    private const int EpochsMax = 1_000;

    private static readonly TopicPartition Groups = new(InternalTopics.Groups, 0);
    private static readonly TopicPartition Transactions = new(InternalTopics.Transactions, 0);

    private bool _isStopped;

    /// <summary>How a link's findings name the transaction whose records have this number.</summary>
    public static string NameTransaction(long number) => $"producer {number / EpochsMax} epoch {number % EpochsMax}";

    public void StartProducers()
    {
        Repeat(() => ProduceAsync(Events, [site.Random.NextInt64()]));
        Repeat(() => ProduceAsync(Jobs, [site.Random.NextInt64()]));
        Repeat(TransactAsync);
    }

    public void StartConsumers()
    {
        Repeat(ConsumeAsync);
        Repeat(WorkAsync);
    }

    /// <summary>No request is sent after this, not even by a step that has begun.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>One attempt to write a batch whose records start with these numbers.</summary>
    public async Task<ErrorCode> ProduceAsync(
        TopicPartition to, IEnumerable<long> numbers, int recordBytes = 8, InitTransactionResponse? producer = null)
    {
        using var builder = new RecordBatchBuilder();
        foreach (var number in numbers)
        {
            var value = new byte[recordBytes];
            BinaryPrimitives.WriteInt64LittleEndian(value, number);
            builder.Append(site.World.Clock.UtcNow.ToUnixTimeMilliseconds(), key: null, value);
        }

        var batch = producer is null ? builder.Build() : builder.Build(producer.ProducerId, producer.Epoch, 0);
        var request = new ProduceRequest(to.Topic, to.Partition, Acks.All, TimeoutMs, new(batch.ToArray()))
        {
            IsTransactional = producer is not null,
        };
        return (await CallAsync<ProduceRequest, ProduceResponse>(to, request)).Error;
    }

    private async void Repeat(Func<Task> step)
    {
        while (!_isStopped)
        {
            await step();
            await site.PauseAsync(pauseMsMax);
        }
    }

    private async Task ConsumeAsync()
    {
        var group = await CallAsync<DescribeGroupRequest, DescribeGroupResponse>(Groups, new(Group, TimeoutMs));
        if (!group.IsOk && group.Error != ErrorCode.UnknownGroup)
        {
            return;
        }

        var offset = group.IsOk && group.Body.Offsets is [var committed] ? committed.Offset : 0;
        var fetched = await CallAsync<FetchRequest, FetchResponse>(
            Events, new(MaxWaitMs: 0, MinBytes: 1, BytesMax, [new(Events.Topic, 0, offset, BytesMax)]));
        var inputs = Decode(fetched.IsOk ? fetched.Body.Partitions[0].Batches : []);
        if (await TryTransformAsync([.. inputs.Values]))
        {
            var next = new OffsetToCommit(Events.Topic, 0, Epoch: 0, inputs.Keys.Max() + 1, "");
            await CallAsync<CommitOffsetsRequest, CommitOffsetsResponse>(Groups, new(Group, "", TimeoutMs, [next]));
        }
    }

    private async Task WorkAsync()
    {
        var received = await CallAsync<ReceiveRequest, ReceiveResponse>(
            Jobs, new(Queue, [new(Jobs.Topic, [0])], TimeoutMs, MaxWaitMs: 0, MaxRecords: 100, BytesMax));
        if (!received.IsOk)
        {
            return;
        }

        // A lease that is left to expire makes a hole in the queue's progress.
        var inputs = Decode(received.Body.Batches);
        SettledItem[] acks =
        [
            .. from lease in received.Body.Leases
               from i in Enumerable.Range(0, lease.Count)
               where site.World.IsHealed || site.Random.Chance(900)
               select new SettledItem(lease.Offset + i, 1, lease.Token, SettleVerb.Ack, DelayMs: 0, ""),
        ];
        if (await TryTransformAsync([.. acks.Select(ack => inputs[ack.Offset])]))
        {
            var settled = await CallAsync<SettleRequest, SettleResponse>(
                Jobs, new(Queue, Jobs.Topic, 0, TimeoutMs, acks));
            site.World.Statistics.WorkDone += settled.IsOk ? settled.Body.Errors.Count(static one => one == 0) : 0;
        }
    }

    private async Task TransactAsync()
    {
        const string Id = "bookkeeper";
        var begun = await CallAsync<InitTransactionRequest, InitTransactionResponse>(
            Transactions, new(Id, TimeoutMs, site.Random.NextInt64()));
        if (!begun.IsOk)
        {
            return;
        }

        var (producer, epoch) = begun.Body;
        var added = await CallAsync<AddToTransactionRequest, AddToTransactionResponse>(
            Transactions, new(Id, producer, epoch, [new(Ledger[0].Topic, [0, 1])], [], []));
        var number = checked((producer * EpochsMax) + epoch);
        var isWhole = added.IsOk;
        foreach (var partition in Ledger)
        {
            isWhole = isWhole && await ProduceAsync(partition, [number], producer: begun.Body) == ErrorCode.None;
        }

        var ended = await CallAsync<EndTransactionRequest, EndTransactionResponse>(
            Transactions, new(Id, producer, epoch, Commit: isWhole && site.Random.Chance(850)));
        site.World.Statistics.Transactions += ended.IsOk && ended.Body.IsCommitted ? 1 : 0;
        await site.PauseAsync(pauseMsMax);
    }

    private async Task<bool> TryTransformAsync(WorkloadRecord[] inputs) =>
        inputs.Length > 0 && await ProduceAsync(Results, inputs.Select(static one => one.Number)) == ErrorCode.None;

    private Task<Answer<TResponse>> CallAsync<TRequest, TResponse>(TopicPartition leaderOf, TRequest request)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse> => _isStopped
        ? Task.FromResult(new Answer<TResponse>(ErrorCode.ShuttingDown, "The application has stopped."))
        : site.CallAsync<TRequest, TResponse>(site.LeaderOf(leaderOf), request);

    private static Dictionary<long, WorkloadRecord> Decode(IReadOnlyList<ReadOnlySequence<byte>> batches)
    {
        Dictionary<long, WorkloadRecord> records = [];
        foreach (var batch in batches)
        {
            WorkloadRecord.Read(batch.First, records);
        }

        return records;
    }
}
