using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Admin;

/// <summary>Elects preferred leaders. An unclean election never happens, because it could lose records.</summary>
internal sealed class ElectionHandler(ClientServices services)
{
    /// <summary>Below the clients' default request timeout. The transfers go on after it.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    private readonly AssignmentService _assignments = new(services);

    public async Task<ElectLeadersResponse> ElectAsync(KafkaRequest request, ElectLeadersRequest body)
    {
        var (error, message, snapshot) = await request.CallAsync(
            KafkaErrors.OfCluster,
            call => Task.FromResult(Enum.IsDefined(body.Type)
                ? _assignments.Read(call, AclOperation.Alter)
                : throw new KafkaErrorException(KafkaError.InvalidRequest, $"Election type {body.Type} is unknown.")));
        var wanted = body.Topics is null ? ListAll(snapshot) : NamedPartitions.Flatten(body.Topics);
        var elections = await wanted.MapAsync(async key => (Key: key, Outcome: snapshot is null
            ? new Outcome<PartitionInfo>(error, message, null)
            : await request.CallAsync(KafkaErrors.OfCluster, call => BeginAsync(call, snapshot, key, body))));

        var (timeout, started) = (services.AdminTimeout(body.TimeoutMs), services.Time.GetTimestamp());
        await _assignments.WaitForPreferredAsync(
            [.. elections.Select(static one => one.Outcome.Value).OfType<PartitionInfo>()],
            timeout < WaitMax ? timeout : WaitMax,
            request.Connection.Closed);
        request.Waited += services.Time.GetElapsedTime(started);

        // Kafka leaves out the partitions that need no election, unless the request names them.
        var topics =
            from election in elections
            where body.Topics is not null || election.Outcome.Error != KafkaError.ElectionNotNeeded
            group Conclude(election.Key.Partition, election.Outcome) by election.Key.Topic into topic
            select new PartitionResults(topic.Key, [.. topic]);
        return new(request.ThrottleMs, error, [.. topics]);
    }

    private static IEnumerable<(string Topic, int Partition)> ListAll(MetadataSnapshot? snapshot) =>
        from partition in snapshot?.ByGroup.Values ?? []
        where !partition.IsInternal
        select (partition.Topic, partition.Partition);

    private async Task<PartitionInfo> BeginAsync(
        KafkaCall call, MetadataSnapshot snapshot, (string Topic, int Partition) key, ElectLeadersRequest body)
    {
        var partition = _assignments.Find(snapshot, key.Topic, key.Partition);
        var leader = services.Leaders.LeaderOf(partition.Group).Leader;
        if (body.Type == ElectionType.Unclean && (leader.IsNone || !services.Health!.Sync.Table.IsUp(leader.Value)))
        {
            throw new KafkaErrorException(
                KafkaError.EligibleLeadersNotAvailable,
                $"{partition} elects a leader once a majority of its replicas is up. There are no unclean elections.");
        }

        if (body.Type == ElectionType.Unclean || _assignments.IsLedByPreferred(partition))
        {
            throw new KafkaErrorException(KafkaError.ElectionNotNeeded, $"Broker {leader.Value} leads {partition}.");
        }

        if (!_assignments.CanPreferredLead(partition))
        {
            throw new KafkaErrorException(
                KafkaError.PreferredLeaderNotAvailable,
                $"Broker {partition.Replicas[0].Value} cannot lead {partition}: it is down, behind, full or draining.");
        }

        await _assignments.ElectPreferredAsync(call, partition, body.TimeoutMs);
        return partition;
    }

    private PartitionResults.Partition Conclude(int index, Outcome<PartitionInfo> begun) =>
        begun.Value is { } partition && !_assignments.IsLedByPreferred(partition)
            ? new(index, KafkaError.RequestTimedOut, $"The leadership of {partition} is still being transferred.")
            : new(index, begun.Error, begun.Message);
}
