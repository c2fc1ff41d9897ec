using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.PubSub.Calls;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Server.Hosting;

/// <summary>Adapts the broker to the Google Pub/Sub gateway, which does not reference it.</summary>
internal sealed class PubSubHost(GatewayAccess broker) : IPubSubHost
{
    public IEnumerable<string> TopicNames => Snapshot.Topics.Keys;

    public IEnumerable<string> SubscriptionNames => Snapshot.Subscriptions.Keys;

    // An operator who has lowered the broker's limit meant it for gateways too.
    public bool AllowsLargeRecords => broker.Services.Options.Limits.RecordBytesMax >= ProtocolLimits.RecordBytesMax;

    public bool HasRetrySettings => Snapshot.FeatureLevel >= FeatureLevel.StreamLifecycle;

    public int FrameBytesMax => broker.Services.Options.Limits.FrameBytesMax;

    private MetadataSnapshot Snapshot => broker.Services.Metadata.Snapshot;

    public void RequireFeatureLevel()
    {
        try
        {
            FeatureGate.Require(FeatureLevel.Streams, "the Google Pub/Sub gateway", broker.Services.Metadata);
        }
        catch (BrokerException error)
        {
            throw new ClusterLogException(error.Code, error.Message);
        }
    }

    public StoredTopic? FindTopic(string name) =>
        Snapshot.Topics.GetValueOrDefault(name) is { IsInternal: false } topic ? Convert(topic) : null;

    public StoredSubscription? FindSubscription(string name)
    {
        var snapshot = Snapshot;
        return snapshot.Subscriptions.GetValueOrDefault(name) is { Settings: var settings } found
            && snapshot.Topics.GetValueOrDefault(found.Topic) is { } topic
            ? new(name, (long)found.Id.Value, Convert(topic), found.Starts)
            {
                LeaseMs = settings.LeaseMs,
                FailuresMax = settings.FailuresMax,
                DeadLetterTopic = settings.DeadLetterTopic,
                BackoffMs = (settings.BackoffMs, settings.BackoffMaxMs),
                IsByKey = settings.IsByKey,
                RedeliversRestOfKey = settings.RedeliversRestOfKey,
                Filter = settings.Filter,
                TtlMs = settings.Policy.TtlMs,
                IdleMs = settings.Policy.IdleMs,
                RetainsAcked = settings.AckedRetentionMs > 0,
                SnapshotExpiresAt = settings.SnapshotExpiresAt,
            }
            : null;
    }

    public void CountCall(string method, string status) => broker.Metrics.PubSub.CallEnded(method, status);

    public void CountStreams(int change) => broker.Metrics.PubSub.StreamsChanged(change);

    private static StoredTopic Convert(TopicInfo topic) => new(topic.Name, topic.Id, topic.Partitions.Length)
    {
        IsRetired = topic.Config.IsRetired,
        DeletesAcked = topic.Config.DeletesAcked,
        RetentionMs = topic.Config.DeletesAcked ? topic.Config.AckedRetentionMs : topic.Config.RetentionMs,
    };
}
