using ClusterLog.Broker.Controllers.Clocks;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;
using ClusterLog.Storage.Directories;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>One broker's shard over real storage, without threads: <see cref="HandCluster"/> turns it.</summary>
internal sealed class HandBroker : IReplicaTransport, IColdReads, IShards
{
    private readonly HandCluster _cluster;
    private readonly Queue<Action> _reads = new();
    private bool _comparesClocks;

    public HandBroker(HandCluster cluster, int id, string folder)
    {
        _cluster = cluster;
        Id = id;
        Folder = folder;
        Directory.CreateDirectory(folder);
        var options = new StorageOptions
        {
            DataDirectory = folder,
            WalFileBytes = 1 << 20,
            WalSyncMode = WalSyncMode.None,
            SegmentBytesMax = 4 << 10,
            SegmentFlushBytes = 1,
            SegmentFlushInterval = TimeSpan.Zero,
            TailBytesMax = cluster.TailBytesMax,
            MinFreeBytes = 0,
        };
        cluster.Configure(options);
        Storage = StorageEngine.OpenByHand(
            options,
            new DirectoryIdentity("test", "by hand", id, 1),
            new LinuxDisk(folder, options.WalSyncMode),
            cluster.Time,
            NullLoggerFactory.Instance);
        Shard = new Shard(0, ToServices(), new ShardInbox());
    }

    public int Id { get; }

    public string Folder { get; }

    public StorageEngine Storage { get; }

    public Shard Shard { get; }

    public HandArchive Archive { get; } = new();

    /// <summary>Why replicas have stopped.</summary>
    public Exception? StorageFailure { get; private set; }

    public MetadataSnapshot? Metadata { get; private set; }

    /// <summary>Hears of the dead letters of partitions that this broker leads.</summary>
    public Action<GroupId, LogIndex> OnDeadLetters { get; set; } = static (_, _) => { };

    /// <summary>Hears of the queues that have something to be read from the log, in partitions that this broker leads.</summary>
    public Action<GroupId, LogIndex> OnToSort { get; set; } = static (_, _) => { };

    /// <summary>Hears of the queues that have records which are due soon.</summary>
    public Action<GroupId, LogIndex> OnDueSoon { get; set; } = static (_, _) => { };

    /// <summary>Sees each read of its logs, before it runs.</summary>
    public Action<FetchWork> OnFetch { get; set; } = static _ => { };

    /// <summary>How often records were asked of its logs.</summary>
    public int Fetches { get; private set; }

    /// <summary>As of which metadata entry a partition's durability was last reported by this broker.</summary>
    public LogIndex DurabilityReached { get; set; }

    public Replica Replica(GroupId group) => Shard.Find(group)!;

    public Partition Partition(PartitionInfo info) => (Partition)Shard.Find(info.Group)!.Machine;

    /// <summary>Starts this broker's replica of a partition, or one that is new to the group.</summary>
    public Replica Open(PartitionInfo info, uint incarnation = 0) =>
        Open(new Partition(info, new PartitionServices { MessageIdArchive = Archive }), incarnation);

    /// <summary>The same of a partition that another state machine belongs to.</summary>
    public Replica Open(IPartitionMachine partition, uint incarnation = 0)
    {
        var info = partition.Address;
        var log = Shard.Find(info.Group) is { } departed ? Shard.Release(departed) : Storage.OpenLog(info.Group);
        partition.Replica = new Replica(
            Shard, info.Group, new ReplicaId(Id, incarnation), info.Founders, log, partition, _cluster.NextRandom());
        Shard.Add(partition.Replica);
        return partition.Replica;
    }

    /// <summary>Starts this broker's replica of the metadata group.</summary>
    public MetadataGroup OpenMetadata(params int[] founders)
    {
        var machine = new MetadataGroup(new MetadataState(NullLogger<MetadataState>.Instance), _cluster.Time);
        var replica = new Replica(
            Shard,
            GroupId.Metadata,
            new ReplicaId(Id),
            [.. founders.Select(founder => new ReplicaId(founder))],
            Storage.OpenLog(GroupId.Metadata),
            machine,
            _cluster.NextRandom());
        machine.Attach(this, replica, snapshot => Metadata = snapshot);
        Shard.Add(replica);
        return machine;
    }

    /// <summary>Does whatever there is to do; false when there was nothing.</summary>
    public bool Turn()
    {
        var any = false;
        while (_reads.TryDequeue(out var read))
        {
            read();
            any = true;
        }

        any |= Archive.Answer();
        while (Shard.Inbox.TryTake(out var work))
        {
            Shard.Run(work);
            any = true;
        }

        Shard.EndTurn();
        return any | Storage.Files.RunOnce() | Storage.Lane.RunOnce() | Storage.SegmentWriter.RunOnce();
    }

    public bool Post(GroupId group, IShardWork work)
    {
        if (work is FetchWork fetch)
        {
            Fetches++;
            OnFetch(fetch);
        }

        return Shard.Inbox.Post(work);
    }

    public void Enqueue(Action read) => _reads.Enqueue(read);

    public void Send(ReplicaId to, GroupId group, RaftMessage message) => _cluster.Send(Id, to.Value, group, message);

    public void Flush()
    {
    }

    public void Announce(IReadOnlyList<LeaderAnnouncement> leaders)
    {
    }

    public bool IsConnected(ReplicaId peer) => _cluster.IsConnected(Id, peer.Value);

    /// <summary>
    /// Sets the cluster time. The manual wall clock equals the monotonic one, so the right offset is 0.
    /// </summary>
    public void Estimate(ClockEstimate estimate)
    {
        (_comparesClocks, Shard.Services.Clock.Estimate) = (true, estimate);
        new ClockChangedWork().Run(Shard);
    }

    private MachineServices ToServices() => new()
    {
        Storage = StorageSet.Of(Storage),
        Peers = this,
        Leaders = new LeaderTable(),
        ColdReads = this,
        Metrics = _cluster.Metrics,
        Time = new ClusterClock(_cluster.Time, () => !_comparesClocks),
        Raft = _cluster.Raft,
        FeatureLevel = () => _cluster.Level,
        Recoveries = () => _cluster.Recoveries,
        HasExactLimits = _ => _cluster.HasAmqpQueues,
        HasSessionEnded = _cluster.EndedSessions.Contains,
        QueueRecordsMax = _cluster.QueueRecordsMax,
        AsideBytesMax = _cluster.AsideBytesMax,
        MessageIdsInMemoryMax = _cluster.MessageIdsInMemoryMax,
        Checkpoints = _cluster.Checkpoints,
        Logger = NullLogger.Instance,
        OnDeadLetters = (source, subscription) => OnDeadLetters(source, subscription),
        OnToSort = (group, subscription) => OnToSort(group, subscription),
        OnDueSoon = (group, subscription) => OnDueSoon(group, subscription),
        Backlogs = _cluster.Backlogs,
        OnDurabilityReached = (_, at) => DurabilityReached = at,
        OnStorageFailed = failure => StorageFailure = failure,
    };
}
