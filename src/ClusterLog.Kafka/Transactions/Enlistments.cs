using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Transactions;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Kafka.Transactions;

/// <summary>
/// With transaction version 2, a Produce request adds its partitions to the transaction. This remembers those that one
/// connection has added in the current epoch, so that only a first batch waits for the coordinator. Used in request
/// order.
/// </summary>
internal sealed class Enlistments(ClientServices services)
{
    private const int Version2Since = 12;

    private static readonly TimeSpan BackToBack = TimeSpan.FromSeconds(2);

    private readonly TransactionService _transactions = new(services);
    private readonly HashSet<GroupId> _added = [];
    private ProducerEpoch _producer = ProducerEpoch.None;
    private (long ProducerId, long At) _lastEnd = (-1, 0);

    /// <summary>Returns whether the producer has ended another transaction just before, so more will follow.</summary>
    public bool OnEnd(long producerId)
    {
        var previous = _lastEnd;
        _lastEnd = (producerId, services.Time.GetTimestamp());
        return previous.ProducerId == producerId && services.Time.GetElapsedTime(previous.At) < BackToBack;
    }

    /// <summary>Returns the error for all batches of the request if their partitions cannot be added.</summary>
    public async ValueTask<Outcome<bool>> AddAsync(KafkaRequest request, ProduceRequest body)
    {
        if (request.Version < Version2Since || string.IsNullOrEmpty(body.TransactionalId))
        {
            return default;
        }

        // The client may have seen the new feature level at another broker. Below it, clients add partitions first.
        var snapshot = services.Metadata.Snapshot;
        if (!_transactions.HasVersion2 && !FeatureGate.IsAboutToRise(FeatureLevel.Failover, snapshot))
        {
            return default;
        }

        return await request.RunAsync(ErrorOf, async call =>
        {
            var missing = FindMissing(call, body);
            if (missing.Count > 0)
            {
                await _transactions.EnlistAsync(call, body.TransactionalId, _producer, missing);
                _added.UnionWith(missing);
            }
        });
    }

    private static KafkaError ErrorOf(ErrorCode code) => code switch
    {
        ErrorCode.AccessDenied => KafkaError.TransactionalIdAuthorizationFailed,
        ErrorCode.UnknownTransaction => KafkaError.InvalidProducerIdMapping,
        _ => ErrorCodes.IsTransient(code) ? KafkaError.NotEnoughReplicas : KafkaErrors.OfTopic(code),
    };

    private HashSet<GroupId> FindMissing(KafkaCall call, ProduceRequest body)
    {
        HashSet<GroupId> missing = [];
        foreach (var topic in body.Topics)
        {
            foreach (var partition in topic.Partitions.Where(static one => one.Records.Length >= KafkaBatchHeader.Size))
            {
                var (id, epoch) = KafkaBatchHeader.ProducerOf(partition.Records.Span);
                if (new ProducerEpoch(id, epoch) != _producer)
                {
                    _producer = new(id, epoch);
                    _added.Clear();
                    missing.Clear();
                }

                if (Find(call, new(topic.Name, partition.Index)) is { } group && !_added.Contains(group))
                {
                    missing.Add(group);
                }
            }
        }

        return missing;
    }

    private GroupId? Find(KafkaCall call, PartitionKey key)
    {
        try
        {
            return _transactions.FindParticipant(call, key, AclOperation.Write).Group;
        }
        catch (BrokerException error) when (error.Code is ErrorCode.AccessDenied or ErrorCode.InvalidTopicName
            or ErrorCode.UnknownTopic or ErrorCode.UnknownPartition)
        {
            // Its batch fails with the same error, and the other partitions' need not.
            return null;
        }
    }
}
