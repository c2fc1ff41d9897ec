using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>
/// Reads and moves a share group's offsets at the partitions' leaders, because Kafka clients ask the group's
/// coordinator for that. The caller has authorized the request. Thread safe.
/// <code>
/// request   [81, operation, subscription id, [[group, value] ...]]
/// response  [[[error, offset, lag] ...]]      in the order of the request
/// </code>
/// </summary>
internal sealed class ShareLeaders(ClientServices services)
{
    public static readonly PeerCall<ShareLeaderRequest, ShareLeaderResponse> Call = new(81);

    /// <summary>The timestamp that stands for the end of a partition.</summary>
    public const long End = -1;

    private const int PartitionsPerRequest = 100;
    private const int TimeoutMs = 3_000;

    /// <summary>Finds the first record at or after a timestamp, or else the end.</summary>
    public Task<ShareOffset[]> LocateAsync(
        IEnumerable<PartitionInfo> partitions, long timestamp, CancellationToken cancellationToken) =>
        AskAsync(
            ShareOperation.Locate, LogIndex.Zero, [.. partitions.Select(one => (one, timestamp))], cancellationToken);

    /// <summary>Finds the first unfinished record of a subscription, and counts the unfinished ones.</summary>
    public Task<ShareOffset[]> ReadAsync(
        LogIndex subscription, IEnumerable<PartitionInfo> partitions, CancellationToken cancellationToken) =>
        AskAsync(ShareOperation.Read, subscription, [.. partitions.Select(static one => (one, 0L))], cancellationToken);

    /// <summary>Makes all records before each offset finished, and all from it on new.</summary>
    public Task<ShareOffset[]> SeekAsync(
        LogIndex subscription, (PartitionInfo, long)[] offsets, CancellationToken cancellationToken) =>
        AskAsync(ShareOperation.Seek, subscription, offsets, cancellationToken);

    /// <summary>Counts the records that wait or are being written, once the leaders know a queue's seal.</summary>
    public Task<ShareOffset[]> CountSealedAsync(
        LogIndex subscription, IEnumerable<PartitionInfo> partitions, long seal, CancellationToken cancellationToken) =>
        AskAsync(
            ShareOperation.CountSealed, subscription, [.. partitions.Select(one => (one, seal))], cancellationToken);

    public async Task<ShareLeaderResponse> AnswerAsync(ShareLeaderRequest request) => new(await ServeAsync(request));

    private Task<ShareOffset[]> AskAsync(
        ShareOperation operation,
        LogIndex subscription,
        (PartitionInfo Info, long Value)[] asked,
        CancellationToken cancellationToken)
    {
        return services.LeaderPaths.For(Call, AnswerAsync, TimeSpan.FromMilliseconds(TimeoutMs)).AskEachAsync(
            Array.ConvertAll(asked, static one => new SharePartition(one.Info.Group, one.Value)),
            static partition => partition.Group,
            led => led.Chunk(PartitionsPerRequest)
                .Select(some => (new ShareLeaderRequest(operation, subscription, some), some.Length)),
            static response => response.Offsets,
            ShareOffset.Failed(ErrorCode.LeaderNotAvailable),
            cancellationToken);
    }

    private Task<ShareOffset[]> ServeAsync(ShareLeaderRequest request) =>
        Task.WhenAll(request.Partitions.Select(async asked =>
        {
            try
            {
                return await ServeAsync(request, asked);
            }
            catch (BrokerException error)
            {
                return ShareOffset.Failed(error.Code);
            }
        }));

    private async Task<ShareOffset> ServeAsync(ShareLeaderRequest request, SharePartition asked)
    {
        var partition = services.Metadata.Snapshot.ByGroup.GetValueOrDefault(asked.Group);
        var subscription = partition?.FindSubscription(request.Subscription);
        return (request.Operation, partition, subscription) switch
        {
            (ShareOperation.Locate, { IsInternal: false }, _) => await LocateHereAsync(partition, asked.Value),
            (ShareOperation.Read, not null, not null) => await ReadHereAsync(partition, subscription),
            (ShareOperation.Seek, not null, not null) => await SeekHereAsync(partition, subscription, asked.Value),
            (ShareOperation.CountSealed, not null, not null)
                when (long)services.Metadata.Snapshot.Version.Value >= asked.Value =>
                await CountHereAsync(partition, subscription),
            _ => ShareOffset.Failed(ErrorCode.MetadataNotAvailable),
        };
    }

