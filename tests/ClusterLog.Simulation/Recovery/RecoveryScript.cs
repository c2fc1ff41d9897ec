using System.Collections.Immutable;
using ClusterLog.Broker.Hosting.Recovery;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Disk;
using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Rot;
using ClusterLog.Simulation.Upgrades;
using ClusterLog.Simulation.Worlds;
using ClusterLog.Storage;
using ClusterLog.Storage.Directories;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Simulation.Recovery;

/// <summary>
/// A majority loses its disks while the survivors lag by different amounts. Power fails repeatedly during their recovery. The cluster
/// then grows back, and every broker must serve exactly what the best survivor held and what was written since.
/// </summary>
internal sealed class RecoveryScript(SimulatedRandom random) : RotScript, IObserver
{
    private RecoveryPlan? _plan;

    public int Interruptions { get; private set; }

    public static (SimulationResult Result, int Interruptions) Run(ulong seed, TextWriter? text)
    {
        var random = SimulatedRandom.For(seed, (ulong)RandomStream.Settings);
        var settings = new WorldSettings(random)
        {
            Brokers = seed % 2 == 0 ? 3 : 5,
            SafetyTime = WorldSettings.Second,
            LivenessTimeMax = 300 * WorldSettings.Second,
        };
        var script = new RecoveryScript(random);
        var world = new World(seed, settings, FaultPlan.None, new(text));
        var violation = world.Run(script);

        // A recovery skips millions of log indexes, which would swamp the totals of a run.
        world.Statistics.Committed = 0;
        return (new(seed, world.Trace.Hash, violation, world.Statistics, FaultPlan.None), script.Interruptions);
    }

    public override void OnBrokerStopped(SimulatedBroker broker, bool diskLost) =>
        base.OnBrokerStopped(broker, diskLost && _plan?.Lost.Contains(broker.Id) != true);

    public void OnStep(SimulatedBroker broker)
    {
        if (_plan is { } plan && broker.Life?.Metadata.Snapshot is { Version.Value: > 0 } seen
            && (seen.ClusterId != plan.After.ClusterId || seen.Recoveries is not [var recovery]
                || !plan.Lost.All(lost => recovery.Fences(lost, 0, plan.Before.Brokers[lost].DirectoryId) && recovery.Fences(lost, plan.Before.ClusterId, 0))
                || seen.Brokers.Values.Any(member => recovery.Fences(member.BrokerId, 0, member.DirectoryId))))
        {
            throw new ViolationException(nameof(Invariant.LostBrokersStayFenced), $"{broker} at metadata entry {seen.Version}");
        }
    }

    protected override async Task ScriptAsync()
    {
        ImmutableArray<int> all = [.. World.Brokers.Select(static broker => broker.Id)];
        await Cluster.SettleAsync();
        await Cluster.UntilAsync("the feature level rises", () => World.Statistics.Level == Releases.Current);
        await ChangeAsync(new NameClusterCommand(7, all));
        await ChangeAsync(new CreateTopicCommand("t", 2, all.Length, 1, [all, all]));
        var partitions = NewPartitions();
        var survivors = World.Brokers.OrderBy(_ => random.Next()).Take(all.Length / 2).ToArray();
        foreach (var survivor in survivors)
        {
            await WriteAsync(partitions, producer: survivor.Id);
            await Cluster.UntilAsync($"{survivor} has all", () => partitions.All(one => survivor.Find(one.Group)?.Log.NextOffset == one.EndOffset));
            await World.Delay(WorldSettings.Second);
            survivor.Crash(powerLost: true, losesAll: false);
        }

        await WriteAsync(NewPartitions(), producer: 10);
        SurvivorReport[] reports = [.. survivors.Select(Inspect)];
        _plan = RecoveryPlanner.Plan(reports);
        _plan.Lost.ToList().ForEach(World.Operator.Replace);
        foreach (var survivor in survivors)
        {
            Recover(survivor, reports);
            survivor.Start();
        }

        await ChangeAsync(new RegisterBrokerCommand(_plan.Before.Brokers[_plan.Lost.First()]), ErrorCode.BrokerRemoved);
        await WriteAsync(partitions, producer: 11);
        foreach (var partition in partitions)
        {
            await ChangeAsync(new AssignReplicasCommand(partition.Group, all));
        }

        await ChangeAsync(new SetMetadataVotersCommand([.. _plan.After.MetadataVoters], all));
        await Cluster.SettleAsync();
        foreach (var broker in all)
        {
            await Cluster.LeadAsync(broker);
            foreach (var partition in partitions)
            {
                await Cluster.ReadAsync(partition, broker, mustLead: true);
            }
        }
    }

    private static RotPartition[] NewPartitions() => [new("t", 0, new(1)), new("t", 1, new(2))];

    private SurvivorReport Inspect(SimulatedBroker broker) => SurvivorInspector.Inspect(broker.Id, StoredLog.OpenAll(broker.Disk, World.Settings.ToStorageOptions()), []);

    // Like an operator who repeats the command only while the broker refuses to start or has not changed.
    private void Recover(SimulatedBroker broker, SurvivorReport[] reports)
    {
        for (var calls = random.Next(1, 60); ; calls += random.Next(1, 12))
        {
            var (journal, found) = (RecoveryFiles.LoadJournal(broker.Disk), Inspect(broker));
            if (journal is null && !reports.Single(report => report.BrokerId == broker.Id).HasSameLogs(found))
            {
                return;
            }

            broker.Disk.CrashAtCall(calls);
            try
            {
                Write(broker, journal ?? ReportCodec.Encode(reports));
            }
            catch (Exception error) when (error is SimulatedCrashException or IOException && broker.Disk.IsDown)
            {
                Interruptions++;
            }

            broker.Disk.CancelFaults();
            broker.Disk.Restart(powerLost: true, losesAll: random.Next(2) == 0);
        }
    }

    private void Write(SimulatedBroker broker, byte[] journal)
    {
        var engine = StorageEngine.OpenByHand(
            World.Settings.ToStorageOptions(), IdentityFile.Load(broker.Disk, ""), broker.Disk, new SimulatedTimeProvider(broker), NullLoggerFactory.Instance);
        using var lane = engine.Lane;
        RecoveryWriter.Write(StorageSet.Of(engine), broker.Id, RecoveryPlanner.Plan(ReportCodec.Decode(journal, "journal")), journal, task =>
        {
            while (!task.IsCompleted)
            {
                _ = broker.Disk.IsDown ? throw new IOException("The power failed.") : (engine.Files.RunOnce(), lane.RunOnce(), engine.SegmentWriter.RunOnce());
            }

            task.GetAwaiter().GetResult();
        });
    }

    private async Task WriteAsync(RotPartition[] partitions, int producer)
    {
        foreach (var partition in partitions)
        {
            var batches = new RotProducer(partition, producer, World.Seed);
            for (var left = random.Next(1, 30); left > 0; left--)
            {
                await Cluster.WriteAsync(partition, batches.Next(World.Now));
            }
        }
    }

    private async Task ChangeAsync(MetadataCommand command, ErrorCode expected = ErrorCode.None)
    {
        while (true)
        {
            await Cluster.UntilAsync($"{command} gives {expected}", () => Cluster.LeaderOf(GroupId.Metadata) is not null);
            var proposal = Cluster.LeaderOf(GroupId.Metadata)!.Life!.Metadata.Propose(MetadataCommandCodec.Encode(command));
            await World.Delay(WorldSettings.Second);
            if (proposal is { IsCompletedSuccessfully: true } && (await proposal).Error == expected)
            {
                return;
            }
        }
    }
}
