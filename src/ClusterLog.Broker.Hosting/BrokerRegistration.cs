using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Hosting.Joining;
using ClusterLog.Broker.Hosting.Recovery;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <summary>The steps from a start to a registered broker: join, open the metadata replica, register, catch up.</summary>
/// <param name="fail">Stops the broker.</param>
internal sealed class BrokerRegistration(
    ClusterMembership membership,
    FenceCheck fence,
    MetadataAdmission admission,
    ReplicaSupervisor replicas,
    ShardSet shards,
    MetadataGroup metadata,
    MetadataService metadataService,
    HealthMonitor health,
    AdminBootstrap admin,
    Action<Exception> fail,
    ILoggerFactory loggers)
{
    /// <summary>Opens the metadata replica before the listeners start, if its identity is known without asking a peer.</summary>
    public async Task OpenKnownMetadataAsync()
    {
        fence.CheckDirectories();
        if (admission.Known is { } known && membership.Founders.Count > 0)
        {
            await replicas.OpenMetadataAsync(known, membership.Founders);
        }

        await fence.CheckAtStartAsync();
    }

    /// <summary>Takes part in the metadata, once it is known as whom, and makes the broker known to the cluster.</summary>
    public Task JoinAsync(BrokerInfo self, ListenAddress? kafka, CancellationToken cancellationToken) =>
        Task.WhenAll(fence.RunAsync(fail, cancellationToken), RegisterAsync(self, kafka, cancellationToken));

    private async Task RegisterAsync(BrokerInfo self, ListenAddress? kafka, CancellationToken cancellationToken)
    {
        try
        {
            var leaving = Task.CompletedTask;
            await membership.EnterAsync(self, loggers.CreateLogger(LogCategories.Joiner), cancellationToken);
            if (replicas.Manager is null)
            {
                var identity = admission.Known ?? await admission.DecideAsync(cancellationToken);
                await replicas.OpenMetadataAsync(identity, membership.Founders);
            }
            else
            {
                leaving = LeaveIfReplacedAsync(cancellationToken);
            }

            var withKafka = self with { KafkaAddress = kafka?.ToString() ?? string.Empty };
            await AnnounceAsync(withKafka, cancellationToken);
            health.IsRegistered = true;
            await Task.WhenAll(leaving, CatchUpAsync(withKafka, cancellationToken), admin.RunAsync(cancellationToken));
        }
        catch (Exception exception) when (exception is OperationCanceledException or BrokerException or IOException
            or JoinRefusedException)
        {
            if (!cancellationToken.IsCancellationRequested)
            {
                loggers.CreateLogger(LogCategories.BrokerHost).RegistrationFailed(self.BrokerId, exception);
                fail(exception);
            }
        }
    }

    /// <summary>Registers unless the metadata is up to date. Newer fields wait for their feature levels.</summary>
    private Task AnnounceAsync(BrokerInfo self, CancellationToken cancellationToken)
    {
        var level = metadata.Snapshot.FeatureLevel;
        var storable = self with
        {
            KafkaAddress = level >= FeatureLevel.Kafka ? self.KafkaAddress : string.Empty,
            LeaderRacks = level >= FeatureLevel.LeaderRacks ? self.LeaderRacks : string.Empty,
        };
        return metadataService.RegisterBrokerAsync(storable, cancellationToken);
    }

    /// <summary>Registers the Kafka address and the leader racks once every broker can store them.</summary>
    private async Task CatchUpAsync(BrokerInfo self, CancellationToken cancellationToken)
    {
        // The first attempt may have seen metadata from before the last start, with this very version and address.
        await health.CatchUp.RunAsync(cancellationToken, () => AnnounceAsync(self, cancellationToken));
        if (self.KafkaAddress.Length > 0)
        {
            await metadata.WaitForFeatureLevelAsync(FeatureLevel.Kafka, cancellationToken);
            await AnnounceAsync(self, cancellationToken);
        }

        if (self.LeaderRacks.Length > 0)
        {
            await metadata.WaitForFeatureLevelAsync(FeatureLevel.LeaderRacks, cancellationToken);
            await AnnounceAsync(self, cancellationToken);
        }
    }

    /// <summary>A replica of the metadata that was replaced while it was away has lost its identity, like one with damage.</summary>
    private async Task LeaveIfReplacedAsync(CancellationToken cancellationToken)
    {
        if (await admission.IsReplacedAsync(() => metadata.IsCurrent, cancellationToken))
        {
            shards.Post(GroupId.Metadata, new DamageWork(GroupId.Metadata, new CorruptLogException(
                GroupId.Metadata, StorageLayout.SegmentsFolder, 0, "the current replica", "a replaced replica")));
        }
    }
}