    private async Task<ShareOffset> LocateHereAsync(PartitionInfo partition, long timestamp)
    {
        var (code, end) = await LeaderRead.ReadLatestAsync(services, partition, isUncommitted: false);
        if (code != ErrorCode.None || timestamp == End)
        {
            return new(code, end, Lag: 0);
        }

        var found = await new OffsetSearch(services).SearchAsync(
            partition, new(partition.Topic, partition.Partition, timestamp), isUncommitted: false);
        return new(found.Error, found.Offset < 0 ? end : found.Offset, Lag: 0);
    }

    private async Task<ShareOffset> ReadHereAsync(PartitionInfo info, SubscriptionInfo subscription)
    {
        await LeaderRead.ConfirmAsync(services, info);
        return await services.Shards.AskAsync(info.Group, shard =>
        {
            if (shard.Find(info.Group) is not { IsReadyToServe: true, Machine: Partition partition })
            {
                return ShareOffset.Failed(ErrorCode.NotLeader);
            }

            var queue = partition.Queues.QueueOf(subscription);
            var count = partition.Queues.EstimateOf(subscription);
            var lag = count.Ready + count.Delayed + count.Retrying + count.InFlight + queue.Runs.Dead;
            return new(ErrorCode.None, Math.Max(queue.LowWatermark, partition.FirstOffset), lag);
        });
    }

    private Task<ShareOffset> CountHereAsync(PartitionInfo info, SubscriptionInfo subscription)
    {
        return new LeaderWork<Partition, ShareOffset>(info.Group, Count)
            .PostAsync(services.Shards, services.Time.GetMilliseconds() + TimeoutMs);

        ShareOffset Count(Partition partition)
        {
            var next = partition.Replica.Log.NextOffset;
            var beingWritten = next - partition.StableOffset;
            var count = partition.Queues.EstimateOf(subscription);
            return new(ErrorCode.None, next, count.Ready + count.Delayed + count.Retrying + beingWritten);
        }
    }

    private async Task<ShareOffset> SeekHereAsync(PartitionInfo partition, SubscriptionInfo subscription, long offset)
    {
        var work = new SeekWork(partition, subscription, offset, skipsEarlier: true)
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + TimeoutMs,
        };
        var found = SubscribedPartition.Find(services, subscription.Name, partition.Topic, partition.Partition);
        found.Post(services, work);
        return new(ErrorCode.None, await work.Answer, Lag: 0);
    }
}

internal enum ShareOperation : byte
{
    Locate,
    Read,
    Seek,
    CountSealed,
}

[WireRecord]
internal sealed partial record ShareLeaderRequest(
    ShareOperation Operation, LogIndex Subscription, IReadOnlyList<SharePartition> Partitions)
    : IPeerMessage<ShareLeaderRequest>;

/// <summary>A partition by its Raft group, with a timestamp to locate or an offset to seek to.</summary>
[WireRecord]
internal readonly partial record struct SharePartition(GroupId Group, long Value);

[WireRecord]
internal sealed partial record ShareLeaderResponse(IReadOnlyList<ShareOffset> Offsets)
    : IPeerMessage<ShareLeaderResponse>;

/// <summary>An offset in one partition, and the number of unfinished records from it on.</summary>
[WireRecord]
internal readonly partial record struct ShareOffset(ErrorCode Error, long Offset, long Lag)
{
    /// <summary>The group has no position in the partition.</summary>
    public static ShareOffset None => Failed(ErrorCode.None);

    public static ShareOffset Failed(ErrorCode error) => new(error, Offset: -1, Lag: -1);
}
