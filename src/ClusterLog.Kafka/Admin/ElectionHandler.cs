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
    private readonly PreferredLeaders _preferred = new(services);

    public async Task<ElectLeadersResponse> ElectAsync(KafkaRequest request, ElectLeadersRequest body)
    {
        var (error, message, snapshot) = await request.CallAsync(
            KafkaErrors.OfCluster,
            call => Task.FromResult(Enum.IsDefined(body.Type)
                ? _assignments.Read(call, AclOperation.Alter)
                : throw new KafkaErrorException(KafkaError.InvalidRequest, $"Election type {body.Type} is unknown.")));
        var wanted = body.Topics is null ? ListNeeded(snapshot, body.Type) : NamedPartitions.Flatten(body.Topics);
        var elections = await wanted.MapAsync(async key => (Key: key, Outcome: snapshot is null
            ? new Outcome<PartitionInfo>(error, message, null)
            : await request.CallAsync(KafkaErrors.OfCluster, call => BeginAsync(call, key, body))));

        var (timeout, started) = (services.AdminTimeout(body.TimeoutMs), services.Time.GetTimestamp());
        await _preferred.WaitForPreferredAsync(
            [.. elections.Select(static one => one.Outcome.Value).OfType<PartitionInfo>()],
            timeout < WaitMax ? timeout : WaitMax,
            request.Connection.Closed);
        request.Waited += services.Time.GetElapsedTime(started);

        var topics =
            from election in elections
            group Conclude(election.Key.Partition, election.Outcome) by election.Key.Topic into topic
            select new PartitionResults(topic.Key, [.. topic]);
        return new(request.ThrottleMs, error, [.. topics]);
    }

    // Kafka leaves out the partitions that need no election, unless the request names them.
    private IEnumerable<(string Topic, int Partition)> ListNeeded(MetadataSnapshot? snapshot, ElectionType type) =>
        from partition in snapshot?.ByGroup.Values ?? []
        where !partition.IsInternal && IsNeeded(partition, type)
        where type != ElectionType.Preferred || !_preferred.IsOutsideLeaderRacks(partition)
        select (partition.Topic, partition.Partition);

    private bool IsNeeded(PartitionInfo partition, ElectionType type)
    {
        var leader = services.Leaders.LeaderOf(partition.Group).Leader;
        return leader.IsNone
            || !services.Health!.Sync.Table.IsUp(leader.Value)
            || (type == ElectionType.Preferred && !_preferred.IsLedByPreferred(partition));
    }

    private async Task<PartitionInfo> BeginAsync(
        KafkaCall call, (string Topic, int Partition) key, ElectLeadersRequest body)
    {
        var partition = _assignments.Find(call, key.Topic, key.Partition);
        if (!IsNeeded(partition, body.Type))
        {
            throw new KafkaErrorException(KafkaError.ElectionNotNeeded, $"{partition} needs no election.");
        }

        if (body.Type == ElectionType.Unclean)
        {
            throw new KafkaErrorException(
                KafkaError.EligibleLeadersNotAvailable,
                $"{partition} elects a leader once a majority of its replicas is up. There are no unclean elections.");
        }

        if (_preferred.IsOutsideLeaderRacks(partition))
        {
            throw new KafkaErrorException(
                KafkaError.PreferredLeaderNotAvailable,
                $"Broker {partition.Replicas[0].Value} cannot lead {partition}: it is outside the topic's leader "
                + "racks. Change leader.racks first.");
        }

        if (!_preferred.CanPreferredLead(partition))
        {
            throw new KafkaErrorException(
                KafkaError.PreferredLeaderNotAvailable,
                $"Broker {partition.Replicas[0].Value} cannot lead {partition}: it is down, behind, full or draining.");
        }

        await _assignments.ElectPreferredAsync(call, partition, body.TimeoutMs);
        return partition;
    }

    private PartitionResults.Partition Conclude(int index, Outcome<PartitionInfo> begun) =>
        begun.Value is { } partition && !_preferred.IsLedByPreferred(partition)
            ? new(index, KafkaError.RequestTimedOut, $"The leadership of {partition} is still being transferred.")
            : new(index, begun.Error, begun.Message);
}
