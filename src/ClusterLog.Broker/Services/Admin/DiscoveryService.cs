using ClusterLog.Broker.Services.Producing;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Watching;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>
/// Tells a client which brokers and topics there are, and who leads what, from what this broker knows: all at once, or what
/// changes, as soon as it does.
/// </summary>
internal sealed class DiscoveryService(ClientServices services)
{
    /// <summary>What a client is told to wait when the broker keeps as much for clients as it may.</summary>
    private const int BusyRetryMs = 1_000;

    /// <summary>Describes the topics of a subscription if one is named, else the given topics; null means all.</summary>
    public ClusterView Describe(ServiceRequest request, IReadOnlyList<string>? topics, string subscription)
    {
        services.RequireCaughtUp();
        var snapshot = services.Metadata.Snapshot;
        if (subscription.Length > 0)
        {
            if (!TopicName.IsPattern(subscription))
            {
                request.Access.Subscription(subscription, AclOperation.Describe);
            }

            return SubscribedTopics.TryFind(snapshot, subscription, out var found) is { } refusal
                ? throw refusal
                : Describe(request, snapshot, snapshot.Brokers.Values, found.Where(topic => CanSee(request, topic.Name))
                    .Select(topic => Describe(request, snapshot, topic, topic.Partitions)));
        }

        // Each name once, however often it is asked for: a short request must not make a huge answer.
        var names = topics?.Distinct(StringComparer.Ordinal) ?? NamesOf(snapshot).Where(name => CanSee(request, name));
        return Describe(request, snapshot, snapshot.Brokers.Values, names.Select(name =>
            topics is not null && request.Access.Refuse(AclResourceType.Topic, name, AclOperation.Describe) is not null ? Denied(name)
            : snapshot.Topics.TryGetValue(name, out var topic) ? Describe(request, snapshot, topic, topic.Partitions)
            : Missing(name)));
    }

    /// <summary>Answers once there is something that the client does not know, or its time is up.</summary>
    public async Task<(long Source, long Version, bool IsWhole, ClusterView View)> WatchAsync(ServiceRequest request, MetadataWatch watch)
    {
        services.RequireCaughtUp();
        var changes = services.Watches.ReadOrWait(watch) ?? await WaitAsync(request, watch);
        if (services.IsStopping)
        {
            throw new BrokerException(ErrorCode.ShuttingDown, $"Broker {services.Options.BrokerId} is stopping.");
        }

        return (services.Watches.Source, changes.Version, changes.IsWhole, Describe(
            request,
            changes.Snapshot,
            changes.HasBrokers ? changes.Snapshot.Brokers.Values : [],
            changes.Topics.Where(change => watch.Topics is not null || CanSee(request, change.Name)).Select(change =>
                !CanSee(request, change.Name) ? Denied(change.Name)
                : change.Info is { } topic
                    ? Describe(request, changes.Snapshot, topic, change.Partitions)
                        with { CreatedAt = (long)topic.CreatedAt.Value }
                    : Missing(change.Name))));
    }

    private async Task<MetadataChanges> WaitAsync(ServiceRequest request, MetadataWatch watch)
    {
        var limit = services.Options.Limits.WatchWaitMax;
        try
        {
            if (!request.TryHold(watch.SizeBytes))
            {
                throw new BrokerException(
                    ErrorCode.TooManyRequests,
                    "The broker's buffers for clients are full (Limits.BytesBufferedMax is "
                    + $"{services.Options.Limits.BytesBufferedMax} bytes).",
                    BusyRetryMs);
            }

            request.Caller.HoldWatch(watch);
            await request.WaitForNewsAsync(watch.Woken, watch.MaxWait < limit ? watch.MaxWait : limit);
        }
        finally
        {
            services.Watches.Leave(watch);
        }

        return services.Watches.Read(watch);
    }

    private ClusterView Describe(
        ServiceRequest request, MetadataSnapshot snapshot, IEnumerable<BrokerInfo> brokers, IEnumerable<MetadataTopic> topics) => new(
            snapshot.ClusterId,
            services.Metadata.Leader.Value,
            (long)snapshot.Version.Value,
            [.. brokers.Select(request.Caller.Advertise).Select(static broker => new MetadataBroker(broker.BrokerId, broker.ClientHost, broker.ClientPort))],
            [.. topics]);

    private static IEnumerable<string> NamesOf(MetadataSnapshot snapshot) => snapshot.Topics.Values
        .Where(static topic => !topic.IsInternal)
        .Select(static topic => topic.Name)
        .Order(StringComparer.Ordinal);

    private MetadataTopic Describe(
        ServiceRequest request, MetadataSnapshot snapshot, TopicInfo topic, IEnumerable<PartitionInfo> partitions) =>
        new(topic.Name, ErrorCode.None, topic.ReplicaCount, [.. partitions.Select(partition =>
        {
            var (leader, term) = services.Leaders.LeaderForClients(partition.Group);
            return new MetadataPartition(
                partition.Partition, leader.Value, term.Value, [.. partition.Replicas.Select(replica => replica.Value)]);
        })])
        {
            TopicId = request.Caller.WantsIds ? topic.Id : Guid.Empty,
            MirrorLink = request.Caller.WantsIds ? topic.Config.MirrorLink : "",
            Splits = request.Caller.WantsIds && topic.Config.Splits is { } splits
                ? new(
                    (long)snapshot.Version.Value,
                    IsCopying: topic.Config.IsMirror || topic.Config.IsRestoring,
                    [.. splits.Steps.Select(static step => new MetadataGrowth(step.To, step.Offsets))])
                : null,
            RecordBytesMax = request.Caller.KnowsLargeRecords && topic.Config.AllowsLargeRecords
                ? Math.Min(
                    topic.Config.RecordBytesMax(services.Options.Limits),
                    RecordLimit.Of(topic.Config, services.Options.Limits, services.Metadata.Snapshot))
                : 0,
        };

    private static bool CanSee(ServiceRequest request, string topic) => request.Access.CanSee(AclResourceType.Topic, topic);

    private static MetadataTopic Denied(string name) => new(name, ErrorCode.AccessDenied, 0, []);

    private static MetadataTopic Missing(string name) => new(name, ErrorCode.UnknownTopic, 0, []);
}

internal sealed record ClusterView(
    long ClusterId, int ControllerId, long Version, IReadOnlyList<MetadataBroker> Brokers, IReadOnlyList<MetadataTopic> Topics);
