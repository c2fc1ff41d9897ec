using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Groups;

/// <summary>OffsetCommit, OffsetFetch and OffsetDelete.</summary>
internal sealed class GroupOffsetHandler(KafkaOffsetService offsets)
{
    public async Task<OffsetCommitResponse> CommitAsync(KafkaRequest request, OffsetCommitRequest body)
    {
        var response = await CommitAsync(request, body, transaction: null);
        if (body.Generation >= 0 && response.Topics is [{ Partitions: [var first, ..] }, ..])
        {
            request.Connection.Membership.OnAnswer(body.Group, first.Error);
        }

        return response;
    }

    public async Task<OffsetCommitResponse> CommitAsync(KafkaRequest request, OffsetCommitRequest body, ProducerEpoch? transaction)
    {
        CommittedOffset[] wanted = [.. body.Topics.SelectMany(
            static topic => topic.Partitions,
            static (topic, one) => new CommittedOffset(topic.Name, CreatedAt: 0, one.Partition, Epoch: 0, one.Offset, one.Metadata ?? "", one.LeaderEpoch))];
        var claim = new MemberClaim(body.MemberId, body.InstanceId ?? "", body.Generation);
        var (error, _, outcomes) = await request.CallGroupAsync(
            call => offsets.CommitAsync(call, body.Group, claim, wanted, transaction, HasOldPositionsIn));
        error = error == KafkaError.StaleMemberEpoch && transaction is not null ? KafkaError.IllegalGeneration : error;
        error = error is KafkaError.GroupMaxSizeReached or KafkaError.InvalidRequest ? KafkaError.InvalidCommitOffsetSize : error;
        var next = 0;
        return Answer(request, body, NextError);

        bool HasOldPositionsIn(TopicInfo topic) =>
            body.Generation < 0
            && transaction is null
            && request.Connection.Membership.MayHaveOldPositions(body.Group, topic);

        KafkaError NextError() => outcomes is null ? error : ErrorOfCommit(outcomes[next++], transaction is not null);
    }

    public async Task<OffsetFetchResponse> FetchAsync(KafkaRequest request, OffsetFetchRequest body)
    {
        if (request.Version < 8)
        {
            var only = await FetchGroupAsync(request, new(body.Group, null, -1, body.Topics), body.RequireStable);
            return new(request.ThrottleMs, only.Topics, only.Error, []);
        }

        var groups = await body.Groups.DistinctBy(static query => query.Group).MapAsync(query => FetchGroupAsync(request, query, body.RequireStable));
        return new(request.ThrottleMs, [], KafkaError.None, groups);
    }

    public async Task<OffsetDeleteResponse> DeleteAsync(KafkaRequest request, OffsetDeleteRequest body)
    {
        var (error, _, outcomes) = await request.CallGroupAsync(call => offsets.DeleteAsync(
            call, body.Group, [.. body.Topics.SelectMany(static topic => topic.Partitions, static (topic, partition) => (topic.Name, partition))]));
        var next = 0;
        return new(error, request.ThrottleMs, outcomes is null ? [] : [.. body.Topics.Select(topic => new TopicErrors(
            topic.Name, [.. topic.Partitions.Select(partition => new PartitionError(partition, ErrorOf(outcomes[next++])))]))]);
    }

    private static OffsetCommitResponse Answer(
        KafkaRequest request, OffsetCommitRequest body, Func<KafkaError> nextError) =>
        new(request.ThrottleMs, [.. body.Topics.Select(topic => new TopicErrors(
            topic.Name, [.. topic.Partitions.Select(one => new PartitionError(one.Partition, nextError()))]))]);

    private async Task<GroupOffsets> FetchGroupAsync(KafkaRequest request, OffsetQuery query, bool requiresStable)
    {
        var asked = query.Topics?.SelectMany(static topic => topic.Partitions, static (topic, partition) => (topic.Name, partition)).ToHashSet();
        var (error, _, (found, denied)) = await request.CallGroupAsync(call => offsets.FetchAsync(
            call, query.Group, new(query.MemberId ?? "", "", query.MemberEpoch), query.Topics?.Select(static topic => topic.Name).ToHashSet(),
            offset => requiresStable && asked?.Contains((offset.Topic, offset.Partition)) != false));
        if (error == KafkaError.UnstableOffsetCommit)
        {
            // This error belongs to partitions. If none were named, another one makes the client retry.
            return new(query.Group, Answer(query.Topics ?? [], [], _ => error), asked is null ? KafkaError.CoordinatorLoadInProgress : KafkaError.None);
        }

        if (error != KafkaError.None)
        {
            // Older clients retry an OffsetFetch on NOT_COORDINATOR only. Before version 2, only partitions carry errors.
            error = error == KafkaError.CoordinatorNotAvailable ? KafkaError.NotCoordinator : error;
            return new(query.Group, request.Version >= 2 ? [] : Answer(query.Topics ?? [], [], _ => error), error);
        }

        request.Connection.Membership.OnOffsetsFetched(query.Group);
        var topics = query.Topics
            ?? found.GroupBy(static one => one.Topic, static one => one.Partition, static (topic, numbers) => new NamedPartitions(topic, [.. numbers]));
        return new(query.Group, Answer(topics, found, topic => denied.Contains(topic) ? KafkaError.TopicAuthorizationFailed : KafkaError.None), error);
    }

    // A partition is answered once, so that repeating it cannot multiply its metadata.
    private static TopicOffsets[] Answer(IEnumerable<NamedPartitions> topics, CommittedOffset[] found, Func<string, KafkaError> errorOf)
    {
        var stored = found.ToDictionary(static one => (one.Topic, one.Partition));
        return [.. topics.GroupBy(static topic => topic.Name).Select(topic => new TopicOffsets(
            topic.Key,
            [.. topic.SelectMany(static one => one.Partitions).Distinct().Select(partition => stored.TryGetValue((topic.Key, partition), out var one)
                ? new StoredOffset(partition, one.Offset, one.LeaderEpoch, one.Note, KafkaError.None)
                : new StoredOffset(partition, GroupPartition.NoOffset, GroupPartition.NoLeaderEpoch, "", errorOf(topic.Key)))]))];
    }

    private static KafkaError ErrorOfCommit(ErrorCode outcome, bool isTransactional)
    {
        if (outcome != ErrorCode.TopicIdMismatch)
        {
            return ErrorOf(outcome);
        }

        // ILLEGAL_GENERATION makes a producer abort. A librdkafka consumer would drop its partitions because of it.
        return isTransactional ? KafkaError.IllegalGeneration : KafkaError.FencedLeaderEpoch;
    }

    private static KafkaError ErrorOf(ErrorCode outcome) => outcome switch
    {
        ErrorCode.InvalidArgument => KafkaError.OffsetMetadataTooLarge,
        ErrorCode.GroupNotEmpty => KafkaError.GroupSubscribedToTopic,
        _ => KafkaErrors.OfTopic(outcome),
    };
}
