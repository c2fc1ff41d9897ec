using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.Services.Transactions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Transactions;

/// <summary>The APIs with which tools, and Flink's recovery, find producers and their transactions.</summary>
internal sealed class TransactionAdminHandler(ClientServices services)
{
    /// <summary>
    /// Maximum producers without an open transaction in one response. Flink gets a new producer id for each
    /// checkpoint, and sends all that it is told back in one ListTransactions request, whose size is limited.
    /// </summary>
    private const int IdleProducersMax = 5_000;

    private static readonly string[] States =
    [
        "Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort", "Dead",
        "PrepareEpochFence",
    ];

    private readonly TransactionInspector _inspector = new(services);

    public async Task<DescribeProducersResponse> DescribeProducersAsync(
        KafkaRequest request, DescribeProducersRequest body)
    {
        var partitions = body.Topics.Sum(static topic => topic.Partitions.Length);
        var idleMax = Math.Max(1, IdleProducersMax / Math.Max(1, partitions));

        // Each partition is listed once, because that is work on its shard.
        var topics = body.Topics.GroupBy(static topic => topic.Name, static topic => topic.Partitions);
        return new(request.ThrottleMs, await topics.MapAsync(async topic =>
        {
            var keys = topic.SelectMany(static all => all).Distinct().Select(one => new PartitionKey(topic.Key, one));
            return new DescribeProducersResponse.Topic(topic.Key, await keys.MapAsync(ListProducersAsync));
        }));

        async Task<DescribeProducersResponse.Partition> ListProducersAsync(PartitionKey key)
        {
            var (error, message, producers) = await request.CallAsync(
                KafkaErrors.OfPartition, call => _inspector.ListProducersAsync(call, key, idleMax));
            return new(key.Partition, error, message, [.. (producers ?? []).Select(ToKafka)]);
        }
    }

    public async Task<DescribeTransactionsResponse> DescribeAsync(
        KafkaRequest request, DescribeTransactionsRequest body) =>
        new(request.ThrottleMs, await body.Ids.Distinct().MapAsync(async id =>
        {
            var (error, _, described) = await request.CallAsync(TransactionHandler.ErrorsOf(request), async call =>
                await _inspector.DescribeAsync(call, id) is { } state ? Describe(call, state) : null);
            var failure = error == KafkaError.None ? KafkaError.TransactionalIdNotFound : error;
            return described ?? new(failure, id, "", 0, 0, 0, 0, []);
        }));

    public async Task<ListTransactionsResponse> ListAsync(KafkaRequest request, ListTransactionsRequest body)
    {
        var (error, _, listed) = await request.CallAsync(ErrorOf, async call =>
        {
            var pattern = ParsePattern(body.IdPattern);
            return Filter(await _inspector.ListAsync(call), body, pattern).ToArray();
        });
        return new(request.ThrottleMs, error, [.. body.States.Except(States)], listed ?? []);

        static KafkaError ErrorOf(ErrorCode code) =>
            ErrorCodes.IsTransient(code) ? KafkaError.CoordinatorLoadInProgress : KafkaErrors.OfCluster(code);
    }

    /// <summary>Always fails; see <see cref="TransactionInspector.RefuseMarker"/>.</summary>
    public static async Task<WriteTxnMarkersResponse> WriteMarkersAsync(
        KafkaRequest request, WriteTxnMarkersRequest body)
    {
        var (error, _, _) = await request.RunAsync(
            KafkaErrors.OfCluster, static call => throw TransactionInspector.RefuseMarker(call));
        return new(Array.ConvertAll(body.Markers, marker =>
            new WriteTxnMarkersResponse.Marker(marker.ProducerId, Array.ConvertAll(marker.Topics, Fail))));

        TopicErrors Fail(NamedPartitions topic) =>
            new(topic.Name, Array.ConvertAll(topic.Partitions, index => new PartitionError(index, error)));
    }

    private static DescribeProducersResponse.Producer ToKafka(ActiveProducer one) => new(
        one.Producer.Id,
        one.Producer.Epoch,
        one.LastSequence,
        one.LastTimestamp ?? -1,
        CoordinatorEpoch: -1,
        one.OpenFrom ?? -1);

    private DescribeTransactionsResponse.Transaction Describe(KafkaCall call, TransactionState state) => new(
        KafkaError.None,
        state.Id,
        StateOf(state),
        state.TimeoutMs,
        state.Active?.StartedAt ?? -1,
        state.Producer.Id,
        short.CreateSaturating(state.Producer.Epoch),
        [
            .. _inspector.PartitionsOf(call, state)
                .GroupBy(static partition => partition.Topic, static partition => partition.Partition)
                .Select(static topic => new NamedPartitions(topic.Key, [.. topic.Order()])),
        ]);

    private IEnumerable<ListTransactionsResponse.Transaction> Filter(
        TransactionState[] all, ListTransactionsRequest filter, Func<string, bool>? pattern)
    {
        var (states, ids, now) = (filter.States.ToHashSet(), filter.ProducerIds.ToHashSet(), services.Clock.LatestMs);
        foreach (var state in all)
        {
            // Tools filter by the ids from DescribeProducers, hashed for logged-in users, and expect them back.
            var id = state.Active?.Producer.Id is { } stored && ids.Contains(stored) ? stored : state.Producer.Id;
            if ((ids.Count == 0 || ids.Contains(id))
                && (states.Count == 0 || states.Contains(StateOf(state)))
                && (filter.DurationMs < 0 || now - state.Active?.StartedAt > filter.DurationMs)
                && pattern?.Invoke(state.Id) != false)
            {
                yield return new(state.Id, id, StateOf(state));
            }
        }
    }

    private static Func<string, bool>? ParsePattern(string? pattern)
    {
        try
        {
            return string.IsNullOrEmpty(pattern) ? null : TopicRegexCache.Parse(pattern);
        }
        catch (BrokerException)
        {
            throw new KafkaErrorException(KafkaError.InvalidRegularExpression, "The id pattern is invalid.");
        }
    }

    private static string StateOf(TransactionState state) => state switch
    {
        { Active.IsCommitted: true } => "PrepareCommit",
        { Active.IsCommitted: false } => "PrepareAbort",
        { Active: not null } => "Ongoing",
        _ when state.Last.Producer.Id != state.Producer.Id => "Empty",
        _ => state.Last.IsCommitted ? "CompleteCommit" : "CompleteAbort",
    };
}
