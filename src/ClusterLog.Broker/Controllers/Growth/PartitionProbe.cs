using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>
/// Asks partition leaders for <see cref="PartitionFacts"/>. Answers are in the order of the request. Thread safe.
/// <code>
/// request   [11, [group ...], streamsQuestion?]
/// response  [[firstOffset ...], [endOffset ...], [resizeObstacle ...], [diskBytes ...]]
/// </code>
/// </summary>
internal sealed class PartitionProbe(int brokerId, IShards shards, ILeaderLookup leaders, IPeerRequests peers, int featureLevel)
{
    public static readonly PeerCall<ProbeRequest, ProbeResponse> Call = new(11);

    private const int PartitionsPerRequest = 100;

    // A heartbeat's answer may wait for it.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Group coordinators answer it in place of an obstacle, except in release 0.4.0 and earlier.</summary>
    public StreamsQuestion? Streams { get; init; }

    /// <summary>Asks each leader once; below feature level 14, only this broker. Partitions whose leader does not answer are left out.</summary>
    public async Task<Dictionary<TopicPartition, PartitionFacts>> AskLeadersAsync(IEnumerable<PartitionInfo> partitions, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(partitions.GroupBy(partition => leaders.LeaderOf(partition.Group).Leader)
            .Where(led => led.Key.Value == brokerId || (!led.Key.IsNone && featureLevel >= FeatureLevel.Safeguards))
            .SelectMany(led => led.Chunk(PartitionsPerRequest).Select(async some => some.Zip(await AskAsync(led.Key, some, cancellationToken)))));
        return answers.SelectMany(static answer => answer).Where(static pair => pair.Second.FirstOffset >= 0)
            .ToDictionary(static pair => new TopicPartition(pair.First.Topic, pair.First.Partition), static pair => pair.Second);
    }

    public static async Task<ProbeResponse> AnswerAsync(IShards shards, ProbeRequest request)
    {
        var facts = await Task.WhenAll(
            request.Groups.Select(group => shards.AskAsync(group, shard => Describe(shard.Find(group), request))));
        return new ProbeResponse(
            Array.ConvertAll(facts, static one => one.FirstOffset),
            Array.ConvertAll(facts, static one => one.EndOffset),
            Array.ConvertAll(facts, static one => one.ResizeObstacle))
        {
            DiskBytes = Array.ConvertAll(facts, static one => one.DiskBytes),
        };
    }

    private static PartitionFacts Describe(Replica? replica, ProbeRequest request) => replica switch
    {
        { IsReadyToServe: true, Machine: Partition partition } =>
            new(partition.FirstOffset, partition.HighWatermark, ResizeRules.FindObstacle(partition) ?? string.Empty)
            {
                DiskBytes = partition.Replica.Log.DiskBytes,
            },
        { IsReadyToServe: true, Machine: GroupCoordinator coordinator } when request.Streams is { } streams =>
            new(0, 0, streams.FindApplication(coordinator.Groups.Values)),
        _ => new(-1, -1, string.Empty),
    };

    private async Task<PartitionFacts[]> AskAsync(ReplicaId leader, PartitionInfo[] partitions, CancellationToken cancellationToken)
    {
        var call = new LeaderPaths(brokerId, leaders, peers).For(Call, one => AnswerAsync(shards, one), Timeout);
        var request = new ProbeRequest([.. partitions.Select(static one => one.Group)]) { Streams = Streams };
        if (await call.TryAskAsync(leader, request, cancellationToken) is not { } response)
        {
            return [];
        }

        var sizes = response.DiskBytes ?? [];
        var facts = response.FirstOffsets.Zip(response.EndOffsets, response.ResizeObstacles).Select((one, i) =>
            new PartitionFacts(one.First, one.Second, one.Third) { DiskBytes = sizes.ElementAtOrDefault(i) });
        return [.. facts];
    }
}

[WireRecord]
internal sealed partial record ProbeRequest(IReadOnlyList<GroupId> Groups) : IPeerMessage<ProbeRequest>
{
    [WireOptional]
    public StreamsQuestion? Streams { get; init; }
}

[WireRecord]
internal sealed partial record ProbeResponse(
    IReadOnlyList<long> FirstOffsets, IReadOnlyList<long> EndOffsets, IReadOnlyList<string> ResizeObstacles)
    : IPeerMessage<ProbeResponse>
{
    [WireOptional(IfNull = NullField.WriteNil)]
    public IReadOnlyList<long>? DiskBytes { get; init; }
}
