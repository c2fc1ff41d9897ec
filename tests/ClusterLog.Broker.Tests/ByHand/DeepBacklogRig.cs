using System.Text;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Broker.State.Queues.Spilling;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>A queue with far more records than its windows hold, and a count of the bytes read for it.</summary>
internal sealed class DeepBacklogRig : IDisposable
{
    public const int Records = 4_000;
    public const int TickMs = 100;

    private const int BatchRecords = 200;
    private const int SortReadBytes = 32 << 10;

    private readonly HandPost _post;
    private readonly Dictionary<int, LeaseReader> _readers = [];
    private readonly Dictionary<int, CountingDisk> _disks = [];
    private readonly List<FetchWork> _fetches = [];
    private readonly SortedSet<long> _waiting = [];
    private long _coldBytes;
    private int _leader = 1;

    public DeepBacklogRig(long spillBytesMin = 0, long indexBytesMax = 1 << 20)
    {
        var sizes = new BacklogSizes { ReadyMax = 8, DelayedMax = 1_024, SpillBytesMin = spillBytesMin };
        Cluster = new() { Backlogs = sizes };
        _post = new HandPost(Cluster, MetadataSnapshot.Empty);
        foreach (var id in new[] { 1, 2, 3 })
        {
            Open(Cluster.Start(id), indexBytesMax);
        }

        Cluster.TickUntil(() => Cluster.AwaitLeader(Info.Group).Id == 1);
    }

    public HandCluster Cluster { get; }

    public PartitionInfo Info { get; } = HandQueue.Subscribed(HandCluster.Info(1, 2, 3));

    /// <summary>What each record says, by offset.</summary>
    public List<DeliveryAttributes> Produced { get; } = [];

    public long SpareBytes { get; set; } = long.MaxValue;

    public long StoredBytes { get; private set; }

    /// <summary>From logs, timetables and spills, on all brokers.</summary>
    public long BytesRead => _coldBytes
        + _disks.Values.Sum(static disk => disk.BytesRead)
        + _fetches.Sum(static fetch => BytesOf(HandQueue.AnswerOf(fetch.Read).Entries));

    public long UnixNow => Queues.UnixNow;

    public CountingDisk Disk => _disks[_leader];

    public PartitionQueues Queues => Cluster[_leader].Partition(Info).Queues;

    public int Waiting => _waiting.Count;

    public static string ValueAt(long offset) => $"value-{offset}".PadRight(50, '.');

    public void Dispose() => Cluster.Dispose();

    public string[] SpillFiles(int broker)
    {
        var folder = Path.Combine(Cluster[broker].Folder, Timetables.Folder);
        return Directory.Exists(folder) ? Directory.GetFiles(folder, "records-*") : [];
    }

    /// <summary>Delays are spread evenly from <paramref name="delayMsMin"/> over the next two seconds.</summary>
    public void Produce(int priorities, int delayedPercent, int delayMsMin = TickMs, int records = Records)
    {
        var random = new Random(Produced.Count);
        for (var batch = 0; batch < records / BatchRecords; batch++)
        {
            using var builder = new RecordBatchBuilder();
            for (var i = 0; i < BatchRecords; i++)
            {
                var notBefore = random.Next(100) < delayedPercent ? UnixNow + delayMsMin + random.Next(2_000) : 0;
                var delivery = new DeliveryAttributes((byte)random.Next(priorities), notBefore, "");
                builder.Append(1, key: null, Encoding.UTF8.GetBytes(ValueAt(Produced.Count)), delivery: delivery);
                _waiting.Add(Produced.Count);
                Produced.Add(delivery);
            }

            var bytes = builder.Build(-1, -1, -1).ToArray();
            StoredBytes += bytes.Length;
            Cluster.Produce(_leader, Info, bytes);
        }
    }

    /// <summary>Has the leader read the due times, as a list or a scrape of the metrics does.</summary>
    public void Inspect()
    {
        Queues.RequestDueTimes(HandQueue.Subscription);
        _post.Settle();
    }

    public void Tick(int ticks)
    {
        Cluster.Tick(ticks);
        _post.Settle();
    }

    public void TickUntil(Func<bool> condition) => _post.TickUntil(condition);

