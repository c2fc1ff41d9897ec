using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Clocks;

/// <summary>
/// Sets the wall clocks of a fixed minority 8 to 60 days wrong, and right again. Healing leaves them as they are.
/// </summary>
internal sealed class ClockSkewer(World world, SimulatedRandom random)
{
    private const long Day = 86_400 * WorldSettings.Second;

    /// <summary>Call before the brokers have done anything, so that some start with a wrong clock.</summary>
    public void Start()
    {
        var first = random.Next(world.Brokers.Count);
        if (world.Brokers.Count < 5)
        {
            Jump(world.Brokers[first], [-1, 1]);
            return;
        }

        // Leases and delays trust the earlier of any two clocks until a majority answers, so the two err in opposite
        // ways.
        Jump(world.Brokers[first], [1]);
        Jump(world.Brokers[(first + 1) % world.Brokers.Count], [-1]);
    }

    private void Jump(SimulatedBroker broker, int[] signs)
    {
        if (world.IsHealed)
        {
            return;
        }

        var sign = random.Chance(200) ? 0 : signs[random.Next(signs.Length)];
        broker.Clock.Skew = sign * random.Between(8 * Day, 60 * Day);
        world.Trace.Note($"fault: the clock of {broker} is {broker.Clock.Skew / Day} days ahead");
        world.After(random.Between(1, 10_000) * WorldSettings.Millisecond, () => Jump(broker, signs));
    }
}
