using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Watching;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Native;

/// <summary>
/// Tells a client which brokers and topics there are, and who leads what, from what this broker knows: all at once, or what
/// changes, as soon as it does.
/// </summary>
internal sealed class MetadataHandler(ClientServices services)
{
    /// <summary>What a client is told to wait for a broker that has just started.</summary>
    private const int StartRetryMs = 100;

    /// <summary>What a client is told to wait when the broker keeps as much for clients as it may.</summary>
    private const int BusyRetryMs = 1_000;

    public void Handle(ClientRequest request, MetadataRequest body)
    {
        if (!services.Metadata.HasCaughtUp)
        {
            request.Fail(ErrorCode.MetadataNotAvailable, NotCaughtUp, StartRetryMs);
            return;
        }

        var snapshot = services.Metadata.Snapshot;
        if (body.Subscription.Length > 0)
        {
            if (SubscribedTopics.TryFind(snapshot, body.Subscription, out var topics) is { } refusal)
            {
                request.Fail(refusal.Code, refusal.Message);
                return;
            }

            request.Succeed(Describe(snapshot, snapshot.Brokers.Values, topics.Select(topic => Describe(request, topic, topic.Partitions))));
            return;
        }

        // Each name once, however often it is asked for: a short request must not make a huge answer.
        var names = body.Topics?.Distinct(StringComparer.Ordinal) ?? NamesOf(snapshot);
        request.Succeed(Describe(snapshot, snapshot.Brokers.Values, names.Select(name =>
            snapshot.Topics.TryGetValue(name, out var topic) ? Describe(request, topic, topic.Partitions) : Missing(name))));
    }

    /// <summary>Answers once there is something that the client does not know, or its time is up.</summary>
    public async Task WatchAsync(ClientRequest request, WatchMetadataRequest body)
    {
        if (!services.Metadata.HasCaughtUp)
        {
            throw new BrokerException(ErrorCode.MetadataNotAvailable, NotCaughtUp, StartRetryMs);
        }

        var watch = new MetadataWatch(body);
        var changes = services.Watches.ReadOrWait(watch) ?? await WaitAsync(request, watch);
        if (services.IsStopping)
        {
            throw new BrokerException(ErrorCode.ShuttingDown, $"Broker {services.Options.BrokerId} is stopping.");
        }

        request.Succeed(new WatchMetadataResponse(services.Watches.Source, changes.Version, changes.IsWhole, Describe(
            changes.Snapshot,
            changes.HasBrokers ? changes.Snapshot.Brokers.Values : [],
            changes.Topics.Select(change =>
                change.Info is { } topic
                    ? Describe(request, topic, change.Partitions) with { CreatedAt = (long)topic.CreatedAt.Value }
                    : Missing(change.Name))))
        {
            ClusterUniqueId = changes.Snapshot.ClusterId,
            UptimeMs = request.Connection.WantsIds ? 1 + (long)services.Time.GetElapsedTime(services.StartedAt).TotalMilliseconds : 0,
        });
    }

    private string NotCaughtUp => $"Broker {services.Options.BrokerId} has just started and does not know the topics yet.";

    private async Task<MetadataChanges> WaitAsync(ClientRequest request, MetadataWatch watch)
    {
        var limit = services.Options.Limits.WatchWaitMax;
        try
        {
            if (!request.TryHold(watch.SizeBytes))
            {
                throw new BrokerException(
                    ErrorCode.TooManyRequests,
                    $"What clients make this broker keep has reached the limit BytesBufferedMax, {services.Options.Limits.BytesBufferedMax} bytes.",
                    BusyRetryMs);
            }

            request.Connection.HoldWatch(watch);
            await request.WaitForNewsAsync(watch.Woken, watch.MaxWait < limit ? watch.MaxWait : limit);
        }
        finally
        {
            services.Watches.Leave(watch);
        }

        return services.Watches.Read(watch);
    }

    private MetadataResponse Describe(
        MetadataSnapshot snapshot, IEnumerable<BrokerInfo> brokers, IEnumerable<MetadataTopic> topics) => new(
            services.Options.ClusterName,
            services.Metadata.Leader.Value,
            (long)snapshot.Version.Value,
            [.. brokers.Select(static broker => new MetadataBroker(broker.BrokerId, broker.ClientHost, broker.ClientPort))],
            [.. topics]);

    private static IEnumerable<string> NamesOf(MetadataSnapshot snapshot) => snapshot.Topics.Values
        .Where(static topic => !topic.IsInternal)
        .Select(static topic => topic.Name)
        .Order(StringComparer.Ordinal);

    private MetadataTopic Describe(ClientRequest request, TopicInfo topic, IEnumerable<PartitionInfo> partitions) =>
        new(topic.Name, ErrorCode.None, topic.ReplicaCount, [.. partitions.Select(partition =>
        {
            var (leader, term) = services.Leaders.LeaderOf(partition.Group);
            return new MetadataPartition(
                partition.Partition, leader.Value, term.Value, [.. partition.Replicas.Select(replica => replica.Value)]);
        })])
        {
            TopicId = request.Connection.WantsIds ? topic.Id : Guid.Empty,
        };

    private static MetadataTopic Missing(string name) => new(name, ErrorCode.UnknownTopic, 0, []);
}
