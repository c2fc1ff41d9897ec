using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Asks a partition's new leader to release leases whose tokens only the former leader knows. Needs feature level 25.
/// <code>
/// request   [79, topic, partition, group, subscription's id, [item ...]]
/// response  [error]
/// </code>
/// </summary>
internal static class ReleaseQuestion
{
    public static readonly PeerCall<ReleaseRequest, ReleaseResponse> Call = new(79);

    public static async Task<ReleaseResponse> AnswerAsync(
        MetadataSnapshot snapshot, IShards shards, ReleaseRequest request)
    {
        if (snapshot.FindPartition(request.Topic, request.Partition) is not { } partition
            || partition.Group != request.Group
            || partition.FindSubscription(request.Subscription) is not { } subscription)
        {
            return new(ErrorCode.UnknownSubscription);
        }

        try
        {
            await await shards.AskAsync(partition.Group, shard =>
            {
                var now = shard.Find(partition.Group)?.NowMilliseconds ?? 0;
                var work = new SettleWork(partition, subscription, request.Items, random: null)
                {
                    DeadlineMilliseconds = now + QueueWork.CommitMilliseconds,
                };
                work.Run(shard);
                return work.Answer;
            });
            return new(ErrorCode.None);
        }
        catch (BrokerException error)
        {
            return new(error.Code);
        }
    }
}

/// <param name="Items">With the queue's own tokens, not those of clients.</param>
[WireRecord]
internal sealed partial record ReleaseRequest(
    string Topic, int Partition, GroupId Group, LogIndex Subscription, IReadOnlyList<SettledItem> Items)
    : IPeerMessage<ReleaseRequest>;

[WireRecord]
internal sealed partial record ReleaseResponse(ErrorCode Error) : IPeerMessage<ReleaseResponse>;
