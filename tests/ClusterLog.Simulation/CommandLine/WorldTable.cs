using ClusterLog.Simulation.Clocks;
using ClusterLog.Simulation.Growth;
using ClusterLog.Simulation.Incidents;
using ClusterLog.Simulation.Migration;
using ClusterLog.Simulation.Mirrors;
using ClusterLog.Simulation.Plans;
using ClusterLog.Simulation.Recovery;
using ClusterLog.Simulation.Shrinking;
using ClusterLog.Simulation.Sites;
using ClusterLog.Simulation.Snapshots;
using ClusterLog.Simulation.Tiering;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.CommandLine;

/// <summary>Every world, and the seeds on which a plain run includes it.</summary>
internal static class WorldTable
{
    // Worlds choose their variants by the seed modulo 2, 3, 4, 5 and 8. A period with one of those factors would hide
    // some variants from fresh seeds, so the periods are other primes.
    public static IReadOnlyList<WorldKind> All { get; } =
    [
        new(SimulationPlan.MainWorld, Period: 1, Turn: 0, RunMain),
        new(TransactionWorkload.Name, 1, 0, TransactionWorkload.Run),
        new(FullDiskWorkload.Name, 1, 0, FullDiskWorkload.Run),
        new(ClockWorkload.Name, 1, 0, ClockWorkload.Run),
        new(RedriveWorkload.Name, 1, 0, RedriveWorkload.Run),
        new(TenantWorkload.Name, 1, 0, TenantWorkload.Run),
        new(MirrorWorkload.Name, 7, 0, MirrorWorkload.Run),
        new(PendingWorkload.Name, 7, 1, PendingWorkload.Run),
        new(SnapshotWorkload.Name, 7, 2, SnapshotWorkload.Run),
        new(ExpiryWorkload.Name, 7, 3, ExpiryWorkload.Run),
        new(MigrationWorkload.Name, 7, 4, MigrationWorkload.Run),
        new(MigrationWorkload.PauseName, 7, 5, MigrationWorkload.RunWithPauses),
        new(BackoffWorkload.Name, 7, 6, BackoffWorkload.Run),
        new(RecordIdWorkload.Name, 7, 0, RecordIdWorkload.Run),
        new(SchemaWorkload.Name, 7, 1, SchemaWorkload.Run),
        new(SessionWorkload.Name, 7, 2, SessionWorkload.Run),
        new(SitesWorld.Name, 7, 3, SitesWorld.Run),
        new(IncidentWorkload.Name, 7, 4, IncidentWorkload.Run),
        new(GrowthWorkload.Name, 7, 5, GrowthWorkload.Run),
        new(GrowthWorkload.TableName, 7, 6, GrowthWorkload.RunTable),
        new(TieredWorld.Name, 11, 0, static (seed, text) => Cluster.RunTiered(seed, text).Result),
        new("accounts", 11, 2, Long(static world => new AccountsWorkload(world))),
        new("classic-groups", 11, 4, Long(static world => new ClassicGroupWorkload(world))),
        new("share-groups", 11, 6, Long(static world => new ShareGroupWorkload(world))),
        new("recovery", 11, 8, static (seed, text) => RecoveryScript.Run(seed, text).Result),
        new(FullLinkWorkload.Name, 11, 9, FullLinkWorkload.Run),
        new(RetirementWorkload.Name, 11, 10, RetirementWorkload.Run),
    ];

    public static IEnumerable<WorldKind> Of(ulong seed) => All.Where(world => seed % world.Period == world.Turn);

    /// <exception cref="UsageException">There is no such world.</exception>
    public static WorldKind Find(string name) => All.FirstOrDefault(world => world.Name == name)
        ?? throw new UsageException(
            $"Option --world takes one of {string.Join(", ", All.Select(static world => world.Name))}; found {name}.");

    private static SimulationResult RunMain(ulong seed, TextWriter? text)
    {
        var scenario = Scenario.Of(seed);
        return Cluster.Run(scenario, scenario.All, text);
    }

    /// <summary>A workload under all the faults of the seed's main world.</summary>
    private static Func<ulong, TextWriter?, SimulationResult> Long(Func<World, IWorkload> workload) =>
        (seed, text) => Simulator.Run(seed, plan: null, text, workload);
}
