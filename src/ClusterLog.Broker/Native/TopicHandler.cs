using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Native;

/// <summary>Creates, alters, deletes and describes topics. Any broker takes these: the metadata service finds the controller.</summary>
internal sealed class TopicHandler(ClientServices services)
{
    public async Task CreateAsync(ClientRequest request, CreateTopicRequest body)
    {
        var config = TopicConfigText.Parse(body.Config);
        TopicConfigText.RequireWithin(config.MaxRecordBytes, services.Options.Limits.RecordBytesMax);
        var topic = await services.MetadataService.CreateTopicAsync(
            body.Name,
            body.Partitions,
            body.Replicas,
            config,
            Timeout(body.TimeoutMs),
            request.Connection.Closed);
        request.Succeed(new CreateTopicResponse(topic.Partitions.Length, topic.ReplicaCount));
    }

    public async Task AlterAsync(ClientRequest request, AlterTopicRequest body)
    {
        var change = TopicConfigText.ParseChange(body.Config);
        TopicConfigText.RequireWithin(change.MaxRecordBytes, services.Options.Limits.RecordBytesMax);
        await ResizeRules.CheckCompactionAsync(body.Name, change, services.Metadata.Snapshot, services.NewProbe(), request.Connection.Closed);
        var config = await services.MetadataService.AlterTopicAsync(
            body.Name, change, Timeout(body.TimeoutMs), request.Connection.Closed, body.TopicId);
        request.Succeed(new AlterTopicResponse(TopicConfigText.Format(config)));
    }

    public async Task DeleteAsync(ClientRequest request, DeleteTopicRequest body)
    {
        await services.MetadataService.DeleteTopicAsync(body.Name, Timeout(body.TimeoutMs), request.Connection.Closed, body.TopicId);
        request.Succeed(new DeleteTopicResponse());
    }

    public async Task DescribeAsync(ClientRequest request, DescribeTopicRequest body)
    {
        if (!services.Metadata.Snapshot.Topics.TryGetValue(body.Name, out var topic))
        {
            var (code, message) = services.Metadata.UnknownPartition(body.Name, partition: 0);
            throw new BrokerException(code, message);
        }

        var partitions = await Task.WhenAll(topic.Partitions.Select(DescribeAsync));
        request.Succeed(new DescribeTopicResponse(topic.Name, topic.ReplicaCount, partitions)
        {
            Config = TopicConfigText.Format(topic.Config),
            TopicId = request.Connection.WantsIds ? topic.Id : Guid.Empty,
        });
    }

    private async Task<DescribedPartition> DescribeAsync(PartitionInfo partition)
    {
        var (leader, term) = services.Leaders.LeaderOf(partition.Group);
        var (earliest, latest) = await services.Shards.AskAsync(partition.Group, shard =>
            shard.Find(partition.Group)?.Machine is Partition state
                ? (state.FirstOffset, state.HighWatermark)
                : (-1L, -1L));
        return new DescribedPartition(
            partition.Partition,
            leader.Value,
            term.Value,
            [.. partition.Replicas.Select(replica => replica.Value)],
            earliest,
            latest);
    }

    private TimeSpan Timeout(int milliseconds) => milliseconds <= 0
        ? services.Options.Topics.CreateTimeout
        : TimeSpan.FromMilliseconds(milliseconds);
}
