using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Clocks;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>On the metadata leader, deletes the snapshots whose expiry a majority of clocks has reached.</summary>
internal sealed class SnapshotReaper(IMetadataGroup metadata, MetadataService service, ClusterClock clock)
{
    private (object? Source, SubscriptionInfo? First) _next;

    /// <summary>Deletes the snapshot that expires first, if it has expired.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var state = metadata.Snapshot;
        if (!ReferenceEquals(state, _next.Source))
        {
            // A restore would create the snapshot again, or fail because its retired topic went with it.
            var snapshots = state.Subscriptions.Values.Where(one => one.Settings.SnapshotExpiresAt > 0
                && state.Topics.GetValueOrDefault(one.Topic)?.Config
                    is not ({ IsRestoring: true } or { IsDemoted: true }));
            _next = (state, snapshots.MinBy(static one => one.Settings.SnapshotExpiresAt));
        }

        if (_next.First is not { } first || first.Settings.SnapshotExpiresAt > clock.ConfirmedMs
            || !metadata.IsLeader || !metadata.HasCaughtUp)
        {
            return;
        }

        try
        {
            await service.ProposeAsync(new DeleteQueueCommand(first.Name, first.Id, IfIdle: false), cancellationToken);
        }
        catch (BrokerException)
        {
            // The next round retries.
        }
    }
}
