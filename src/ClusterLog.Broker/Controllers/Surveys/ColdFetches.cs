using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Payloads;
using ClusterLog.Storage.Segments;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>Reads of segments for clients, on pool threads, a few at a time; the others wait in line.</summary>
internal sealed class ColdFetches(IShards shards, ReadMemory pool) : IDisposable
{
    /// <summary>Most reads under way at a time: enough to keep a disk busy, too few to occupy the pool.</summary>
    public const int ReadsMax = 8;

    /// <summary>While answers hold more than this of what was read, further ones are shorter.</summary>
    public const long CrowdedBytes = 16 << 20;

    /// <summary>Each read may bring a record of this size before any budget counts it.</summary>
    private const int ReadBytes = ProtocolLimits.LargeFrameBytesMax;

    private static readonly MemoryShare Budget =
        new(ReadsMax * ReadBytes, 2 * ReadBytes, 2 * MemoryLimit.ThroughputBytes);

    private readonly SemaphoreSlim _places = new(Budget.Bytes / ReadBytes);

    /// <summary>Whether answers that are being made or sent hold much of what was read.</summary>
    public bool IsCrowded => BytesUntilCrowded < 0;

    public long BytesUntilCrowded => CrowdedBytes - pool.UsedBytes;

    /// <summary>Reads for work queues.</summary>
    public LeaseReader Leases => field ??= new(shards, pool, ReadAsync) { Remote = Remote };

    /// <summary>Reads what has left the disk. Null if the broker has no object store.</summary>
    public RemoteLog? Remote { get; init; }

    /// <summary>Runs the reads: the thread pool, except in the simulator.</summary>
    public TaskScheduler Scheduler { get; init; } = TaskScheduler.Default;

    /// <inheritdoc cref="LeaseReader.NewBuffers"/>
    public ReadBuffers NewBuffers() => new(pool);

    /// <summary>The entries of a successful read that was not sent to the object store, from memory or disk.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async Task<IReadOnlyList<LogEntry>> EntriesOfAsync(
        PartitionInfo partition, PartitionRead read, long offset, int bytesMax) =>
        read.Cold is { } log
            ? await ReadAsync(partition, () => log.ReadFromOffset(offset, read.UpTo, bytesMax))
            : read.Entries;

    /// <summary>Reads, and stops the partition's replica here if what it reads is damaged.</summary>
    /// <exception cref="BrokerException">StorageFailed: the log here is damaged; another replica will lead.</exception>
    public async Task<T> ReadAsync<T>(PartitionInfo partition, Func<T> read)
    {
        await _places.WaitAsync();
        try
        {
            return await Task.Factory.StartNew(
                read, CancellationToken.None, TaskCreationOptions.DenyChildAttach, Scheduler);
        }
        catch (CorruptLogException damage)
        {
            shards.Post(partition.Group, new DamageWork(partition.Group, damage));
            throw new BrokerException(
                ErrorCode.StorageFailed,
                $"The log of {partition} is corrupt on this broker: {damage.Message}");
        }
        finally
        {
            _places.Release();
        }
    }

    public void Dispose() => _places.Dispose();
}
