using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Groups;

/// <summary>DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets.</summary>
internal sealed class ShareOffsetHandler(ShareOffsetService offsets)
{
    public async Task<DescribeShareGroupOffsetsResponse> DescribeAsync(
        KafkaRequest request, DescribeShareGroupOffsetsRequest body)
    {
        var queries = body.Groups.DistinctBy(static query => query.Group);
        return new(request.ThrottleMs, await queries.MapAsync(query => DescribeGroupAsync(request, query)));
    }

    public async Task<AlterShareGroupOffsetsResponse> AlterAsync(
        KafkaRequest request, AlterShareGroupOffsetsRequest body)
    {
        var (error, message) = await PrepareAsync(request, call => offsets.PrepareAlterAsync(call, body.Group));
        var topics = error != KafkaError.None ? [] : body.Topics.DistinctBy(static topic => topic.Name);
        var altered = await topics.MapAsync(topic => AlterTopicAsync(request, body, topic));
        return new(request.ThrottleMs, error, message, altered);
    }

    public async Task<DeleteShareGroupOffsetsResponse> DeleteAsync(
        KafkaRequest request, DeleteShareGroupOffsetsRequest body)
    {
        var (error, message) = await PrepareAsync(request, call => offsets.PrepareDeleteAsync(call, body.Group));
        var topics = error != KafkaError.None ? [] : body.Topics.Distinct();
        return new(request.ThrottleMs, error, message, await topics.MapAsync(async topic =>
        {
            var (topicError, topicMessage, id) = await request.CallAsync(
                KafkaErrors.OfTopic, call => offsets.DeleteAsync(call, body.Group, topic.Name));
            return new DeletedShareTopic(topic.Name, id, topicError, topicMessage);
        }));
    }

    private static async Task<(KafkaError Error, string? Message)> PrepareAsync(
        KafkaRequest request, Func<KafkaCall, Task> prepare)
    {
        var (error, message, _) = await request.CallGroupAsync(async call =>
        {
            await prepare(call);
            return true;
        });
        return (error, message);
    }

    private async Task<ShareGroupOffsets> DescribeGroupAsync(KafkaRequest request, ShareOffsetQuery query)
    {
        var (error, message, all) = await request.CallGroupAsync(
            call => Task.FromResult(offsets.ListTopics(call, query.Group)));
        if (all is null)
        {
            return new(query.Group, [], error, message);
        }

        var topics = query.Topics?.DistinctBy(static topic => topic.Name)
            ?? all.Select(static one => new NamedPartitions(one.Name, [.. Enumerable.Range(0, one.Partitions.Length)]));
        var described = await topics.MapAsync(topic => DescribeTopicAsync(request, query.Group, topic));
        return new(query.Group, described, error, null);
    }

    private async Task<ShareTopicOffsets> DescribeTopicAsync(KafkaRequest request, string group, NamedPartitions topic)
    {
        int[] partitions = [.. topic.Partitions.Distinct()];
        var (error, message, (id, found)) = await request.CallAsync(
            KafkaErrors.OfTopic, call => offsets.DescribeAsync(call, group, topic.Name, partitions));
        return new(topic.Name, id, [.. partitions.Select(Describe)]);

        SharePartitionOffset Describe(int partition, int position)
        {
            var one = found?[position] ?? ShareOffset.None;
            var code = found is null ? error : ErrorOf(one.Error);
            return new(partition, one.Offset, GroupPartition.NoLeaderEpoch, one.Lag, code, message);
        }
    }

    private async Task<AlteredShareTopic> AlterTopicAsync(
        KafkaRequest request, AlterShareGroupOffsetsRequest body, ShareTopicStarts topic)
    {
        var starts = topic.Partitions.DistinctBy(static one => one.Partition)
            .Select(static one => (one.Partition, one.StartOffset))
            .ToArray();
        var (error, message, (id, outcomes)) = await request.CallAsync(
            ErrorOf, call => offsets.AlterAsync(call, body.Group, topic.Name, starts, body.Topics.Length == 1));
        var partitions = starts.Select((one, i) =>
            new AlteredSharePartition(one.Partition, outcomes is null ? error : ErrorOf(outcomes[i]), message));
        return new(topic.Name, id, [.. partitions]);
    }

    private static KafkaError ErrorOf(ErrorCode code) => code is ErrorCode.NotLeader or ErrorCode.LeaderNotAvailable
        ? KafkaError.LeaderNotAvailable
        : KafkaErrors.OfTopic(code);
}
