using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Shares;

/// <summary>Collects each partition's result of a share request, and builds the response. Not thread safe.</summary>
internal sealed class ShareResults(KafkaRequest request)
{
    private static readonly ShareLeader NoLeader = new(-1, -1);

    private readonly Dictionary<SharePartition, Result> _results = [];
    private readonly Dictionary<int, ShareNode> _nodes = [];

    /// <summary>How long acquired and renewed records are locked.</summary>
    public int LockMs { get; set; } = (int)SubscriptionSettings.Default.LeaseMs;

    /// <summary>The result of a partition, which the response then lists.</summary>
    public Result Of(SharePartition partition) =>
        _results.TryGetValue(partition, out var result) ? result : _results[partition] = new();

    public ShareFetchResponse ToFetchResponse()
    {
        var topics = ByTopic(
            static (index, result, leader) => new ShareFetchResponse.Partition(
                index,
                result.Fetch.Error,
                result.Fetch.Message,
                result.Acknowledge.Error,
                result.Acknowledge.Message,
                leader,
                result.Records,
                result.Acquired),
            static (id, partitions) => new ShareFetchResponse.Topic(id, partitions));
        return new(request.ThrottleMs, KafkaError.None, null, LockMs, topics, [.. _nodes.Values]);
    }

    public ShareAcknowledgeResponse ToAcknowledgeResponse()
    {
        var topics = ByTopic(
            static (index, result, leader) => new ShareAcknowledgeResponse.Partition(
                index, result.Acknowledge.Error, result.Acknowledge.Message, leader),
            static (id, partitions) => new ShareAcknowledgeResponse.Topic(id, partitions));
        return new(request.ThrottleMs, KafkaError.None, null, LockMs, topics, [.. _nodes.Values]);
    }

    private TTopic[] ByTopic<TPartition, TTopic>(
        Func<int, Result, ShareLeader, TPartition> partitionOf, Func<Guid, TPartition[], TTopic> topicOf)
    {
        var topics = _results.GroupBy(
            static pair => pair.Key.TopicId,
            pair => partitionOf(pair.Key.Index, pair.Value, pair.Value.IsRedirect ? FindLeader(pair.Key) : NoLeader));
        return [.. topics.Select(topic => topicOf(topic.Key, [.. topic]))];
    }

    /// <summary>Also adds the leader's address to the response.</summary>
    private ShareLeader FindLeader(SharePartition key)
    {
        var services = request.Services;
        if (ShareTarget.FindPartition(services, key) is not { } partition)
        {
            return NoLeader;
        }

        var (leader, term) = services.Leaders.LeaderOf(partition.Group);
        if (services.OtherBroker(leader) is not { } broker
            || ClusterLookup.AddressOf(request, broker.BrokerId) is not { } address)
        {
            return NoLeader;
        }

        var rack = broker.Rack.Length > 0 ? broker.Rack : null;
        _nodes[broker.BrokerId] = new(broker.BrokerId, address.Host, address.Port, rack);
        return new(broker.BrokerId, int.CreateSaturating(term.Value));
    }

    internal sealed class Result
    {
        public (KafkaError Error, string? Message) Fetch { get; set; }

        public (KafkaError Error, string? Message) Acknowledge { get; set; }

        public ReadOnlyMemory<byte> Records { get; set; }

        public AcquiredRange[] Acquired { get; set; } = [];

        public bool IsRedirect =>
            Fetch.Error == KafkaError.NotLeaderOrFollower || Acknowledge.Error == KafkaError.NotLeaderOrFollower;
    }
}
