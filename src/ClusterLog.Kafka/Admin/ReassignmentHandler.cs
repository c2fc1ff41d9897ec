using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Admin;

/// <summary>Starts, cancels and lists partition moves.</summary>
internal sealed class ReassignmentHandler(ClientServices services)
{
    private readonly AssignmentService _assignments = new(services);
    private readonly MoveService _moves = new(services);

    /// <summary>Kafka lists the target's brokers, and then those that a move has yet to remove.</summary>
    public static int[] ReplicasOf(PartitionInfo partition) => [.. TargetOf(partition).Union(partition.MovesFrom)];

    public async Task<ListPartitionReassignmentsResponse> ListAsync(
        KafkaRequest request, ListPartitionReassignmentsRequest body)
    {
        var (error, message, snapshot) = await ReadAsync(request, AclOperation.Describe);
        var wanted = body.Topics is null ? null : NamedPartitions.Flatten(body.Topics).ToHashSet();

        // A cancelled move neither adds nor removes a broker, and is over for Kafka's tools.
        var topics =
            from partition in snapshot?.ByGroup.Values ?? []
            where partition.IsMoving && wanted?.Contains((partition.Topic, partition.Partition)) != false
            let move = Describe(partition)
            where move.Adding.Length + move.Removing.Length > 0
            orderby move.Index
            group move by partition.Topic into topic
            select new ListPartitionReassignmentsResponse.Topic(topic.Key, [.. topic]);
        return new(request.ThrottleMs, error, message, [.. topics]);
    }

    public async Task<AlterPartitionReassignmentsResponse> AlterAsync(
        KafkaRequest request, AlterPartitionReassignmentsRequest body)
    {
        var (error, message, _) = await ReadAsync(request, AclOperation.Alter);
        var topics = new List<PartitionResults>();
        foreach (var topic in body.Topics)
        {
            topics.Add(new(topic.Name, await topic.Partitions.MapAsync(async partition =>
            {
                var outcome = error == KafkaError.None
                    ? await request.RunAsync(ErrorOf, call => AlterAsync(call, topic.Name, partition, body))
                    : new(error, message, false);
                return new PartitionResults.Partition(partition.Index, outcome.Error, outcome.Message);
            })));
        }

        return new(request.ThrottleMs, body.AllowCountChange, error, message, [.. topics]);
    }

    private static KafkaError ErrorOf(ErrorCode code) => code switch
    {
        ErrorCode.NotMoving => KafkaError.NoReassignmentInProgress,
        ErrorCode.InvalidReplicaCount or ErrorCode.InvalidArgument => KafkaError.InvalidReplicaAssignment,
        _ => KafkaErrors.OfCluster(code),
    };

    private static IEnumerable<int> TargetOf(PartitionInfo partition) =>
        partition.Replicas.Select(static replica => replica.Value);

    private static ListPartitionReassignmentsResponse.Partition Describe(PartitionInfo partition) => new(
        partition.Partition,
        ReplicasOf(partition),
        [.. TargetOf(partition).Except(partition.MovesFrom)],
        [.. partition.MovesFrom.Except(TargetOf(partition))]);

    private Task<Outcome<MetadataSnapshot>> ReadAsync(KafkaRequest request, AclOperation operation) =>
        request.CallAsync(KafkaErrors.OfCluster, call => Task.FromResult(_assignments.Read(call, operation)));

    private Task AlterAsync(
        KafkaCall call,
        string topic,
        AlterPartitionReassignmentsRequest.Partition wanted,
        AlterPartitionReassignmentsRequest body)
    {
        if (wanted.Replicas is not { } brokers)
        {
            return _moves.MoveAsync(call, topic, wanted.Index, [], body.TimeoutMs);
        }

        if (!body.AllowCountChange && services.Metadata.Snapshot.FindPlaced(topic, wanted.Index) is { } partition
            && partition.Replicas.Length != brokers.Length)
        {
            throw new KafkaErrorException(
                KafkaError.InvalidReplicationFactor,
                $"The replica count of {partition} would change from {partition.Replicas.Length} to {brokers.Length}.");
        }

        return _assignments.ReassignAsync(call, topic, wanted.Index, [.. brokers], body.TimeoutMs);
    }
}
