using ClusterLog.Simulation.CommandLine;
using ClusterLog.Simulation.Shrinking;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Plans;

/// <summary>Turns a seed into a plan, and runs plans.</summary>
internal static class PlanRunner
{
    /// <summary>Runs one world of a seed, and returns what it drew.</summary>
    public static (SimulationPlan Plan, SimulationResult Result) Record(ulong seed, string world, TextWriter? text)
    {
        using var scope = new PlanScope(stored: null);
        var result = RunWorld(seed, world, text);
        var plan = new SimulationPlan(seed, world, scope.Settings!, scope.Faults!.Faults) { Workload = scope.Workload };
        return (plan, result);
    }

    /// <summary>Runs a plan. With an unchanged simulator, the trace is that of the run that recorded it.</summary>
    public static SimulationResult Run(SimulationPlan plan, TextWriter? text)
    {
        using var scope = new PlanScope(plan);
        return RunWorld(plan.Seed, plan.World, text) with { Plan = scope.Faults! };
    }

    private static SimulationResult RunWorld(ulong seed, string world, TextWriter? text)
    {
        if (world == SimulationPlan.MainWorld)
        {
            var scenario = Scenario.Of(seed);
            return Cluster.Run(scenario, scenario.All, text);
        }

        var run = Cluster.SelectWorld(new Arguments(["--world", world], "--world"))!;
        return run(seed, text);
    }
}
