using System.Text;
using ClusterLog.Broker.Controllers.Compaction;
using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Storage.Segments;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>A partition with <c>cleanup=acked</c> on three brokers, of whose records a few are not done.</summary>
internal sealed class HandSurvivors : IDisposable
{
    /// <summary>How many records <see cref="Produce"/> brings.</summary>
    public const int Records = 60;

    private const int BatchRecords = 10;

    private readonly HandContext _context = new();
    private readonly HandPost _post;

    public HandSurvivors(long tailBytes = 0)
    {
        Cluster = new HandCluster { TailBytesMax = tailBytes };
        _post = new HandPost(Cluster, MetadataSnapshot.Empty with
        {
            Topics = MetadataSnapshot.Empty.Topics.Add(Letters.Topic, new TopicInfo(Letters.Topic, 1, [Letters], Letters.CreatedAt, 2)),
            ByGroup = MetadataSnapshot.Empty.ByGroup.Add(Letters.Group, Letters),
        });
        Array.ForEach(All, id => Open(Cluster.Start(id)));
        Cluster[3].Open(Letters);
        Cluster.TickUntil(() => Leader == 1);
    }

    public static int[] All { get; } = [1, 2, 3];

    /// <summary>The topic of dead letters, on the third broker alone.</summary>
    public static PartitionInfo Letters { get; } = new("work.dead", 0, new GroupId(2), new LogIndex(2), [new(3)], [new(3)]);

    public HandCluster Cluster { get; }

    public PartitionInfo Info { get; private set; } = HandQueue.Subscribed(
        HandCluster.Info(All) with { Config = new TopicConfig { Cleanup = CleanupPolicy.Delete | CleanupPolicy.Acked } });

    public int Leader => Cluster.AwaitLeader(Info.Group).Id;

    public Partition Partition => Cluster[Leader].Partition(Info);

    public HandQueue Queue => new(Cluster, Info);

    /// <summary>The offsets that are neither trimmed nor freed.</summary>
    public long[] Kept => [.. Offsets(Partition.StartOffset, Partition.HighWatermark).Where(offset => !Partition.Freed.Contains(offset))];

    public static string ValueAt(long offset) => $"{offset}".PadRight(1_000, 'x');

    public void Dispose() => Cluster.Dispose();

    public void Open(HandBroker broker, uint incarnation = 0)
    {
        _post.Open(broker);
        broker.Open(Info, incarnation);
    }

    public void Follow(PartitionInfo info)
    {
        Info = info;
        Array.ForEach(All, id => Cluster[id].Partition(info).Follow(info));
    }

    /// <summary>Adds a second subscription, which begins with the first record.</summary>
    public HandQueue Subscribe(string routingKeys = "")
    {
        var first = HandQueue.Subscription;
        var other = first with { Name = "other", Id = new LogIndex(6), Settings = first.Settings with { RoutingKeys = routingKeys } };
        Follow(Info with { Subscriptions = [first, other], SubscriptionsAt = other.Id });
        return new HandQueue(Cluster, Info with { Subscriptions = [other] });
    }

    public void Produce(Func<long, DeliveryAttributes>? delivery = null)
    {
        for (var first = 0; first < Records; first += BatchRecords)
        {
            Assert.Equal(ErrorCode.None, ProduceBatch(first, delivery).Code);
            Cluster.Tick();
        }
    }

    public HandReply ProduceBatch(long first, Func<long, DeliveryAttributes>? delivery = null)
    {
        using var builder = new RecordBatchBuilder();
        foreach (var offset in Offsets(first, first + BatchRecords))
        {
            builder.Append(1, key: null, Encoding.UTF8.GetBytes(ValueAt(offset)), delivery: delivery?.Invoke(offset) ?? default);
        }

        return Cluster.Produce(Leader, Info, builder.Build(-1, -1, -1).ToArray());
    }

