using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.CommandLine;

/// <summary>A row of the <see cref="WorldTable"/>.</summary>
/// <param name="Name">The value of <c>--world</c>.</param>
/// <param name="Period">A plain run includes it in one of so many seeds.</param>
/// <param name="Turn">The remainder of those seeds, divided by the period.</param>
internal sealed record WorldKind(
    string Name, ulong Period, ulong Turn, Func<ulong, TextWriter?, SimulationResult> Simulate)
{
    /// <summary>The result names the world, for the replay command.</summary>
    public SimulationResult Run(ulong seed, TextWriter? text) => Simulate(seed, text) with { World = Name };
}
