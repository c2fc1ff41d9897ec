using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Upgrades;

/// <summary>
/// Restarts the brokers of an earlier release with the current one, in turn, during the faults. The metadata's leader
/// then raises the level by itself. No world ends before it has reached the current level.
/// </summary>
internal sealed class RollingUpgrade(World world) : IObserver
{
    public void OnStarted(World _)
    {
        world.Statistics.StartLevel = world.Settings.StartLevel;
        if (world.Settings.StartLevel == Releases.Current)
        {
            return;
        }

        // The restarts end within the first two thirds of the faults, so that both levels get their share.
        var random = world.RandomFor(RandomStream.Upgrade);
        var duration = world.Settings.SafetyTime;
        var at = random.Between(duration / 5, duration / 2);
        var first = random.Next(world.Brokers.Count);
        for (var i = 0; i < world.Brokers.Count; i++)
        {
            world.After(at, world.Brokers[(first + i) % world.Brokers.Count].Upgrade);
            at += random.Between(duration / 100, duration / 25);
        }
    }

    public void OnStep(SimulatedBroker broker)
    {
        var level = broker.Life!.Metadata.Snapshot.FeatureLevel;
        if (level > world.Statistics.Level)
        {
            world.Statistics.Level = level;
            world.Trace.Note($"the cluster has feature level {level}");
        }
    }

    public string? MissingForLiveness(World _) => world.Statistics.Level == Releases.Current
        ? null
        : $"the feature level is {world.Statistics.Level}, not {Releases.Current}";
}
