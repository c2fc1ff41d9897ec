using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Admin;

/// <summary>Describes the metadata group as Kafka's controller quorum. An offset is a Raft index.</summary>
internal sealed class QuorumHandler(ClientServices services)
{
    public const string MetadataTopic = "__cluster_metadata";

    private readonly ClusterStateService _cluster = new(services);

    public async Task<DescribeQuorumResponse> DescribeAsync(KafkaRequest request, DescribeQuorumRequest body)
    {
        var (error, message, quorum) = await request.CallAsync(KafkaErrors.OfCluster, _cluster.DescribeQuorumAsync);
        if (quorum is null)
        {
            return new(error, message, [], []);
        }

        if (body.Topics is not [{ Name: MetadataTopic, Partitions: [{ Index: 0 }] }])
        {
            return new(KafkaError.None, null, Array.ConvertAll(body.Topics, Unknown), []);
        }

        var now = services.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var members = quorum.Members.OrderBy(static member => member.Broker)
            .ToLookup(static member => member.IsVoter, member => Describe(member, quorum, now));
        var partition = new DescribeQuorumResponse.Partition(
            0,
            KafkaError.None,
            null,
            quorum.Members[0].Broker,
            int.CreateSaturating(quorum.Term),
            quorum.CommitIndex,
            [.. members[true]],
            [.. members[false]]);
        var nodes = members[true].Select(static voter => voter.Id).Distinct().Select(NodeOf);
        return new(KafkaError.None, null, [new(MetadataTopic, [partition])], [.. nodes]);
    }

    private static DescribeQuorumResponse.Topic Unknown(DescribeQuorumRequest.Topic topic) => new(
        topic.Name,
        [
            .. topic.Partitions.Select(static partition => new DescribeQuorumResponse.Partition(
                partition.Index, KafkaError.UnknownTopicOrPartition, null, -1, -1, -1, [], [])),
        ]);

    // The leader keeps no times of contact, so a member is either current or unknown (-1).
    private static DescribeQuorumResponse.Replica Describe(QuorumMember member, QuorumState quorum, long now) => new(
        member.Broker,
        Guid.Empty,
        member.LastIndex,
        member.KeepsUp ? now : -1,
        member.KeepsUp && member.LastIndex >= quorum.CommitIndex ? now : -1);

    private DescribeQuorumResponse.Node NodeOf(int broker)
    {
        var peerAddress = services.Metadata.Snapshot.Brokers.GetValueOrDefault(broker)?.PeerAddress;
        return ListenAddress.TryParse(peerAddress, out var address)
            ? new(broker, [new("PEER", address.Host, unchecked((short)address.Port))])
            : new(broker, []);
    }
}
