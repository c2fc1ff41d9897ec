using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Plans;

/// <summary>
/// Records what a world has drawn, or substitutes a stored plan for it. Each world draws in its own way, but all of
/// them pass the result through here, so none needs code for plans. A simulation has one thread, and so has a scope.
/// </summary>
internal sealed class PlanScope : IDisposable
{
    [ThreadStatic]
    private static PlanScope? _current;

    /// <param name="stored">The plan to substitute; null to record only.</param>
    public PlanScope(SimulationPlan? stored)
    {
        if (stored is not null)
        {
            Settings = stored.Settings;
            Faults = new FaultPlan(stored.Faults);
            Workload = stored.Workload;
        }

        _current = this;
    }

    public WorldSettings? Settings { get; private set; }

    public FaultPlan? Faults { get; private set; }

    public WorkloadPlan? Workload { get; private set; }

    public static WorldSettings Resolve(WorldSettings drawn) => _current is null ? drawn : _current.Settings ??= drawn;

    public static FaultPlan Resolve(FaultPlan drawn) => _current is null ? drawn : _current.Faults ??= drawn;

    public static WorkloadPlan Resolve(WorkloadPlan drawn) => _current is null ? drawn : _current.Workload ??= drawn;

    public void Dispose() => _current = null;
}
