using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Features.Forwarding;

/// <summary>Creates <see cref="RouteTopics"/> on first use, as the broker itself. Thread safe.</summary>
internal sealed class RouteTopicCreator(ClientServices services)
{
    /// <summary>Twice the deduplication window.</summary>
    private const long PublishedRetentionMs = 600_000;

    /// <summary>How late a message is that a broker was routing when it died.</summary>
    private const int DelayedLeaseMs = 10_000;

    private readonly LogThrottle<string> _warnings = new(services.Time);

    /// <summary>False below its feature level, at a limit on topics, and while the topic takes no writes.</summary>
    /// <exception cref="BrokerException">A transient error.</exception>
    public async ValueTask<bool> TryOpenAsync(string name, CancellationToken cancellationToken)
    {
        var snapshot = services.Metadata.Snapshot;
        if (snapshot.FeatureLevel < FeatureLevel.Failover || LeavesTenant(snapshot, name))
        {
            return false;
        }

        if (!Exists(snapshot, name))
        {
            await CreateAsync(name, cancellationToken);
        }

        return IsOpen(services.Metadata.Snapshot, name);
    }

    // The suffix must not carry the name into another tenant, as it does from exchange "shop" to tenant "shop.".
    // A topic that an earlier release created stays in use.
    private static bool LeavesTenant(MetadataSnapshot snapshot, string name)
    {
        var (tenants, source) = (snapshot.Security.Tenants, RouteTopics.SourceOf(name) ?? name);
        return tenants.Of(name)?.Name != tenants.Of(source)?.Name && !snapshot.Topics.ContainsKey(name);
    }

    private static bool Exists(MetadataSnapshot snapshot, string name) => RouteTopics.IsDelayed(name)
        ? snapshot.Subscriptions.GetValueOrDefault(name)?.Topic == name
        : snapshot.Topics.ContainsKey(name);

    private static bool IsOpen(MetadataSnapshot snapshot, string name) =>
        Exists(snapshot, name) && snapshot.Topics[name].Config is { IsReadOnly: false, IsRestoring: false };

    private async Task CreateAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            var id = services.MetadataService.NextChangeId() & long.MaxValue;
            var topic = new CreateTopicCommand(name, PartitionCount: 1, ReplicaCount: 0, id, []);
            MetadataCommand command = RouteTopics.IsDelayed(name)
                ? QueueOf(topic, name, id)
                : topic with { Config = new() { RetentionMs = PublishedRetentionMs } };

            // The preview keeps a lasting refusal out of the metadata log.
            services.MetadataService.Preview(command);
            await services.MetadataService.CommitAsync(command, services.AdminTimeout(0), cancellationToken);
        }
        catch (BrokerException error)
            when (error.Code is ErrorCode.TopicAlreadyExists or ErrorCode.SubscriptionAlreadyExists)
        {
            // Another publisher was faster.
        }
        catch (BrokerException error) when (!ErrorCodes.IsTransient(error.Code))
        {
            if (_warnings.ShouldLog(name))
            {
                services.Logger.RouteTopicRefused(name, error.Message);
            }

            return;
        }

        await services.CatalogPeers.SyncAsync(services.Metadata.Snapshot.Version, cancellationToken);
        await services.CatalogPeers.ElectAsync(name, cancellationToken);
    }

    private CreateQueueCommand QueueOf(CreateTopicCommand topic, string name, long id)
    {
        var config = new TopicSettingsInput(services).ForNewTopic([new(TopicSetting.Cleanup, "acked")], 0);
        topic = topic with { Config = config with { MaxRecordBytes = ProtocolLimits.LargeRecordBytesMax } };
        var settings = new SubscriptionSettings { FailuresMax = 0, LeaseMs = DelayedLeaseMs };
        return new CreateQueueCommand(topic, new(name, name, id, [], settings), []);
    }
}
