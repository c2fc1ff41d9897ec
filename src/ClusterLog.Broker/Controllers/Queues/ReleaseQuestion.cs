using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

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
    public const int Kind = 79;

    public static async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(
        MetadataSnapshot snapshot, IShards shards, ReadOnlyMemory<byte> bytes)
    {
        if (PeerMessage.Decode<ReleaseRequest>(bytes, Kind) is not { } request
            || snapshot.FindPartition(request.Topic, request.Partition) is not { } partition
            || partition.Group != request.Group
            || partition.FindSubscription(request.Subscription) is not { } subscription)
        {
            return PeerMessage.Encode(new ReleaseResponse(ErrorCode.UnknownSubscription));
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
            return PeerMessage.Encode(new ReleaseResponse(ErrorCode.None));
        }
        catch (BrokerException error)
        {
            return PeerMessage.Encode(new ReleaseResponse(error.Code));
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
