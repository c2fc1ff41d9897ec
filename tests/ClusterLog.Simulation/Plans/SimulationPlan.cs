using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Plans;

/// <summary>
/// Everything that one world draws before it starts. Unlike a seed, a plan keeps its settings, clients and faults when
/// the simulator learns to draw others.
/// </summary>
/// <param name="Seed">The source of what is drawn during the run, such as latencies and the records' contents.</param>
/// <param name="World">The value of <c>--world</c>.</param>
internal sealed record SimulationPlan(
    ulong Seed, string World, WorldSettings Settings, IReadOnlyList<PlannedFault> Faults)
{
    public const string MainWorld = "main";

    /// <summary>Why the plan is stored: the bug that it found.</summary>
    public string Description { get; init; } = string.Empty;

    /// <summary>Null in a world whose clients are a fixed script.</summary>
    public WorkloadPlan? Workload { get; init; }
}