    public void ChangeLeader()
    {
        Cluster.Cut(_leader);
        var others = _readers.Keys.Where(id => id != _leader).ToList();
        _post.TickUntil(() => others.Exists(id => Cluster[id].Replica(Info.Group).IsReadyToServe));
        _leader = others.Single(id => Cluster[id].Replica(Info.Group).IsReadyToServe);
    }

    /// <summary>Receives and acknowledges records in their exact order, until so many are left.</summary>
    public void Drain(int left = 0)
    {
        const int AtATime = 100;
        for (var round = 0; _waiting.Count > left; round++)
        {
            Assert.True(round < 1_000, $"{_waiting.Count} records are left");
            var now = UnixNow;
            var expected = _waiting
                .Where(offset => Produced[(int)offset].NotBefore <= now)
                .OrderByDescending(offset => Produced[(int)offset].Priority);
            var leases = Receive(AtATime);
            var offsets = OffsetsOf(leases);
            Assert.Equal(expected.Take(offsets.Count).Order(), offsets);
            Assert.Equal(offsets, OffsetsOf(Read(leases).Leases));
            _waiting.ExceptWith(offsets);
            if (leases.Count > 0)
            {
                new HandQueue(Cluster, Info).Settle(_leader, [.. leases.Select(HandQueue.Ack)]);
            }

            if (round % 3 == 0)
            {
                // Records of priority 0 do not wait for those that are still in the timetable.
                Tick(1);
                Inspect();
            }
        }
    }

    public IReadOnlyList<QueueLease> Receive(int recordsMax)
    {
        var answer = new HandQueue(Cluster, Info).BeginReceive(_leader, recordsMax, leaseMs: 3_600_000);
        _post.Settle();
        return HandQueue.AnswerOf(answer).Leases;
    }

    /// <summary>Reads leased records, and checks that each batch comes once and has what was produced.</summary>
    public LeaseRead Read(IReadOnlyList<QueueLease> leases, int bytesMax = 1 << 20)
    {
        var reader = _readers[_leader];
        using var memory = reader.NewBuffers();
        Task<LeaseRead> reading = null!;
        _post.Begin(() => reading = reader.ReadAsync(Info, leases, bytesMax, memory));
        _post.Settle();
        var read = HandQueue.AnswerOf(reading);
        HashSet<long> found = [];
        HashSet<long> baseOffsets = [];
        foreach (var batch in read.Batches)
        {
            Assert.True(RecordBatchReader.TryOpen(batch.First, out var records).IsValid);
            Assert.True(baseOffsets.Add(records.Header.BaseOffset));
            while (records.TryRead(out var record))
            {
                Assert.Equal(ValueAt(record.Offset), Encoding.UTF8.GetString(record.Value!.Value.Span));
                Assert.Equal(Produced[(int)record.Offset], record.Delivery);
                found.Add(record.Offset);
            }
        }

        Assert.Subset(found, OffsetsOf(read.Leases).ToHashSet());
        return read;
    }

    public static List<long> OffsetsOf(IEnumerable<QueueLease> leases) =>
        [.. leases.SelectMany(static lease => Enumerable.Range(0, lease.Count).Select(i => lease.First + i))];

    // Spilled records have no index, and are counted where they are read from the disk.
    private static long BytesOf(IReadOnlyList<LogEntry> entries) =>
        entries.Where(static entry => entry.Index != LogIndex.Zero).Sum(static entry => (long)entry.Payload.Length);

    private void Open(HandBroker broker, long indexBytesMax)
    {
        var disk = _disks[broker.Id] = new CountingDisk(broker.Storage.Disk);
        var reader = _readers[broker.Id] = new LeaseReader(broker, new(), ReadColdAsync)
        {
            Spill = new RecordSpill(disk, () => SpareBytes, NullLogger.Instance) { IndexBytesMax = indexBytesMax },
        };
        var timetables = new Timetables(disk, static () => true, NullLogger.Instance);
        var sorter = new QueueSorter(broker, reader, timetables, Cluster.Time, NullLogger.Instance, SortReadBytes);
        broker.OnToSort = (group, subscription) => _post.Begin(() => sorter.OnToSort(group, subscription));
        broker.OnFetch = _fetches.Add;
        broker.Open(Info);
    }

    private Task<IReadOnlyList<LogEntry>> ReadColdAsync(PartitionInfo partition, Func<IReadOnlyList<LogEntry>> read)
    {
        var entries = read();
        _coldBytes += BytesOf(entries);
        return Task.FromResult(entries);
    }
}
