using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Shrinking;
using ClusterLog.Simulation.Tiering;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.CommandLine;

/// <summary>Runs a seed, and puts together its main world: faults, clients and observers.</summary>
internal static class Cluster
{
    /// <summary>Runs a seed's worlds up to the first violation. The hash and the statistics cover all.</summary>
    public static SimulationResult Run(ulong seed, TextWriter? text)
    {
        SimulationResult? result = null;
        foreach (var world in WorldTable.Of(seed))
        {
            var next = world.Run(seed, text);
            if (result is not null)
            {
                next.Statistics.Add(result.Statistics);
                next = next with { Hash = result.Hash ^ next.Hash };
            }

            result = next;
            if (result.Violation is not null)
            {
                break;
            }
        }

        return result!;
    }

    /// <summary>Runs a part of what a seed draws.</summary>
    public static SimulationResult Run(Scenario scenario, IReadOnlyList<ScenarioPart> kept, TextWriter? text)
    {
        var parts = kept.ToHashSet();
        return Simulator.Run(scenario.Seed, scenario.FaultsOf(parts), text, world => Start(world, scenario.WorkloadOf(parts)));
    }

    /// <summary>Runs a seed's main world with tiered topics.</summary>
    public static (SimulationResult Result, bool HasOffloaded) RunTiered(ulong seed, TextWriter? text)
    {
        TieredWorld? tiered = null;
        var result = Simulator.Run(seed, plan: null, text, world =>
        {
            world.Observe(world.Tiered = tiered = new TieredWorld(world));
            return Start(world, TieredWorld.Tier(WorkloadPlan.Draw(seed, world.Settings)));
        }, levelMin: FeatureLevel.ObjectStorage);
        return (result with { World = TieredWorld.Name }, tiered!.HasOffloaded);
    }

    private static ClusterWorkload Start(World world, WorkloadPlan plan)
    {
        var checker = new InvariantChecker();
        world.Observe(new InvariantObserver(checker));
        world.Observe(new DepthObserver());
        world.Observe(new ExpiryObserver());
        return new ClusterWorkload(Plans.PlanScope.Resolve(plan), checker);
    }
}
