using ClusterLog.Broker.Controllers.Features;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Simulation.Upgrades;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Simulation.Brokers;

/// <summary>
/// The product's <see cref="LevelRaiser"/> in one broker process. Simulated peers send no greetings and never
/// downgrade, so it goes by their registrations alone.
/// </summary>
internal sealed class SimulatedLevels(BrokerLife life, SimulatedBroker broker, ILogger logger) : IPeerLevels
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    public async void Start()
    {
        var options = new PeerOptions
        {
            BrokerId = broker.Id,
            ClusterName = "simulation",
            Cluster = [.. broker.World.Brokers.Select(static one => new PeerAddress(one.Id, "simulated", one.Id))],
            Incarnation = (ulong)broker.Starts,
        };
        var raiser = new LevelRaiser(options, life.Metadata, life.MetadataService, this, logger);
        while (!life.IsDead && life.Metadata.Snapshot.FeatureLevel < Releases.Current)
        {
            await Task.Delay(Interval, life.Time);
            if (life.Metadata.IsLeader)
            {
                await TryRaiseAsync(raiser);
            }
        }
    }

    public FeatureLevels? LevelsOf(ReplicaId peer) => null;

    public void RequireLevel(int level)
    {
        // There are no greetings to refuse.
    }

    private async Task TryRaiseAsync(LevelRaiser raiser)
    {
        try
        {
            await raiser.TryRaiseAsync(CancellationToken.None);
        }
        catch (BrokerException error)
        {
            broker.World.Trace.Note($"broker {broker.Id} has not raised the feature level: {error.Message}");
        }
    }
}
