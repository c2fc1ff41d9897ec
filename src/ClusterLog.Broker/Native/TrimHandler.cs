using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Native;

/// <summary>Deletes the oldest records of a partition on request.</summary>
internal sealed class TrimHandler(ClientServices services)
{
    public async Task HandleAsync(ClientRequest request, TrimPartitionRequest body)
    {
        if (body.Offset < 0)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"An offset is 0 or more; found {body.Offset}.");
        }

        // This lookup does not find internal topics.
        if (services.Metadata.Snapshot.FindPartition(body.Topic, body.Partition, body.TopicId) is not { } partition)
        {
            var (code, message) = services.Metadata.UnknownPartition(body.Topic, body.Partition, body.TopicId);
            throw new BrokerException(code, message);
        }

        var work = new TrimWork(partition, body.Offset)
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + SettleHandler.Timeout(services, body.TimeoutMs),
        };
        if (!services.Shards.Post(partition.Group, work))
        {
            work.Abandon();
        }

        request.Succeed(new TrimPartitionResponse(await work.Done));
    }
}
