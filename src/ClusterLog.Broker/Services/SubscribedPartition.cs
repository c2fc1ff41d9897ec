using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services;

/// <summary>A partition, and the subscription whose queue there a request is about.</summary>
internal readonly record struct SubscribedPartition(PartitionInfo Partition, SubscriptionInfo Subscription)
{
    // Odd, so that a token range comes back only after 2^20 recoveries.
    private const ulong TokenEpochStep = 65_537;

    /// <summary>The id of the topic that the partition belongs to.</summary>
    public Guid TopicId { get; init; }

    /// <summary>
    /// What the tokens of clients are above the indexes of their entries. Workers may outlive a topic, and one that is
    /// made anew has the same offsets and indexes again, but other groups. Tokens stay below 2^53, for languages that have only doubles.
    /// </summary>
    private ulong TokenBase => (TokenRange % (1 << 20)) << 32;

    private ulong TokenRange =>
        (Subscription.HasTokensByGroup ? Partition.Group.Value : 0) + ((ulong)Subscription.TokenEpoch * TokenEpochStep);

    /// <summary>Lists the caller's connection among the subscription's consumers.</summary>
    public void RecordUse(ServiceRequest request) =>
        request.Caller.Uses?.Record(ResourceUse.Receiver(Partition.Topic, Subscription.Name, request.ShareGroup));

    /// <summary>Records the use, and keeps the subscription from expiring while the receive waits.</summary>
    public void RecordReceive(ClientServices services, ServiceRequest request, TimeSpan wait)
    {
        RecordUse(request);
        services.CatalogPeers.Activity.Touch(Subscription, (long)wait.TotalMilliseconds);
    }

    /// <summary>Finds both, as this broker knows them now.</summary>
    /// <returns>
    /// Null where they are found; else why nothing can be done here: one of them does not exist, this broker has no replica, or its
    /// disk takes nothing more and the request writes.
    /// </returns>
    public static BrokerException? TryFind(
        ClientServices services,
        string subscription,
        string topic,
        int partition,
        out SubscribedPartition found,
        bool writes = true)
    {
        found = default;
        var snapshot = services.Metadata.Snapshot;
        if (snapshot.FindPartition(topic, partition) is not { } info)
        {
            var (code, message) = services.Metadata.UnknownPartition(topic, partition);
            return new BrokerException(code, message);
        }

        if (info.FindServed(subscription) is { } known)
        {
            found = new SubscribedPartition(info, known) { TopicId = snapshot.Topics[topic].Id };
            return Refuse(services, info, writes);
        }

        return RefuseUntilCaughtUp(services) ?? new BrokerException(
            ErrorCode.UnknownSubscription,
            $"Topic \"{PrintableText.Shorten(topic)}\" has no subscription \"{PrintableText.Shorten(subscription)}\" "
            + "on this broker.");
    }

    /// <summary>Null once this broker can say that a subscription does not exist: workers give up when they hear that.</summary>
    public static BrokerException? RefuseUntilCaughtUp(ClientServices services) => services.Metadata.HasCaughtUp
        ? null
        : new BrokerException(
            ErrorCode.MetadataNotAvailable, "This broker has just started and is still loading the subscriptions.");

    /// <summary>As <see cref="TryFind"/>.</summary>
    /// <exception cref="BrokerException">Why nothing can be done here.</exception>
    public static SubscribedPartition Find(
        ClientServices services, string subscription, string topic, int partition, bool writes = true) =>
        TryFind(services, subscription, topic, partition, out var found, writes) is { } refusal ? throw refusal : found;

    /// <summary>A lease as clients are told of it.</summary>
    public LeasedRecords ToClient(QueueLease lease, bool marksSuspects) =>
        new(lease.First, lease.Count, TokenBase + lease.Token, lease.Deliveries, lease.Failures)
        {
            IsSuspect = marksSuspects && lease.IsSuspect,
        };

    /// <summary>What a client says, with tokens as the queue has them. Those of an earlier topic become 0, which no lease has.</summary>
    public IReadOnlyList<SettledItem> FromClient(IReadOnlyList<SettledItem> items) => TokenBase is > 0 and var least
        ? [.. items.Select(item => item with { Token = Math.Max(item.Token, least) - least })]
        : items;

    /// <summary>By the newest metadata, which the partition's shard follows a moment later.</summary>
    public bool IsPausedNow(ClientServices services) =>
        services.Metadata.Snapshot.ByGroup.GetValueOrDefault(Partition.Group)?.IsPaused(Subscription) ?? false;

    /// <summary>Brings a request to the partition's shard.</summary>
    /// <exception cref="BrokerException">ShuttingDown: the broker is stopping.</exception>
    public void Post(ClientServices services, IShardWork work)
    {
        if (!services.Shards.Post(Partition.Group, work))
        {
            throw new BrokerException(ErrorCode.ShuttingDown, $"Broker {services.Options.BrokerId} is stopping.");
        }
    }

    private static BrokerException? Refuse(ClientServices services, PartitionInfo partition, bool writes)
    {
        var broker = services.Options.BrokerId;
        return partition.RunningOn(broker).IsNone
            ? new BrokerException(ErrorCode.NotLeader, $"Broker {broker} holds no replica of {partition}.")
            {
                Leader = services.Leaders.LeaderOf(partition.Group),
            }
            : writes ? WriteCheck.RefuseProgress(services.Shards.Services, partition, broker) : null;
    }
}
