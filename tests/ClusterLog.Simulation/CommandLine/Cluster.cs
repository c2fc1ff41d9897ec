using ClusterLog.Simulation.Clocks;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Migration;
using ClusterLog.Simulation.Mirrors;
using ClusterLog.Simulation.Shrinking;
using ClusterLog.Simulation.Snapshots;
using ClusterLog.Simulation.Tiering;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.CommandLine;

/// <summary>Every simulation that this program runs: its faults, its clients, and those who watch.</summary>
internal static class Cluster
{
    private static readonly Func<ulong, TextWriter?, SimulationResult>[] ShortWorlds =
        [TransactionWorkload.Run, FullDiskWorkload.Run, ClockWorkload.Run, RedriveWorkload.Run, TenantWorkload.Run];

    /// <summary>Runs a seed's main world and, as long as they pass, its short worlds.</summary>
    public static SimulationResult Run(ulong seed, TextWriter? text)
    {
        var scenario = Scenario.Of(seed);
        var result = Run(scenario, scenario.All, text);
        var worlds = seed % MirrorWorkload.SeedsPerRun == 0 ? [.. ShortWorlds, MirrorWorkload.Run] : ShortWorlds;
        worlds = seed % PendingWorkload.SeedsPerRun == 1 ? [.. worlds, PendingWorkload.Run] : worlds;
        worlds = seed % SnapshotWorkload.SeedsPerRun == 2 ? [.. worlds, SnapshotWorkload.Run] : worlds;
        foreach (var run in worlds.TakeWhile(_ => result.Violation is null))
        {
            var next = run(seed, text);
            next.Statistics.Add(result.Statistics);
            result = next with { Hash = result.Hash ^ next.Hash };
        }

        return result;
    }

    /// <summary>The single world that <c>--world</c> selects; null without the option.</summary>
    public static Func<ulong, TextWriter?, SimulationResult>? SelectWorld(Arguments arguments) => arguments.Option("--world") switch
    {
        null => null,
        ExpiryWorkload.Name => ExpiryWorkload.Run,
        TransactionWorkload.Name => TransactionWorkload.Run,
        FullDiskWorkload.Name => FullDiskWorkload.Run,
        ClockWorkload.Name => ClockWorkload.Run,
        MigrationWorkload.Name => MigrationWorkload.Run,
        MigrationWorkload.PauseName => MigrationWorkload.RunWithPauses,
        BackoffWorkload.Name => BackoffWorkload.Run,
        MirrorWorkload.Name => MirrorWorkload.Run,
        PendingWorkload.Name => PendingWorkload.Run,
        RedriveWorkload.Name => RedriveWorkload.Run,
        SessionWorkload.Name => SessionWorkload.Run,
        TenantWorkload.Name => TenantWorkload.Run,
        RecordIdWorkload.Name => RecordIdWorkload.Run,
        SchemaWorkload.Name => SchemaWorkload.Run,
        SnapshotWorkload.Name => SnapshotWorkload.Run,
        TieredWorld.Name => static (seed, text) => RunTiered(seed, text).Result,
        var other => throw new UsageException(
            $"Option --world takes {ExpiryWorkload.Name} or {TransactionWorkload.Name} or {TieredWorld.Name} "
            + $"or {FullDiskWorkload.Name} or {ClockWorkload.Name} or {RedriveWorkload.Name} "
            + $"or {MigrationWorkload.Name} or {MigrationWorkload.PauseName} or {MirrorWorkload.Name} "
            + $"or {BackoffWorkload.Name} or {PendingWorkload.Name} "
            + $"or {RecordIdWorkload.Name} or {SnapshotWorkload.Name} "
            + $"or {SessionWorkload.Name} or {TenantWorkload.Name} or {SchemaWorkload.Name}, found {other}."),
    };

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
        });
        return (result with { World = TieredWorld.Name }, tiered!.HasOffloaded);
    }

    private static ClusterWorkload Start(World world, WorkloadPlan plan)
    {
        var checker = new InvariantChecker();
        world.Observe(new InvariantObserver(checker));
        world.Observe(new DepthObserver());
        world.Observe(new ExpiryObserver());
        return new ClusterWorkload(plan, checker);
    }
}
