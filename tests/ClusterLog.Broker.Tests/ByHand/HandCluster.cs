using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.Foundation.Telemetry;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Raft.Membership;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>
/// Brokers whose shards and storage are turned by hand, over a network that a test cuts: nothing happens between two
/// lines of a test but what it asks for.
/// </summary>
internal sealed class HandCluster : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-hand-");
    private readonly TestMeters _meters = new();
    private readonly Dictionary<int, HandBroker> _brokers = [];
    private readonly Queue<(int From, int To, GroupId Group, RaftMessage Message)> _network = new();
    private readonly HashSet<int> _cut = [];
    private readonly Spares<ProduceWork> _works = new(16);
    private readonly Random _random;

    public HandCluster(int seed = 1)
    {
        _random = new Random(seed);
        Metrics = new BrokerMetrics(_meters);
    }

    public HandTime Time { get; } = new();

    public BrokerMetrics Metrics { get; }

    /// <summary>The scope of the meters behind <see cref="Metrics"/>.</summary>
    public TestMeters Meters => _meters;

    public RaftOptions Raft { get; init; } = new() { QuietGroups = false };

    /// <summary>The feature level that shards go by.</summary>
    public int Level { get; set; } = FeatureLevel.Safeguards;

    /// <summary>How often shards take the cluster to have been recovered.</summary>
    public int Recoveries { get; set; }

    /// <summary>The broker sessions that shards take for ended.</summary>
    public HashSet<long> EndedSessions { get; } = [];

    public int QueueRecordsMax { get; init; } = 100_000;

    public int AsideBytesMax { get; init; } = 8 << 20;

    public BacklogSizes Backlogs { get; init; } = new();

    /// <summary>How many message ids of a partition are in memory; the others are with <see cref="HandArchive"/>.</summary>
    public int MessageIdsInMemoryMax { get; init; } = int.MaxValue;

    public CheckpointOptions Checkpoints { get; init; } = new() { EntriesMax = 10 };

    public long TailBytesMax { get; init; }

    /// <summary>Whether subscriptions count as declared through AMQP.</summary>
    public bool HasAmqpQueues { get; set; }

    /// <summary>Changes what brokers have of storage: files and segments are tiny unless a test wants others.</summary>
    public Action<StorageOptions> Configure { get; init; } = static _ => { };

    public HandBroker this[int id] => _brokers[id];

    public static PartitionInfo Info(params int[] brokers)
    {
        ReplicaId[] founders = [.. brokers.Select(broker => new ReplicaId(broker))];
        return new PartitionInfo("t", 0, new GroupId(1), new LogIndex(1), [.. founders], [.. founders]);
    }

    public HandBroker Start(int id, string? folder = null) =>
        _brokers[id] = new HandBroker(this, id, Path.Combine(_folder.FullName, folder ?? $"{id}"));

    /// <summary>The broker's process ends without a word, and begins again with what its disk holds.</summary>
    public HandBroker Restart(int id)
    {
        _brokers[id].Storage.Lane.Dispose();
        return Start(id);
    }

    /// <summary>Keeps what a broker's disk holds now: all that a loss of power will leave of it.</summary>
    public void NoteSynced(int id)
    {
        var (from, to) = (_brokers[id].Folder, _brokers[id].Folder + ".synced");
        if (Directory.Exists(to))
        {
            Directory.Delete(to, recursive: true);
        }

        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    /// <summary>The machine of a broker comes back with what its disk held when that was noted last.</summary>
    public HandBroker LosePower(int id)
    {
        var folder = _brokers[id].Folder;
        _brokers[id].Storage.Lane.Dispose();
        Directory.Delete(folder, recursive: true);
        Directory.Move(folder + ".synced", folder);
        File.Delete(Path.Combine(folder, StorageLayout.BootFile));
        return Start(id);
    }

    public Random NextRandom() => new(_random.Next());

    /// <summary>Nothing reaches the broker, or leaves it, from now on.</summary>
    public void Cut(int id) => _cut.Add(id);

    public void Heal(int id) => _cut.Remove(id);

    public bool IsConnected(int from, int to) => _brokers.ContainsKey(to) && !_cut.Contains(from) && !_cut.Contains(to);

    public void Send(int from, int to, GroupId group, RaftMessage message)
    {
        if (IsConnected(from, to))
        {
            _network.Enqueue((from, to, group, message));
        }
    }

    /// <summary>Puts the messages that are under way into their brokers' inboxes.</summary>
    public void Deliver()
    {
        while (_network.TryDequeue(out var frame))
        {
            if (IsConnected(frame.From, frame.To))
            {
                _brokers[frame.To].Shard.Inbox.Post(new MessageWork(frame.Group, frame.Message));
            }
        }
    }

    /// <summary>Lets everything happen that does not need time.</summary>
    public void Settle()
    {
        for (var turns = 0; ; turns++)
        {
            Assert.True(turns < 10_000, "the cluster does not come to rest");
            var any = false;
            foreach (var broker in _brokers.Values)
            {
                any |= broker.Turn();
            }

            any |= _network.Count > 0;
            Deliver();
            if (!any)
            {
                return;
            }
        }
    }

    /// <summary>Lets time pass, everything settling after each tick.</summary>
    public void Tick(int ticks = 1)
    {
        for (; ticks > 0; ticks--)
        {
            Time.Advance(TimeSpan.FromMilliseconds(100));
            foreach (var broker in _brokers.Values)
            {
                broker.Post(default, new TickWork(maintains: true));
            }

            Settle();
        }
    }

    /// <summary>Lets time pass until something is so.</summary>
    public void TickUntil(Func<bool> condition, int ticksMax = 300)
    {
        for (var ticks = 0; !condition(); ticks++)
        {
            Assert.True(ticks < ticksMax, "what was waited for does not happen");
            Tick();
        }
    }

    /// <summary>Has a leader change its group's members, and waits until that is done.</summary>
    public void ChangeMembers(int leader, GroupId group, params MemberChange[] members)
    {
        var work = new ChangeMembersWork(group, new ConfigurationChange(members))
        {
            DeadlineMilliseconds = long.MaxValue,
        };
        this[leader].Post(group, work);
        TickUntil(() => work.Done.IsCompleted);
        Assert.True(work.Done.IsCompletedSuccessfully, $"{work.Done.Exception}");
    }

    /// <summary>The broker that leads the group and serves, once there is one among those that are connected.</summary>
    public HandBroker AwaitLeader(GroupId group)
    {
        HandBroker? Find() => _brokers.Values.FirstOrDefault(
            broker => !_cut.Contains(broker.Id) && broker.Shard.Find(group) is { IsReadyToServe: true });
        TickUntil(() => Find() is not null);
        return Find()!;
    }

    /// <summary>Sends one batch to a broker and lets it settle; the answer may still be open.</summary>
    public HandReply Produce(int broker, PartitionInfo info, long producer, int sequence, params string[] values)
    {
        return Produce(broker, info, RawFrames.Batch(producer, producer < 0 ? -1 : 0, sequence, values));
    }

    /// <summary>The same with a batch made elsewhere.</summary>
    public HandReply Produce(int broker, PartitionInfo info, Memory<byte> batch, bool isTransactional = false)
    {
        var reply = Begin(broker, info, batch, isTransactional);
        Settle();
        return reply;
    }

    /// <summary>The same without letting it settle.</summary>
    public HandReply Begin(
        int broker, PartitionInfo info, Memory<byte> batch, bool isTransactional = false, int partitionCount = 0)
    {
        Assert.True(RecordBatchHeader.TryRead(batch.Span, out var header));
        var reply = new HandReply();
        var deadline = (Time.GetTimestamp() / TimeSpan.TicksPerMillisecond) + 60_000;
        var ids = BatchMessageIds.TryRead(batch.Span, header);
        var work = ProduceWork.Of(_works, info, batch, header, Acks.All, reply);
        (work.DeadlineMilliseconds, work.MessageIds, work.IsTransactional) = (deadline, ids, isTransactional);
        work.PartitionCount = partitionCount;
        _brokers[broker].Post(info.Group, work);
        return reply;
    }

    /// <summary>The values that a broker serves from an offset on, or the error that it answers with.</summary>
    public (ErrorCode Code, long FirstOffset, List<string> Values) Fetch(int broker, PartitionInfo info, long offset)
    {
        var values = new List<string>();
        while (true)
        {
            var work = new FetchWork(info, offset, 1 << 20);
            _brokers[broker].Post(info.Group, work);
            Settle();
            Assert.True(work.Read.IsCompletedSuccessfully, $"{work.Read.Exception}");
            var read = work.Read.Result;
            var entries = read.Cold?.ReadFromOffset(offset, read.UpTo, 1 << 20) ?? read.Entries;
            if (read.Code != ErrorCode.None || !entries.Any(entry => entry.Kind == EntryKind.Data))
            {
                return (read.Code, read.FirstOffset, values);
            }

            var batches = entries.Where(entry => entry.Kind == EntryKind.Data)
                .Select(entry => new System.Buffers.ReadOnlySequence<byte>(entry.Payload));
            values.AddRange(RawFrames.Records(batches).Where(record => record.Offset >= offset).Select(record => record.Value));
            offset = entries[^1].NextOffset;
        }
    }

    public void Dispose()
    {
        foreach (var broker in _brokers.Values)
        {
            broker.Storage.Lane.Dispose();
        }

        _meters.Dispose();
        _folder.Delete(recursive: true);
    }
}
