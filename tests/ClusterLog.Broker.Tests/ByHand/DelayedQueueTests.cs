using System.Globalization;
using System.Text;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>More delayed records than their leader's memory has room for, and what it reads of the log for them.</summary>
public sealed class DelayedQueueTests : IDisposable
{
    private const int Batches = 10;
    private const int BatchRecords = 20;
    private const int TickMs = 100;

    private readonly HandCluster _cluster = new() { Backlogs = new BacklogSizes { DelayedMax = 64 } };
    private readonly PartitionInfo _info = HandQueue.Subscribed(HandCluster.Info(1, 2, 3));
    private readonly HandPost _post;
    private readonly LeaseReader _reader;

    public DelayedQueueTests()
    {
        _post = new HandPost(_cluster, MetadataSnapshot.Empty);
        foreach (var id in new[] { 1, 2, 3 })
        {
            var broker = _cluster.Start(id);
            _post.Open(broker);
            broker.Open(_info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
        _reader = new LeaseReader(Leader, new(), static (_, read) => Task.FromResult(read()));
    }

    private HandBroker Leader => _cluster[1];

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Records_BeyondMemory_ComeFromTheTimetable_WhichGoesWithTheLast()
    {
        ProduceScattered();
        var fetches = Leader.Fetches;
        Assert.Single(Timetables());
        Assert.Equal(Batches * BatchRecords, Leader.Partition(_info).Queues.DelayedOf(HandQueue.Subscription.Id));
        AssertAllComeOnTime();
        Assert.Equal(fetches, Leader.Fetches);
        Assert.Empty(Timetables());
    }

    [Fact]
    public void Records_WhoseTimetableIsDamaged_ComeFromTheLog()
    {
        ProduceScattered();
        var fetches = Leader.Fetches;
        var path = Assert.Single(Timetables());
        File.WriteAllBytes(path, [.. File.ReadAllBytes(path).Select(static one => (byte)(one ^ 1))]);
        AssertAllComeOnTime();
        Assert.True(Leader.Fetches > fetches);
    }

    [Fact]
    public void Records_WithoutRoomOnTheDisk_ComeFromTheLog()
    {
        _post.HasRoom = false;
        ProduceScattered();
        Assert.Empty(Timetables());
        AssertAllComeOnTime();
    }

    [Fact]
    public void Timetable_OfWhoLeadsNoMore_IsDeleted()
    {
        ProduceScattered();
        _cluster.Cut(1);
        _post.TickUntil(() => Timetables().Length == 0);
        Assert.False(Leader.Replica(_info.Group).Leads);
    }

    [Fact]
    public void Timetable_OfAnEarlierLife_IsDeleted()
    {
        ProduceScattered();
        _post.Open(_cluster.Restart(1));
        Assert.Empty(Timetables());
    }

    [Fact]
    public void Records_ThatWereReadAhead_NeedNoLog_AndAreForgottenLater()
    {
        var ahead = StartReadingAhead(1 << 20);
        ProduceScattered(ticksApart: 1_000);
        _cluster.Tick(2);
        var leases = Receive();
        Assert.Equal(Batches, leases.Count);
        Assert.Equal(0, FetchesFor(leases, Excerpts(ahead)));
        Assert.NotEqual(0, FetchesFor(leases, null));

        _cluster.Tick((int)(ReadAhead.Linger + ReadAhead.Pause).TotalMilliseconds / TickMs);
        _post.TickUntil(() => Excerpts(ahead).All.Count == 0);
    }

    [Fact]
    public void Batch_OfWhichMoreIsLeasedThanWasReadAhead_IsReadFromTheLog()
    {
        var ahead = StartReadingAhead(1 << 20);
        ProduceScattered(ticksApart: 1_000);
        Assert.Equal(1, FetchesFor([new(0, 2, 1, 1, 0), new(BatchRecords, 1, 1, 1, 0)], Excerpts(ahead)));
    }

    [Fact]
    public void ReadingAhead_WithLittleRoom_KeepsWithinIt()
    {
        const int Room = 1_500;
        var ahead = StartReadingAhead(Room);
        ProduceScattered(ticksApart: 1_000);
        Assert.InRange(Excerpts(ahead).All.Sum(static excerpt => excerpt.SizeBytes), 1, Room);
        _cluster.Tick(2);
        Assert.InRange(FetchesFor(Receive(), Excerpts(ahead)), 1, Batches - 1);
    }

    private static IEnumerable<long> Offsets(IEnumerable<QueueLease> leases) =>
        leases.SelectMany(static lease => Enumerable.Range(0, lease.Count).Select(i => lease.First + i));

    private static string ValueAt(long offset) => offset.ToString(CultureInfo.InvariantCulture);

    private string[] Timetables() =>
        Path.Combine(Leader.Folder, "delays") is var folder && Directory.Exists(folder) ? Directory.GetFiles(folder) : [];

    private BatchExcerpts Excerpts(ReadAhead ahead) => ahead.Of(_info.Group, HandQueue.Subscription.Id);

    private ReadAhead StartReadingAhead(int bytesMax)
    {
        var ahead = new ReadAhead(Leader, _reader, _cluster.Time, bytesMax);
        Leader.OnDueSoon = (group, subscription) => _post.Begin(() => ahead.OnDueSoon(group, subscription));
        return ahead;
    }

    /// <summary>The first record of each batch is due two ticks from now, then the second of each, and so on; and all are sorted.</summary>
    private void ProduceScattered(int ticksApart = 1)
    {
        var now = _cluster.Time.GetUtcNow().ToUnixTimeMilliseconds();
        for (var batch = 0; batch < Batches; batch++)
        {
            using var builder = new RecordBatchBuilder();
            for (var i = 0; i < BatchRecords; i++)
            {
                var value = Encoding.UTF8.GetBytes(ValueAt((batch * BatchRecords) + i));
                builder.Append(1, key: null, value, delivery: new DeliveryAttributes(0, now + ((2L + (i * ticksApart)) * TickMs), ""));
            }

            _cluster.Produce(1, _info, builder.Build(-1, -1, -1).ToArray());
        }

        Assert.Empty(Receive());
    }

    private void AssertAllComeOnTime()
    {
        _cluster.Tick();
        for (var i = 0; i < BatchRecords; i++)
        {
            Assert.Empty(Receive());
            _cluster.Tick();
            Assert.Equal(Enumerable.Range(0, Batches).Select(batch => ((long)batch * BatchRecords) + i), Offsets(Receive()));
        }
    }

    /// <summary>All that is ready, for a worker that waits until its queue is sorted.</summary>
    private List<QueueLease> Receive()
    {
        List<QueueLease> leases = [];
        for (var inVain = 0; inVain < 2;)
        {
            var answer = new HandQueue(_cluster, _info).BeginReceive(1, recordsMax: 1_000, leaseMs: 3_600_000);
            _post.Settle();
            leases.AddRange(HandQueue.AnswerOf(answer).Leases);
            inVain += HandQueue.AnswerOf(answer).Leases.Count == 0 ? 1 : 0;
        }

        return [.. leases.OrderBy(static lease => lease.First)];
    }

    /// <summary>Reads the records of leases, which must be the right ones, and tells how often the log was asked for that.</summary>
    private int FetchesFor(List<QueueLease> leases, BatchExcerpts? ahead)
    {
        using var memory = _reader.NewBuffers();
        var before = Leader.Fetches;
        Task<LeaseRead> reading = null!;
        _post.Begin(() => reading = _reader.ReadAsync(_info, leases, 1 << 20, memory, ahead));
        _post.Settle();
        var values = RawFrames.Records(HandQueue.AnswerOf(reading).Batches).ToDictionary(record => record.Offset, record => record.Value);
        Assert.All(Offsets(leases), offset => Assert.Equal(ValueAt(offset), values[offset]));
        return Leader.Fetches - before;
    }
}
