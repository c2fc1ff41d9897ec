using ClusterLog.Simulation.CommandLine;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Plans;

/// <summary>Turns a seed into a plan, and runs plans.</summary>
internal static class PlanRunner
{
    /// <summary>Runs one world of a seed, and returns what it drew.</summary>
    public static (SimulationPlan Plan, SimulationResult Result) Record(ulong seed, string world, TextWriter? text)
    {
        using var scope = new PlanScope(stored: null);
        var result = WorldTable.Find(world).Run(seed, text);
        var plan = new SimulationPlan(seed, world, scope.Settings!, scope.Faults!.Faults) { Workload = scope.Workload };
        return (plan, result);
    }

    /// <summary>Runs a plan. With an unchanged simulator, the trace is that of the run that recorded it.</summary>
    public static SimulationResult Run(SimulationPlan plan, TextWriter? text)
    {
        using var scope = new PlanScope(plan);
        return WorldTable.Find(plan.World).Run(plan.Seed, text) with { Plan = scope.Faults! };
    }
}
