using System.Diagnostics.Metrics;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;
using ClusterLog.Storage.Directories;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Micro;

/// <summary>A partition of one replica, on a shard and storage that have no threads: each call here turns them until all is done.</summary>
internal sealed class TurnedPartition : IDisposable, IMeterFactory, IReplicaTransport, IColdReads
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-micro-");
    private readonly PartitionInfo _info = new(
        "t", 0, new GroupId(1), new LogIndex(1), [new ReplicaId(1)], [new ReplicaId(1)]);

    private readonly BrokerMetrics _metrics;
    private readonly StorageEngine _storage;
    private readonly Shard _shard;

    public TurnedPartition()
    {
        _metrics = new BrokerMetrics(this);
        var options = new StorageOptions { DataDirectory = _folder.FullName, WalSyncMode = WalSyncMode.None };
        _storage = StorageEngine.OpenByHand(
            options,
            new DirectoryIdentity("micro", "1=127.0.0.1:1", 1, 1),
            new LinuxDisk(options.DataDirectory, options.WalSyncMode),
            TimeProvider.System,
            NullLoggerFactory.Instance);
        _shard = new Shard(0, ToServices(), new ShardInbox());
        var partition = new Partition(_info, new PartitionServices());
        partition.Replica = new Replica(
            _shard, _info.Group, new ReplicaId(1), _info.Founders, _storage.OpenLog(_info.Group), partition, new Random(1));
        _shard.Add(partition.Replica);
        while (!partition.Replica.IsReadyToServe)
        {
            Run(new TickWork(maintains: true));
        }
    }

    /// <summary>Appends a batch of one record.</summary>
    public void Produce(byte[] value)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(timestamp: 0, key: null, value);
        var batch = builder.Build().ToArray();
        RecordBatchHeader.TryRead(batch, out var header);
        Run(new ProduceWork(_info, batch, header, Acks.All, new NoReply()) { DeadlineMilliseconds = long.MaxValue });
    }

    /// <summary>What the shard has from an offset on. Its payloads are held until the answer's hold is disposed of.</summary>
    public PartitionRead Fetch(long offset)
    {
        var work = new FetchWork(_info, offset, bytesMax: 1 << 20);
        Run(work);
        return work.Read.Result;
    }

    public void Dispose()
    {
        _shard.Close();
        _storage.Close();
        _metrics.Dispose();
        _folder.Delete(recursive: true);
    }

    Meter IMeterFactory.Create(MeterOptions options) => new(options);

    void IReplicaTransport.Send(ReplicaId to, GroupId group, RaftMessage message)
    {
    }

    void IReplicaTransport.Flush()
    {
    }

    void IReplicaTransport.Announce(IReadOnlyList<LeaderAnnouncement> leaders)
    {
    }

    bool IReplicaTransport.IsConnected(ReplicaId peer) => true;

    void IColdReads.Enqueue(Action read) => read();

    private void Run(IShardWork work)
    {
        _shard.Inbox.Post(work);
        while (_shard.Inbox.TryTake(out var next))
        {
            _shard.Run(next);
            _shard.EndTurn();
            while (_storage.Files.RunOnce() | _storage.Lane.RunOnce())
            {
                // Until what the turn has submitted is written.
            }
        }
    }

    private MachineServices ToServices() => new()
    {
        Storage = StorageSet.Of(_storage),
        Peers = this,
        Leaders = new LeaderTable(),
        ColdReads = this,
        Metrics = _metrics,
        Time = TimeProvider.System,
        Raft = new RaftOptions(),
        Logger = NullLogger.Instance,
        OnStorageFailed = static error => throw new InvalidOperationException("The temporary folder's disk has failed.", error),
    };

    private sealed class NoReply : IProduceReply
    {
        public void Succeed(long baseOffset, bool isDuplicate)
        {
        }

        public void Fail(ErrorCode code, string message) => throw new InvalidOperationException($"{code}: {message}");
    }
}
