using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Kafka.Groups;

/// <summary>ConsumerGroupHeartbeat (KIP-848).</summary>
internal sealed class ConsumerGroupHandler(ConsumerGroupService groups)
{
    public async Task<ConsumerGroupHeartbeatResponse> HeartbeatAsync(KafkaRequest request, ConsumerGroupHeartbeatRequest body)
    {
        // From version 1, the client chooses its id.
        var id = request.Version == 0 && body is { MemberEpoch: 0, MemberId: "" } ? Guid.NewGuid().ToString() : body.MemberId;
        var (error, message, assignment) = await request.CallGroupAsync(call => groups.HeartbeatAsync(call, Validate(body with { MemberId = id })));
        var intervalMs = GroupSettings.Of(request.Services.Metadata.Snapshot, body.Group)
            .ConsumerTiming(request.Services.Options.Groups.KafkaSession).IntervalMs;
        if (assignment is null)
        {
            // This API reports a group of another protocol as not found.
            error = error == KafkaError.InconsistentGroupProtocol ? KafkaError.GroupIdNotFound : error;
            return new(request.ThrottleMs, error, message, id, body.MemberEpoch, intervalMs, null);
        }

        // Every response has the assignment, so a lost one needs no recovery.
        var topics = assignment.Assignment.GroupBy(
            static one => one.TopicId, static one => one.Partition, static (topic, partitions) => new PartitionsById(topic, [.. partitions]));
        var epoch = ConsumerMember.Narrow(assignment.MemberEpoch);
        return new(request.ThrottleMs, error, null, id, epoch, intervalMs, new([.. topics]));
    }

    private static ConsumerHeartbeat Validate(ConsumerGroupHeartbeatRequest body) => body switch
    {
        { Group: "" } or { MemberId: "" } or { InstanceId: "" } => throw Invalid("Group, member and instance ids must not be empty."),
        { MemberEpoch: < ConsumerHeartbeat.Restarting } => throw Invalid($"Member epoch {body.MemberEpoch} is invalid."),
        { MemberEpoch: 0 } and ({ RebalanceMs: < 0 } or { Topics: null, Regex: null } or { Owned.Length: > 0 }) =>
            throw Invalid("A joining member needs a rebalance timeout and a subscription, and must own no partitions."),
        { Assignor: not (null or ServerAssignors.Uniform or ServerAssignors.Range) } =>
            throw new KafkaErrorException(
                KafkaError.UnsupportedAssignor,
                $"Assignor '{PrintableText.Shorten(body.Assignor)}' is not supported. "
                + $"Use '{ServerAssignors.Uniform}' or '{ServerAssignors.Range}'."),
        _ => new(
            body.Group, body.MemberId, body.MemberEpoch, body.InstanceId, body.Rack, body.RebalanceMs, body.Topics, body.Regex,
            body.Owned?.SelectMany(static topic => topic.Partitions, static (topic, number) => (topic.TopicId, number))
                .ToHashSet())
        {
            Assignor = body.Assignor,
        },
    };

    private static KafkaErrorException Invalid(string message) => new(KafkaError.InvalidRequest, message);
}
