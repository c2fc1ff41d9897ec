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
using ClusterLog.Simulation.Worlds;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// A short world that checks <see cref="Invariant.SpaceCanBeFreed"/>. One disk, a majority or all of them fill up under
/// load, and their brokers restart. Then a topic is deleted, trimmed or given a retention limit. The disks never grow
/// again, so writes resume only if that frees space on every broker.
/// </summary>
internal sealed class FullDiskWorkload(World world) : IWorkload
{
    public const string Name = "disks";

    private const string Big = "big";
    private const string Small = "small";
    private const int BigRecordBytes = 15 << 10;
    private const int BigRecords = 80;
    private const int MinFreeBytes = 64 << 10;
    private const long StepTimeMax = 60 * WorldSettings.Second;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 0);
    private readonly TransactionCalls _calls = new(world, ClusterWorkload.RandomOf(world, 1));
    private readonly Dictionary<long, long> _acknowledged = [];
    private string? _step = "start";
    private long _stepSince;
    private long _numbers;

    public static SimulationResult Run(ulong seed, TextWriter? text)
    {
        var settings = new WorldSettings(SimulatedRandom.For(seed, (ulong)RandomStream.Settings))
        {
            Brokers = 3,
            SafetyTime = 0,
            LivenessTimeMax = 20 * StepTimeMax,
            WalFileBytes = 256 << 10,
            MinFreeBytes = MinFreeBytes,
            RecordsInWalFrom = 1,
            RecordBytesMax = 2 * BigRecordBytes,

            // The simulated disk cannot punch holes, so only the big topic may keep WAL files as stores.
            RunBytesMin = BigRecordBytes,
            ScrubBytesPerSecond = 0,
        };
        var world = new World(seed, settings, FaultPlan.None, new Trace(text));
        world.Observe(new InvariantObserver(new InvariantChecker()));
        var violation = world.Run(new FullDiskWorkload(world));
        return new(seed, world.Trace.Hash, violation, world.Statistics, FaultPlan.None) { World = Name };
    }

    public async void Start(World _)
    {
        await CreateAsync(Big);
        await CreateAsync(Small);
        await WriteAsync(Small);
        for (var i = 0; i < BigRecords; i++)
        {
            await WriteAsync(Big);
        }

        var first = _random.Next(3);
        SimulatedBroker[] full = [.. Enumerable.Range(first, _random.Next(1, 4)).Select(i => world.Brokers[i % 3])];
        await FillAsync(full);
        await RestartAsync(full);
        if (full is [var only])
        {
            // The full broker falls behind, so it never gets to a trim in the log.
            await UntilAsync(
                $"{only} hands over",
                () => StateOf(only) == StorageState.Ok || !only.Replicas.Any(static replica => replica.Leads));
            await WriteAsync(Small);
            await WriteAsync(Big);
        }

        await FreeAsync();
        await UntilAsync(
            "all disks have space", () => world.Brokers.All(static one => StateOf(one) == StorageState.Ok));
        await WriteAsync(Small);
        await CheckAcknowledgedAsync();
        _step = null;
    }

    public string? MissingForLiveness(World _) => _step is not null && world.Now - _stepSince > StepTimeMax
        ? throw new ViolationException(
            nameof(Invariant.SpaceCanBeFreed),
            $"step \"{_step}\" is stuck; disks: "
            + string.Join(", ", world.Brokers.Select(static one => $"{one.Life?.Storage.Space} {one.Disk.FreeBytes}")))
        : _step;

    private static StorageState? StateOf(SimulatedBroker broker) => broker.Life?.Storage.State;

    /// <summary>
    /// Either the topic itself uses up the space, or another program takes it, down to the last byte.
    /// </summary>
    private async Task FillAsync(SimulatedBroker[] full)
    {
        Begin($"disks of {string.Join(", ", full.Select(static broker => broker.Id))} fill up");
        var inFlight = TryWriteAsync(Big);
        await _calls.PauseAsync(20);
        foreach (var broker in full)
        {
            var free = _random.Next(3) switch { 0 => 0, 1 => _random.Next(MinFreeBytes), _ => 2 * MinFreeBytes };
            broker.Disk.Capacity = broker.Disk.Used + free;
        }

        await Task.WhenAll(inFlight, TryWriteAsync(Big));
        while (full.Any(static broker => StateOf(broker) != StorageState.Full) && await TryWriteAsync(Big))
        {
            await _calls.PauseAsync(300);
        }
    }

    private async Task RestartAsync(SimulatedBroker[] full)
    {
        for (var left = _random.Next(5); left > 0; left--)
        {
            var restarted = _random.Chance(500) ? full : [full[_random.Next(full.Length)]];
            Array.ForEach(restarted, broker => broker.Crash(powerLost: _random.Chance(500), losesAll: false));
            await _calls.PauseAsync(500);
            Array.ForEach(restarted, static broker => broker.Start());
            await _calls.PauseAsync(3_000);
        }
    }

    private Task FreeAsync() => _random.Next(4) switch
    {
        0 => RetryAsync("delete the topic", Small, async at =>
        {
            try
            {
                await at.Life.MetadataService.DeleteTopicAsync(Big, Timeout, CancellationToken.None);
            }
            catch (BrokerException error) when (error.Code == ErrorCode.UnknownTopic)
            {
                // An earlier attempt has deleted it.
            }
        }),
        1 => RetryAsync("lower retention", Small, at => at.Life.MetadataService.AlterTopicAsync(
            Big,
            new TopicConfigChange().With(TopicDescriptors.RetentionBytes, 4 * BigRecordBytes),
            Timeout,
            CancellationToken.None)),
        var kind => RetryAsync("trim the topic", Big, async at =>
        {
            var end = await at.AskAsync<Partition, long>(static partition => partition.HighWatermark);
            var trim = new TrimWork(at.Partition, kind == 2 ? end : end - 4) { DeadlineMilliseconds = at.Deadline };
            at.Life.Post(at.Partition.Group, trim);
            await trim.Done;
        }),
    };

    private async Task CheckAcknowledgedAsync()
    {
        foreach (var (offset, number) in _acknowledged)
        {
            await RetryAsync("read back", Small, async at =>
            {
                var found = (await at.FetchAsync(offset)).Records.GetValueOrDefault(offset)?.Number;
                TransactionHistory.Require(
                    found == number, Invariant.SpaceCanBeFreed, $"offset {offset} holds {found}, not record {number}");
            });
        }
    }

    private async Task CreateAsync(string topic)
    {
        Begin($"create {topic}");
        while (world.Brokers.Any(broker => TransactionCalls.Find(broker.Life, topic) is null))
        {
            await _calls.PauseAsync(500);
            try
            {
                var service = world.Brokers[0].Life!.MetadataService;
                await service.CreateTopicAsync(topic, 1, 3, TopicConfig.Default, Timeout, CancellationToken.None);
            }
            catch (BrokerException)
            {
                // The cluster is still forming, or an earlier attempt has created it.
            }
        }
    }

    private async Task WriteAsync(string topic)
    {
        Begin($"write to {topic}");
        while (!await TryWriteAsync(topic))
        {
            await _calls.PauseAsync(500);
        }
    }

    private async Task<bool> TryWriteAsync(string topic)
    {
        var (number, value) = (++_numbers, new byte[topic == Big ? BigRecordBytes : sizeof(long)]);
        BitConverter.TryWriteBytes(value, number);
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, value);
        var batch = builder.Build().ToArray();
        try
        {
            var offset = await _calls.CallAsync(topic, at => ProduceAsync(at, batch));
            if (topic == Small && offset is not null)
            {
                _acknowledged.Add(offset.Value, number);
            }

            return offset is not null;
        }
        catch (BrokerException)
        {
            return false;
        }
    }

    /// <summary>Null if a disk is full.</summary>
    private static async Task<long?> ProduceAsync(TransactionRequests at, byte[] batch)
    {
        try
        {
            return await at.ProduceAsync(batch, isTransactional: false);
        }
        catch (BrokerException error) when (error.Code == ErrorCode.StorageFull)
        {
            return null;
        }
    }

    /// <summary>Runs a request on the leader of a topic until it succeeds.</summary>
    private async Task RetryAsync(string step, string topic, Func<TransactionRequests, Task> request)
    {
        Begin(step);
        while (true)
        {
            try
            {
                await _calls.CallAsync(topic, async at =>
                {
                    await request(at);
                    return true;
                });
                return;
            }
            catch (BrokerException)
            {
                await _calls.PauseAsync(500);
            }
        }
    }

    private async Task UntilAsync(string step, Func<bool> condition)
    {
        for (Begin(step); !condition();)
        {
            await _calls.PauseAsync(300);
        }
    }

    private void Begin(string step)
    {
        (_step, _stepSince) = (step, world.Now);
        world.Trace.Note($"step: {step}");
    }
}
