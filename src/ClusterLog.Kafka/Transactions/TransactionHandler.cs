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

/// <summary>
/// Producer ids and transactions. With transaction version 2 (KIP-890) each transaction has its own epoch. Otherwise an
/// epoch lasts until the producer initializes again.
/// </summary>
internal sealed class TransactionHandler(ClientServices services)
{
    /// <summary>The first version of EndTxn and TxnOffsetCommit that means transaction version 2.</summary>
    private const int Version2Since = 5;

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
        if (error != KafkaError.TransactionalIdAuthorizationFailed)
        {
            error = request.Version >= Version2Since ? await EnlistGroupAsync(request, body) : KafkaError.None;
        }

        if (error != KafkaError.None)
        {
            return new(request.ThrottleMs, Array.ConvertAll(topics, topic => new TopicErrors(
                topic.Name, Array.ConvertAll(topic.Partitions, one => new PartitionError(one.Partition, error)))));
        }

        var response = await _offsets.CommitAsync(request, new(body.Group, body.Generation, body.MemberId, body.InstanceId, -1, topics), new(body.ProducerId, body.Epoch));
        return new(response.ThrottleMs, response.Topics);
    }

    public async Task<EndTxnResponse> EndAsync(KafkaRequest request, EndTxnRequest body)
    {
        var producer = new ProducerEpoch(body.ProducerId, body.Epoch);
        var bumps = request.Version >= Version2Since;
        var offersNext = request.Connection.Enlistments.OnEnd(producer.Id);
        var (error, _, state) = await request.CallAsync(ErrorsOf(request), call => bumps
            ? _transactions.EndAndBumpAsync(call, body.Id, producer, body.Commits, offersNext)
            : _transactions.DecideAsync(call, body.Id, producer, body.Commits));
        if (error == KafkaError.None && state!.Last.IsCommitted != body.Commits)
        {
            // A commit after a timeout fails in the same way in both versions.
            error = bumps && body.Commits ? KafkaError.ProducerFenced : KafkaError.InvalidTxnState;
        }

        var next = error == KafkaError.None ? state!.Producer : ProducerEpoch.None;
        return new(request.ThrottleMs, error, next.Id, (short)next.Epoch);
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

    private async Task<KafkaError> EnlistGroupAsync(KafkaRequest request, TxnOffsetCommitRequest body)
    {
        var (error, _, _) = await request.RunAsync(ErrorOf, async call =>
        {
            var group = await _transactions.FindGroupAsync(call, body.Group);
            await _transactions.EnlistAsync(call, body.Id, new(body.ProducerId, body.Epoch), [group]);
        });
        return error;

        static KafkaError ErrorOf(ErrorCode code) => code switch
        {
            ErrorCode.AccessDenied => KafkaError.GroupAuthorizationFailed,
            ErrorCode.UnknownTransaction => KafkaError.InvalidProducerIdMapping,
            _ => ErrorCodes.IsTransient(code) ? KafkaError.CoordinatorNotAvailable : KafkaErrors.OfTopic(code),
        };
    }

    private Task<ProducerEpoch> InitTransactionalAsync(KafkaCall call, string id, InitProducerIdRequest body) =>
        body.TimeoutMs >= 1 && body.TimeoutMs <= _transactions.TimeoutMsMax
            ? _transactions.InitAsync(call, id, body.TimeoutMs, body.ProducerId, isKafka: true)
            : throw new KafkaErrorException(
                KafkaError.InvalidTransactionTimeout,
                $"The timeout must be 1 to {_transactions.TimeoutMsMax} ms (Limits.TransactionTimeoutMax).");
}
