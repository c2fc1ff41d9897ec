using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>What this broker knows of partitions' first replicas as leaders.</summary>
internal sealed class PreferredLeaders(ClientServices services)
{
    private static readonly TimeSpan LeaderPollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Whether the first replica is in sync, on a broker that leader balancing gives partitions to.</summary>
    public bool CanPreferredLead(PartitionInfo partition)
    {
        var (broker, health) = (partition.Replicas[0].Value, services.Health!.Sync.Table);
        return services.Metadata.Snapshot.Brokers.GetValueOrDefault(broker)?.State == BrokerState.Active
            && health.FitnessOf(broker) < BrokerFitness.Unwritable
            && health.HealthOf(partition, broker) == ReplicaHealth.InSync;
    }

    /// <inheritdoc cref="LeaderRacks.PassesOverFirst"/>
    public bool IsOutsideLeaderRacks(PartitionInfo partition) =>
        new LeaderRacks(services.Metadata.Snapshot.Brokers).PassesOverFirst(partition);

    /// <summary>Whether the first replica leads, as far as this broker knows.</summary>
    public bool IsLedByPreferred(PartitionInfo partition) =>
        services.Leaders.LeaderOf(partition.Group).Leader.Value == partition.Replicas[0].Value;

    /// <summary>Waits until the preferred replicas lead, or the time is up.</summary>
    public async Task WaitForPreferredAsync(
        IReadOnlyList<PartitionInfo> partitions, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = services.Time.GetTimestamp();
        while (!partitions.All(IsLedByPreferred) && services.Time.GetElapsedTime(started) < timeout)
        {
            await Task.Delay(LeaderPollInterval, services.Time, cancellationToken);
        }
    }
}
