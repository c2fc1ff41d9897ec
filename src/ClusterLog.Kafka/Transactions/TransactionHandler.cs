using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Producing;
using ClusterLog.Broker.Services.Transactions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Transactions;

/// <summary>Producer ids and transactions. An epoch lasts until the producer initializes again, as in Kafka before KIP-890's second part.</summary>
internal sealed class TransactionHandler(ClientServices services)
{
    private readonly TransactionService _transactions = new(services);
    private readonly ProduceService _produce = new(services);
    private readonly GroupOffsetHandler _offsets = new(new(services));

    public async Task<InitProducerIdResponse> InitAsync(KafkaRequest request, InitProducerIdRequest body)
    {
        var (error, _, producer) = body.TransactionalId is { } id
            ? await request.CallAsync(ErrorsOf(request, fencedSince: 4), call => InitTransactionalAsync(call, id, body))
            : await request.CallAsync(
                static code => ErrorCodes.IsTransient(code) ? KafkaError.CoordinatorLoadInProgress : KafkaErrors.OfCluster(code),
                call => Task.FromResult(new ProducerEpoch(_produce.InitProducer(call, call.Caller.ClientName).Value, 0)));
        return error == KafkaError.None ? new(request.ThrottleMs, error, producer.Id, (short)producer.Epoch) : new(request.ThrottleMs, error, -1, -1);
    }

    /// <summary>Adds all partitions or none.</summary>
    public async Task<TxnPartitionsResponse> AddPartitionsAsync(KafkaRequest request, AddPartitionsToTxnRequest body)
    {
        PartitionKey[] keys = [.. body.Topics.SelectMany(static topic => topic.Partitions, static (topic, index) => new PartitionKey(topic.Name, index))];
        var checks = await keys.MapAsync(key => request.CallAsync(
            static code => ErrorCodes.IsTransient(code) ? KafkaError.CoordinatorLoadInProgress : KafkaErrors.OfTopic(code),
            call => Task.FromResult(_transactions.FindParticipant(call, key, AclOperation.Write))));
        var error = checks.Any(static check => check.Error != KafkaError.None)
            ? KafkaError.OperationNotAttempted
            : (await request.RunAsync(ErrorsOf(request), call => _transactions.AddAsync(call, body.Id, new(body.ProducerId, body.Epoch), keys, [], []))).Error;
        var errors = new Queue<KafkaError>(checks.Select(check => check.Error == KafkaError.None ? error : check.Error));
        return new(request.ThrottleMs, Array.ConvertAll(body.Topics, topic =>
            new TopicErrors(topic.Name, Array.ConvertAll(topic.Partitions, index => new PartitionError(index, errors.Dequeue())))));
    }

    public async Task<TxnResponse> AddOffsetsAsync(KafkaRequest request, AddOffsetsToTxnRequest body)
    {
        var (error, _, _) = await request.RunAsync(ErrorsOf(request), call => _transactions.AddAsync(call, body.Id, new(body.ProducerId, body.Epoch), [], [], [body.Group]));
        var isGroupDenied = error == KafkaError.TransactionalIdAuthorizationFailed
            && new KafkaCall(request).Access.Allows(AclResourceType.TransactionalId, body.Id, AclOperation.Write);
        return new(request.ThrottleMs, isGroupDenied ? KafkaError.GroupAuthorizationFailed : error);
    }

    public async Task<TxnPartitionsResponse> CommitOffsetsAsync(KafkaRequest request, TxnOffsetCommitRequest body)
    {
        var topics = Array.ConvertAll(body.Topics, static topic => new CommitTopic(
            topic.Name, Array.ConvertAll(topic.Partitions, static one => new CommitPartition(one.Index, one.Offset, one.LeaderEpoch, -1, one.Metadata))));
        var (error, _, _) = await request.RunAsync(
            ErrorsOf(request), call => _transactions.FindCoordinatorAsync(call, body.Id, AclOperation.Write).AsTask());
        if (error == KafkaError.TransactionalIdAuthorizationFailed)
        {
            return new(request.ThrottleMs, Array.ConvertAll(topics, topic => new TopicErrors(
                topic.Name, Array.ConvertAll(topic.Partitions, one => new PartitionError(one.Partition, error)))));
        }

        var response = await _offsets.CommitAsync(request, new(body.Group, body.Generation, body.MemberId, body.InstanceId, -1, topics), new(body.ProducerId, body.Epoch));
        return new(response.ThrottleMs, response.Topics);
    }

    public async Task<TxnResponse> EndAsync(KafkaRequest request, EndTxnRequest body)
    {
        var (error, _, isCommitted) = await request.CallAsync(
            ErrorsOf(request), call => _transactions.EndAsync(call, body.Id, new(body.ProducerId, body.Epoch), body.Commits));
        return new(request.ThrottleMs, error == KafkaError.None && isCommitted != body.Commits ? KafkaError.InvalidTxnState : error);
    }

    public static Func<ErrorCode, KafkaError> ErrorsOf(KafkaRequest request, int fencedSince = 2) => code => code switch
    {
        ErrorCode.ProducerFenced => request.Version >= fencedSince ? KafkaError.ProducerFenced : KafkaError.InvalidProducerEpoch,
        ErrorCode.TransactionNotOpen => KafkaError.InvalidTxnState,
        ErrorCode.UnknownTransaction => KafkaError.InvalidProducerIdMapping,
        ErrorCode.AccessDenied => KafkaError.TransactionalIdAuthorizationFailed,
        ErrorCode.TooManyRequests => KafkaError.ConcurrentTransactions,
        _ => ErrorCodes.IsTransient(code) ? KafkaError.NotCoordinator : KafkaErrors.OfTopic(code),
    };

    private Task<ProducerEpoch> InitTransactionalAsync(KafkaCall call, string id, InitProducerIdRequest body) =>
        body.TimeoutMs >= 1 && body.TimeoutMs <= _transactions.TimeoutMsMax
            ? _transactions.InitAsync(call, id, body.TimeoutMs, body.ProducerId, isKafka: true)
            : throw new KafkaErrorException(
                KafkaError.InvalidTransactionTimeout,
                $"The timeout must be 1 to {_transactions.TimeoutMsMax} ms (Limits.TransactionTimeoutMax).");
}
