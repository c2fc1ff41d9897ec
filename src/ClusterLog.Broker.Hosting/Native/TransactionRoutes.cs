using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Transactions;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The rows of <see cref="ApiTable"/> for transactions.</summary>
internal static class TransactionRoutes
{
    public static ApiRoute[] Of(TransactionService transactions) =>
    [
        ApiRoute.Async<InitTransactionRequest>(async (request, body) =>
        {
            var (id, epoch) = await transactions.InitAsync(request, body.Id, body.TimeoutMs, body.Nonce, isKafka: false);
            request.Succeed(new InitTransactionResponse(id, epoch));
        }),
        ApiRoute.Command<AddToTransactionRequest, AddToTransactionResponse>((request, body) =>
            transactions.AddAsync(request, body.Id, new(body.ProducerId, body.Epoch), ToKeys(body.Written), ToKeys(body.Acked), body.Groups)),
        ApiRoute.Async<EndTransactionRequest>(async (request, body) =>
        {
            var producer = new ProducerEpoch(body.ProducerId, body.Epoch);
            var (state, isNextOpen) = body.Commit && body.Chain
                ? await transactions.CommitAndChainAsync(request, body.Id, producer)
                : (await transactions.DecideAsync(request, body.Id, producer, body.Commit), false);
            var isFenced = state.Producer.Id != producer.Id;
            request.Succeed(new EndTransactionResponse(state.HasCommitted(producer), isFenced)
            {
                HasNext = state.WasChainedBy(producer),
                IsNextOpen = isNextOpen,
            });
        }),
        ApiRoute.Async<ListTransactionsRequest>(async (request, _) =>
        {
            var (coordinators, led, states) = await transactions.ListAsync(request);
            request.Succeed(new ListTransactionsResponse(coordinators, led, [.. states.Select(state => ToListed(request, state))]));
        }),
        ApiRoute.Command<AbortTransactionRequest, AbortTransactionResponse>((request, body) => transactions.AbortAsync(request, body.Id, body.Number)),
    ];

    public static ProducerEpoch? ToProducer(this TransactionRef? transaction) => transaction is var (id, epoch) ? new(id, epoch) : null;

    private static IEnumerable<PartitionKey> ToKeys(IReadOnlyList<TopicPartitions> topics) =>
        topics.SelectMany(static topic => topic.Partitions.Select(partition => new PartitionKey(topic.Topic, partition)));

    private static ListedTransaction ToListed(ClientRequest request, TransactionState state)
    {
        var phase = state switch
        {
            { Active: { } active } when active.IsCommitting() => TransactionPhase.Committing,
            { Active.IsCommitted: false } => TransactionPhase.Aborting,
            { Active: not null } => TransactionPhase.Open,
            { Last.IsCommitted: true } => TransactionPhase.Committed,
            _ => state.Last.Producer == ProducerEpoch.None ? TransactionPhase.Empty : TransactionPhase.Aborted,
        };
        var ageMs = request.Services.Clock.LatestMs - state.Active?.StartedAt;
        var participants = (state.Active?.Participants ?? [])
            .Select(group => request.Services.Metadata.Snapshot.ByGroup.GetValueOrDefault(group)).OfType<PartitionInfo>()
            .Where(partition => partition.IsInternal || request.Access.CanSee(AclResourceType.Topic, partition.Topic))
            .Select(static partition => partition.ToString());
        return new(
            state.Id, state.Producer.Id, state.Producer.Epoch, phase, state.TimeoutMs, state.Active?.Number ?? 0, Math.Max(0, ageMs ?? 0), [.. participants]);
    }
}
