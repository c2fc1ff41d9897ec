using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Threads;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;
using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Simulation.Workload;

/// <summary>One poll: does at the broker what the product's handler of fetches does, for one partition and without waiting.</summary>
internal sealed class FetchAttempt(ConsumerClient consumer, InvariantChecker checker, long offset, int bytesMax)
{
    private ClientCall? _call;

    /// <summary>The leader that the broker named; 0 for none.</summary>
    public int LeaderHint { get; private set; }

    public long SentAt { get; private set; }

    public void Send(int broker, World world)
    {
        SentAt = world.Now;
        _call = world.Clients.Call(
            broker, AtBroker, () => consumer.OnFailed(this, null, ErrorCode.RequestTimedOut, -1));
    }

    /// <summary>The client waits no longer.</summary>
    public void Cancel() => _call!.Lose();

    private void AtBroker(SimulatedBroker broker, ClientCall call)
    {
        var life = broker.Life!;
        if (life.Metadata.Snapshot.FindPartition(consumer.Plan.Topic, consumer.Plan.Partition) is not { } partition)
        {
            call.Answer(() => consumer.OnFailed(this, null, ErrorCode.UnknownTopic, -1));
            return;
        }

        LeaderHint = life.Leaders.LeaderOf(partition.Group).Leader.Value;

        // All brokers have the empty rack, so every second consumer reads from any replica.
        var work = new RackFetch(new(partition, offset, bytesMax) { Rack = consumer.Plan.Number % 2 == 0 ? default : new("", life.Metadata.Snapshot) });
        if (life.Post(partition.Group, work))
        {
            ServeAsync(life, call, partition, work);
        }
    }

    private async void ServeAsync(BrokerLife life, ClientCall call, PartitionInfo partition, RackFetch work)
    {
        var (group, read) = (partition.Group, await work.Read);
        if (read.Code != ErrorCode.None)
        {
            call.Answer(() => consumer.OnFailed(this, group, read.Code, read.FirstOffset));
            return;
        }

        var entries = read.Entries;
        if (read.Cold is not null || read.Remote is not null)
        {
            if (await (read.Cold is { } cold ? ReadColdAsync(life, group, cold, read.UpTo) : ReadRemoteAsync(life, partition, read)) is not { } found)
            {
                call.Answer(() => consumer.OnFailed(this, group, ErrorCode.StorageFailed, -1));
                return;
            }

            entries = found;
        }

        foreach (var entry in entries)
        {
            checker.Served(group, entry);
        }

        call.Answer(() =>
        {
            // Until now the reply was on its way, as it waits for a client's connection in the product.
            consumer.OnFetched(this, group, entries);
            read.Held?.Dispose();
        });
    }

    private async Task<IReadOnlyList<LogEntry>?> ReadRemoteAsync(BrokerLife life, PartitionInfo partition, PartitionRead read)
    {
        try
        {
            return await life.Leases.Remote!.ReadAsync(partition, read.Remote!, offset, read.UpTo, bytesMax, life.Leases.NewBuffers());
        }
        catch (BrokerException)
        {
            return null;
        }
    }

    private Task<IReadOnlyList<LogEntry>?> ReadColdAsync(BrokerLife life, GroupId group, LogReadView cold, LogIndex upTo)
    {
        var source = new TaskCompletionSource<IReadOnlyList<LogEntry>?>(TaskCreationOptions.RunContinuationsAsynchronously);
        life.Enqueue(() =>
        {
            try
            {
                source.SetResult(cold.ReadFromOffset(offset, upTo, bytesMax));
            }
            catch (CorruptLogException damage)
            {
                life.Post(group, new DamageWork(group, damage));
                source.SetResult(null);
            }
            catch (IOException)
            {
                source.SetResult(null);
            }
        });
        return source.Task;
    }

    private sealed class RackFetch(PartitionQuestion question) : IShardWork
    {
        private readonly Promise<PartitionRead> _read = new();

        public Task<PartitionRead> Read => _read.Task;

        public void Run(Shard shard) => _read.TryGive(question.ReadOn(shard, [], new()));

        public void Abandon() => _read.TryGive(question.Abandoned());
    }
}