    /// <summary>Leases all that is ready, for an hour, and sees that it is as it was produced. One lease for each record.</summary>
    public QueueLease[] Receive(HandQueue queue)
    {
        List<QueueLease> leases = [];

        // The first one may only have the log read.
        for (var asked = 0; asked < 2; asked++)
        {
            leases.AddRange(queue.Receive(Leader, recordsMax: 1_000, leaseMs: 3_600_000).Leases);
            _post.Settle();
        }

        QueueLease[] each =
            [.. leases.SelectMany(lease => Offsets(lease.First, lease.First + lease.Count).Select(at => lease with { First = at, Count = 1 }))];
        var reader = new LeaseReader(Cluster[Leader], new(), static (_, read) => Task.FromResult(read()));
        Run(async () =>
        {
            using var memory = reader.NewBuffers();
            var read = await reader.ReadAsync(Info, [.. leases.OrderBy(static lease => lease.First)], 1 << 20, memory);
            var values = RawFrames.Records(read.Batches).ToDictionary(record => record.Offset, record => record.Value);
            Assert.All(each, lease => Assert.Equal(ValueAt(lease.First), values[lease.First]));
        });
        return each;
    }

    /// <summary>Has all done that is ready, but for some records, whose leases it returns.</summary>
    public QueueLease[] DoAllBut(HandQueue queue, params long[] survivors)
    {
        var leases = Receive(queue).ToLookup(lease => survivors.Contains(lease.First));
        Assert.All(queue.Settle(Leader, [.. leases[false].Select(HandQueue.Ack)]), error => Assert.Equal(ErrorCode.None, error));
        return [.. leases[true]];
    }

    /// <summary>Two ticks, and what the sorter and the courier of dead letters have to do.</summary>
    public void Step()
    {
        Cluster.Tick(2);
        _post.Settle();
    }

    public void AwaitKept(params long[] offsets)
    {
        _post.TickUntil(() => Kept.SequenceEqual(offsets));
        Cluster.Tick(2);
    }

    /// <summary>One round of a broker's compactor.</summary>
    public void Thin(int broker) => Thin(broker, current: null);

    /// <summary>The same for a broker that learns of other settings when it catches up with the metadata.</summary>
    public void Thin(int broker, PartitionInfo? current) => Run(async () =>
    {
        var metadata = MetadataSnapshot.Empty with { ByGroup = MetadataSnapshot.Empty.ByGroup.Add(Info.Group, Info) };
        await using var compactor = new Compactor(
            new CompactionOptions { BytesPerSecond = 1L << 40 },
            broker,
            () => metadata,
            Cluster[broker].Shard.Services.Storage,
            Cluster[broker],
            new CleanTable(),
            new HorizonTable(),
            Cluster.Time,
            NullLogger.Instance)
        {
            TryCatchUpAsync = () =>
            {
                metadata = metadata with { ByGroup = metadata.ByGroup.SetItem(Info.Group, current ?? Info) };
                return Task.FromResult(true);
            },
        };
        await compactor.RunOnceAsync(CancellationToken.None);
    });

    /// <summary>The bytes of a broker's segment files.</summary>
    public long BytesOnDisk(int broker) => Segments(broker).Sum(static file => file.Length);

    public IEnumerable<FileInfo> Segments(int broker) =>
        new DirectoryInfo(Path.Combine(Cluster[broker].Folder, SegmentSnapshot.FolderOf(Info.Group)))
            .EnumerateFiles("*" + SegmentName.Extension);

    public void RestartAll()
    {
        Cluster.Tick(2);
        Array.ForEach(All, id => Open(Cluster.Restart(id)));
    }

    public void Lead(ReplicaId replica)
    {
        Cluster[Leader].Replica(Info.Group).TransferLeadership(replica);
        Cluster.TickUntil(() => Leader == replica.Value);
    }

    private static IEnumerable<long> Offsets(long first, long end) => Enumerable.Range(0, (int)(end - first)).Select(i => first + i);

    private void Run(Func<Task> begin)
    {
        var task = _context.Begin(begin);
        do
        {
            Cluster.Settle();
        }
        while (_context.Run());
        Assert.True(task.IsCompletedSuccessfully, $"{task.Status} {task.Exception}");
    }
}
