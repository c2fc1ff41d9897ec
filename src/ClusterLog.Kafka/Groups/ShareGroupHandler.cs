using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Groups;

/// <summary>ShareGroupHeartbeat and ShareGroupDescribe (KIP-932).</summary>
internal sealed class ShareGroupHandler(ShareGroupService groups)
{
    /// <summary>The name of Kafka's only assignor for share groups.</summary>
    private const string Assignor = "simple";

    public async Task<ShareGroupHeartbeatResponse> HeartbeatAsync(KafkaRequest request, ShareGroupHeartbeatRequest body)
    {
        var (error, message, assignment) = await request.CallGroupAsync(
            call => groups.HeartbeatAsync(call, Validate(body)));
        if (assignment is null)
        {
            // librdkafka shows the message of no other error, and the message says why a topic cannot be consumed.
            var hidesMessage = error == KafkaError.InvalidRequest && request.Connection.Software.IsLibrdkafka;
            error = hidesMessage ? KafkaError.TopicAuthorizationFailed : error;
            return new(request.ThrottleMs, error, message, body.MemberId, body.MemberEpoch, IntervalMs: 0, null);
        }

        // Every response has the assignment, so a lost one needs no recovery.
        var topics = assignment.Topics.Select(
            static topic => new PartitionsById(topic.Id, [.. Enumerable.Range(0, topic.Partitions.Length)]));
        return new(
            request.ThrottleMs, error, null, body.MemberId, assignment.Epoch, assignment.IntervalMs, new([.. topics]));
    }

    public async Task<ShareGroupDescribeResponse> DescribeAsync(KafkaRequest request, ShareGroupDescribeRequest body) =>
        new(request.ThrottleMs, await body.Groups.Distinct().MapAsync(async name =>
        {
            var (error, message, group) = await request.CallGroupAsync(call => groups.DescribeAsync(call, name));
            if (group is null)
            {
                return new DescribedShareGroup(
                    error, message, name, "", 0, 0, "", [], AuthorizedOperations.NotRequested);
            }

            var epoch = ConsumerMember.Narrow(group.Epoch);
            var members = Array.ConvertAll(group.Members, Describe);
            var operations = AuthorizedOperations.Of(
                new KafkaCall(request), AclResourceType.Group, name, body.IncludeOperations);
            var state = GroupText.StateOf(group.Summary);
            return new(error, null, name, state, epoch, epoch, Assignor, members, operations);
        }));

    private static ShareHeartbeat Validate(ShareGroupHeartbeatRequest body) => body switch
    {
        { Group: "" } or { MemberId: "" } or { Rack: "" } =>
            throw Invalid("Group, member and rack ids must not be empty."),
        { MemberEpoch: < ConsumerHeartbeat.Leaving } => throw Invalid($"Member epoch {body.MemberEpoch} is invalid."),
        { MemberEpoch: 0, Topics: null or [] } => throw Invalid("A joining member must subscribe to a topic."),
        _ => new(body.Group, body.MemberId, body.MemberEpoch, body.Rack, body.Topics),
    };

    private static KafkaErrorException Invalid(string message) => new(KafkaError.InvalidRequest, message);

    private static DescribedShareMember Describe(KafkaMemberDetails member) => new(
        member.Info.Id,
        GroupText.OrNull(member.Info.Rack),
        ConsumerMember.Narrow(member.Epoch),
        member.Info.ClientName,
        $"/{member.Info.Host}",
        [.. member.Info.Subscription.Topics],
        new([.. member.Assigned.Select(static one => new DescribedPartitions(one.Id, one.Name, one.Partitions))]));
}
