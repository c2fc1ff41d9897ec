using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Broker.Controllers.Paths;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Traces;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Incidents;

/// <summary>
/// A short world in which brokers run their own checks and leader balancing under a steady load. By the seed, a path
/// is cut, a broker moves to another client address, or replicas get other records (<see cref="DisputeScript"/>).
/// The first two are followed by a <see cref="LeaderRackScript"/>.
/// </summary>
internal sealed class IncidentWorkload(World world) : IWorkload
{
    public const string Name = "incidents";
    public const string Topic = "t";

    private const int Partitions = 6;
    private const long StepTimeMax = 60 * WorldSettings.Second;

    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 0);
    private readonly TransactionCalls _calls = new(world, ClusterWorkload.RandomOf(world, 1));
    private (string What, Invariant Invariant, long Since)? _step = ("start", Invariant.Convergence, 0);
    private long _acknowledged;

    private DisputeScript Disputes => field ??= new(world, this, _random);

    public static SimulationResult Run(ulong seed, TextWriter? text)
    {
        var settings = new WorldSettings(SimulatedRandom.For(seed, (ulong)RandomStream.Settings))
        {
            Brokers = 3,
            SafetyTime = 0,
            LivenessTimeMax = 20 * StepTimeMax,
        };
        var world = new World(seed, settings, FaultPlan.None, new Trace(text));
        var violation = world.Run(new IncidentWorkload(world));
        return new(seed, world.Trace.Hash, violation, world.Statistics, FaultPlan.None) { World = Name };
    }

    public async void Start(World _)
    {
        await CreateTopicAsync();
        Produce();
        await UntilAllLeadAsync();
        var first = _random.Next(3);
        var one = world.Brokers[first];
        var other = world.Brokers[(first + _random.Next(1, 3)) % 3];
        await ((world.Seed % 6) switch
        {
            0 => CutAsync(one, other),
            1 => MoveAsync(one),
            2 => Disputes.OutvoteAsync(),
            3 => Disputes.DisagreeAsync(),
            4 => Disputes.CopyAsync(),
            _ => Disputes.MoveAsync(),
        });
        await UntilAllLeadAsync();
        if (world.Seed % 6 < 2)
        {
            await new LeaderRackScript(world, this, _calls).RunAsync(one, other);
            await UntilAllLeadAsync();
        }

        _step = null;
    }

    public void OnBrokerStarted(SimulatedBroker broker)
    {
        var life = broker.Life!;
        var logger = new SimulatedLoggers(life, broker);
        var balancer = new LeaderBalancer(broker.Id, life.Metadata, life, life.Mesh, life.Time, logger)
        {
            Paths = life.Checks.Paths,
        };
        Repeat(life, _ => balancer.LookAsync());
        Repeat(life, life.Checks.Paths.RunOnceAsync);
        Repeat(life, life.Checks.Probe.RunOnceAsync);
        Repeat(life, token => Disputes.Compares ? life.Checks.Replicas.RunOnceAsync(token) : Task.CompletedTask);
        Repeat(life, life.Checks.Disputes.RunOnceAsync);
    }

    public void OnReplicaFailed(SimulatedBroker broker, Exception? reason) => TransactionHistory.Require(
        Disputes.MayStop(broker), Invariant.OnlyOutvotedReplicasAreRebuilt, $"{broker} stopped a replica: {reason}");

    public string? MissingForLiveness(World _) => _step is { } step && world.Now - step.Since > StepTimeMax
        ? throw new ViolationException($"{step.Invariant}", $"still waiting until {step.What}")
        : _step?.What;

    private static async void Repeat(BrokerLife life, Func<CancellationToken, Task> round)
    {
        try
        {
            while (!life.IsDead)
            {
                await Task.Delay(PathMonitor.Interval, life.Time);
                await round(CancellationToken.None);
            }
        }
        catch (OperationCanceledException) when (life.IsDead)
        {
            // Its shard is gone.
        }
    }

    private static bool Leads(SimulatedBroker broker) => broker.Replicas.Any(static replica => replica.Leads);

    public static byte[] BatchOf(int value)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, BitConverter.GetBytes(value));
        return builder.Build().ToArray();
    }

    private async Task CutAsync(SimulatedBroker one, SimulatedBroker other)
    {
        world.Network.Cut(one.Id, other.Id);
        if (_random.Chance(500))
        {
            world.Network.Cut(other.Id, one.Id);
        }

        var third = world.Brokers.Single(broker => broker != one && broker != other);
        var text = $"{new BrokenPath(one.Id, other.Id, IsClientPort: false)}";
        await UntilAsync(
            $"all follow {third}, and both ends name the path",
            Invariant.UnreachableBrokersLeadNothing,
            () => world.Brokers.SelectMany(static any => any.Replicas).All(any => any.Leader.Value == third.Id)
                && new[] { one, other }.All(end => end.Life!.Checks.Paths.Warnings.Contains(text)));
        await WriteAsync();
        world.Network.Join();
        await UntilAsync(
            "the path is forgotten",
            Invariant.Convergence,
            () => world.Brokers.All(static any => any.Life!.Checks.Paths.Broken.Count == 0));
    }

    private async Task MoveAsync(SimulatedBroker broker)
    {
        broker.Crash(powerLost: _random.Chance(500), losesAll: false);
        await _calls.PauseAsync(5_000);
        broker.ClientHost = "elsewhere";
        broker.Start();
        await UntilAsync(
            $"all know the new address of {broker}",
            Invariant.Convergence,
            () => world.Brokers.All(any =>
                any.Life!.Metadata.Snapshot.Brokers.GetValueOrDefault(broker.Id)?.ClientHost == broker.ClientHost));
        await UntilAllLeadAsync();
        broker.IsClientPortBlocked = true;
        await UntilAsync($"{broker} leads nothing", Invariant.UnreachableBrokersLeadNothing, () => !Leads(broker));
        await WriteAsync();
        broker.IsClientPortBlocked = false;
    }

    private async Task CreateTopicAsync()
    {
        while (world.Brokers.Any(static broker => TransactionCalls.Find(broker.Life, Topic) is null))
        {
            await _calls.PauseAsync(500);
            try
            {
                await world.Brokers[0].Life!.MetadataService.CreateTopicAsync(
                    Topic, Partitions, 3, TopicConfig.Default, TimeSpan.FromSeconds(5), CancellationToken.None);
            }
            catch (BrokerException)
            {
                // The cluster is still forming, or an earlier attempt has created it.
            }
        }
    }

    private async void Produce()
    {
        while (_step is not null)
        {
            var (error, _) = await _calls.SendAsync(Topic, at => at.ProduceAsync(BatchOf(0), isTransactional: false));
            _acknowledged += error == ErrorCode.None ? 1 : 0;
            await _calls.PauseAsync(200);
        }
    }

    public Task WriteAsync()
    {
        var wanted = _acknowledged + 20;
        return UntilAsync("writes succeed", Invariant.Convergence, () => _acknowledged >= wanted);
    }

    private async Task UntilAllLeadAsync()
    {
        await UntilAsync(
            "each broker leads its share",
            Invariant.Convergence,
            () => world.Brokers.All(static any =>
                any.Replicas.Count(static one => one is { Leads: true, Machine: Partition }) == Partitions / 3));
        await WriteAsync();
    }

    public async Task UntilAsync(string what, Invariant invariant, Func<bool> condition)
    {
        _step = (what, invariant, world.Now);
        world.Trace.Note($"waiting until {what}");
        while (!condition())
        {
            await _calls.PauseAsync(300);
        }
    }
}
