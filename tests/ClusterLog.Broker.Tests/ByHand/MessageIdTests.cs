using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>A partition stores one record of each message id within its topic's window, whatever happens to its brokers.</summary>
public class MessageIdTests : IDisposable
{
    private const int WindowSeconds = 60;

    private static readonly int[] All = [1, 2, 3];

    private readonly HandCluster _cluster;
    private readonly PartitionInfo _info = HandCluster.Info(1, 2, 3) with
    {
        Config = TopicConfig.Default with { DeduplicationMs = WindowSeconds * 1_000 },
    };

    private int _leader;

    public MessageIdTests()
        : this(int.MaxValue)
    {
    }

    protected MessageIdTests(int idsInMemoryMax)
    {
        _cluster = new HandCluster { MessageIdsInMemoryMax = idsInMemoryMax };
        foreach (var id in All)
        {
            _cluster.Start(id).Open(_info);
        }

        AwaitLeader();
    }

    public void Dispose()
    {
        _cluster.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public void SecondRecord_OfAnId_IsAnsweredWithTheOffsetOfTheFirst_WhoeverSendsIt()
    {
        Assert.Equal((0, false), Produce(7, 0, ("a", "first")));
        Assert.Equal((1, false), Produce(7, 1, ("b", "other")));
        Assert.Equal((0, true), Produce(8, 0, ("a", "second")));
        Assert.Equal((1, true), Produce(-1, -1, ("b", "third")));
        Assert.Equal((2, false), Produce(8, 1, ("", "without an id")));
        Assert.Equal((3, false), Produce(8, 2, ("", "without an id")));
        Assert.Equal(["first", "other", "without an id", "without an id"], Values());
        Assert.Equal(long.MaxValue, _cluster[_leader].Partition(_info).DeliveriesFrom);
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    public void Batch_OfNewAndOldIds_StoresTheNewRecords_AndNamesTheOffsetsOfAll(CompressionType compression)
    {
        Produce(7, 0, ("a", "1"), ("b", "2"));
        var batch = Batch(8, 0, compression, ("c", "3"), ("a", "no"), ("", "4"), ("c", "no"), ("b", "no"), ("d", "5"));
        var reply = _cluster.Produce(_leader, _info, batch);
        Assert.Equal([2, ~0, 3, ~2, ~1, 4], reply.Offsets);
        Assert.Equal((5, false), Produce(8, 6, ("e", "6")));

        // Sent again, it is answered as the first time.
        var again = _cluster.Produce(_leader, _info, Batch(8, 0, compression, ("c", "3"), ("a", "no"), ("", "4"), ("c", "no"), ("b", "no"), ("d", "5")));
        Assert.Equal((ErrorCode.None, true), (again.Code, again.IsDuplicate));
        Assert.Equal(reply.Offsets, again.Offsets);
        Assert.Equal(["1", "2", "3", "4", "5", "6"], Values());
    }

    [Fact]
    public void BatchOfDuplicates_TakesNoOffset_AndTheProducerGoesOn_AlsoWithAnotherLeader()
    {
        Produce(7, 0, ("a", "1"), ("b", "2"));
        Assert.Equal((1, true), Produce(8, 0, ("b", "no"), ("a", "no")));
        Transfer();
        Assert.Equal((1, true), Produce(8, 0, ("b", "no"), ("a", "no")));
        Assert.Equal((2, false), Produce(8, 2, ("c", "3")));
        Assert.Equal(["1", "2", "3"], Values());
    }

    [Theory]
    [InlineData(new[] { "a" }, new[] { ~1L })]
    [InlineData(new[] { "b", "a" }, new[] { 1, ~2L })]
    public void RepeatedBatch_DoesNotTakeAnothersRecordForItsOwn_WhereAnIdWasForgottenAndStoredRightBehindIt(string[] ids, long[] expected)
    {
        (string, string)[] records = [.. ids.Select(id => (id, "mine"))];
        Produce(7, 0, ("a", "1"));
        _cluster.Tick((WindowSeconds * 10) - 1);
        Produce(8, 0, records);
        _cluster.Tick();
        Assert.Equal((ids.Length, false), Produce(9, 0, ("a", "2")));
        Assert.Equal(expected, _cluster.Produce(_leader, _info, Batch(8, 0, CompressionType.None, records)).Offsets);
    }

    [Fact]
    public void RepeatedBatch_OfWhichSomeWereSkipped_IsToldNoOffset_OnceIdsAreNotKept()
    {
        Produce(7, 0, ("a", "1"), ("a", "no"), ("b", "2"));
        _cluster[_leader].Partition(_info).Follow(_info with { Config = TopicConfig.Default with { DeduplicationMs = 0 } });
        Assert.Equal((-1, true), Produce(7, 0, ("a", "1"), ("a", "no"), ("b", "2")));
    }

    [Fact]
    public void Id_IsRememberedForTheWindow_AndNoLonger()
    {
        Produce(7, 0, ("a", "1"));
        _cluster.Tick((WindowSeconds * 10) - 1);
        Assert.Equal((0, true), Produce(8, 0, ("a", "no")));
        _cluster.Tick();
        Assert.Equal((1, false), Produce(8, 1, ("a", "2")));
        Assert.Equal((1, true), Produce(9, 0, ("a", "no")));
    }

    [Fact]
    public void SecondRecord_WhileTheFirstIsNotCommitted_WaitsForIt()
    {
        var others = All.Where(id => id != _leader).ToArray();
        Array.ForEach(others, _cluster.Cut);
        var first = _cluster.Produce(_leader, _info, Batch(7, 0, CompressionType.None, ("a", "1")));
        var second = _cluster.Produce(_leader, _info, Batch(8, 0, CompressionType.None, ("a", "no")));
        var third = _cluster.Produce(_leader, _info, Batch(-1, -1, CompressionType.None, ("a", "no")));
        Assert.All([first, second, third], reply => Assert.Null(reply.Code));
        Array.ForEach(others, _cluster.Heal);
        _cluster.TickUntil(() => third.Code is not null);
        Assert.All([first, second, third], reply => Assert.Equal((ErrorCode.None, 0), (reply.Code, reply.Offset)));
        Assert.Equal(["1"], Values());
    }

    [Fact]
    public void Id_OfARecordThatWasNeverCommitted_IsFree()
    {
        var before = _leader;
        _cluster.Cut(before);
        _cluster.Produce(before, _info, Batch(7, 0, CompressionType.None, ("a", "lost")));
        AwaitLeader();
        Assert.Equal((0, false), Produce(8, 0, ("a", "1")));
        _cluster.Heal(before);
        _cluster.Tick(30);
        AwaitLeader();
        Assert.Equal((0, true), Produce(9, 0, ("a", "no")));
        Assert.Equal(["1"], Values());
    }

    [Fact]
    public void Restart_ReadsTheIdsAgain_AndAnswersNobodyWhoHasOnesBefore()
    {
        for (var i = 0; i < 40; i++)
        {
            Produce(7, i, ($"id{i}", $"{i}"));
        }

        RestartAll();
        _cluster[1].Open(_info);
        Assert.True(_cluster[1].Partition(_info).HighWatermark > 20);
        _cluster[2].Open(_info);
        _cluster[3].Open(_info);
        AwaitLeader();
        for (var i = 0; i < 40; i++)
        {
            Assert.Equal((i, true), Produce(8, i, ($"id{i}", "no")));
        }

        Assert.Equal((40, false), Produce(8, 40, ("id40", "40")));
    }

    [Fact]
    public void Restart_MakesNoIdOlderThanItIs_NorMuchYounger()
    {
        Produce(7, 0, ("a", "1"));
        _cluster.Tick(WindowSeconds * 5);
        for (var i = 0; i < 12; i++)
        {
            Produce(-1, -1, ("", "more"));
        }

        RestartAll();
        foreach (var id in All)
        {
            _cluster[id].Open(_info);
        }

        AwaitLeader();
        _cluster.Tick(WindowSeconds * 4);
        Assert.Equal((0, true), Produce(8, 0, ("a", "no")));
        _cluster.Tick(WindowSeconds * 3);
        Assert.Equal((13, false), Produce(8, 1, ("a", "2")));
    }

    [Fact]
    public void State_OfAPartitionWhoseIdsAreForgotten_SaysNothingOfThem()
    {
        var before = Produce(7, 0, ("", "1"));
        var empty = _cluster[_leader].Partition(_info).Capture().Length;
        Produce(-1, -1, ("a", "2"));
        Assert.True(_cluster[_leader].Partition(_info).Capture().Length > empty, $"{before}");
        _cluster.Tick(WindowSeconds * 12);
        foreach (var id in All)
        {
            Assert.InRange(_cluster[id].Partition(_info).Capture().Length, 1, empty + 2);
        }
    }

    [Fact]
    public void Window_OfZero_StoresEveryRecord()
    {
        foreach (var id in All)
        {
            _cluster[id].Partition(_info).Follow(_info with { Config = TopicConfig.Default with { DeduplicationMs = 0 } });
        }

        Assert.Equal((0, false), Produce(7, 0, ("a", "1"), ("a", "2")));
        Assert.Equal((2, false), Produce(8, 0, ("a", "3")));
        Assert.Equal((0, true), Produce(7, 0, ("a", "1"), ("a", "2")));
        Assert.Equal(["1", "2", "3"], Values());
    }

    [Fact]
    public void Archive_ThatHasLostWhatItHad_CostsTheTimeToReadTheIdsAgain()
    {
        for (var i = 0; i < 20; i++)
        {
            Produce(7, i, ($"id{i}", $"{i}"));
        }

        Array.ForEach(All, id => _cluster[id].Archive.Lose());
        var code = _cluster.Produce(_leader, _info, Batch(8, 0, CompressionType.None, ("id0", "no"))).Code;
        Assert.Contains(code, new ErrorCode?[] { ErrorCode.None, ErrorCode.LeaderNotAvailable });
        _cluster.Tick();
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal((i, true), Produce(8, i, ($"id{i}", "no")));
        }
    }

    [Fact]
    public void Archive_ThatIsFull_HasProducersWithIdsWait_WhereMemoryHasNoRoom()
    {
        Produce(7, 0, ("a", "1"), ("b", "2"), ("c", "3"), ("d", "4"));
        _cluster[_leader].Archive.IsFull = true;
        var code = _cluster.Produce(_leader, _info, Batch(8, 0, CompressionType.None, ("e", "5"))).Code;
        Assert.Equal(_cluster.MessageIdsInMemoryMax > 4 ? ErrorCode.None : ErrorCode.TooManyRequests, code);
        Assert.Equal((_cluster.MessageIdsInMemoryMax > 4 ? 5 : 4, false), Produce(-1, -1, ("", "without an id")));
        _cluster[_leader].Archive.IsFull = false;
        Assert.Equal(ErrorCode.None, _cluster.Produce(_leader, _info, Batch(8, 0, CompressionType.None, ("e", "5"))).Code);
    }

    [Fact]
    public void Batches_OfAProducer_StayInTheirOrder_WithAndWithoutIds()
    {
        for (var i = 0; i < 40; i++)
        {
            // Several at a time, of which some wait for the archive.
            var replies = Enumerable.Range(0, 5).Select(batch => _cluster.Begin(
                _leader, _info, Batch(7, (5 * i) + batch, CompressionType.None, (batch % 2 == 0 ? $"{i}/{batch}" : "", $"{i}/{batch}")))).ToArray();
            _cluster.Settle();
            Assert.All(replies, reply => Assert.Equal(ErrorCode.None, reply.Code));
        }

        Assert.Equal(Enumerable.Range(0, 200).Select(i => $"{i / 5}/{i % 5}"), Values());
    }

    private static byte[] Batch(
        long producer, int sequence, CompressionType compression, params (string Id, string Value)[] records)
    {
        using var builder = new RecordBatchBuilder();
        foreach (var (id, value) in records)
        {
            builder.Append(1, null, Encoding.UTF8.GetBytes(value), delivery: new DeliveryAttributes { MessageId = id });
        }

        builder.Compress(compression);
        return builder.Build(producer, producer < 0 ? -1 : 0, sequence).ToArray();
    }

    private (long Offset, bool IsDuplicate) Produce(long producer, int sequence, params (string Id, string Value)[] records)
    {
        var reply = _cluster.Produce(_leader, _info, Batch(producer, sequence, CompressionType.None, records));
        Assert.Equal(ErrorCode.None, reply.Code);
        return (reply.Offset, reply.IsDuplicate);
    }

    private List<string> Values() => _cluster.Fetch(_leader, _info, 0).Values;

    private void AwaitLeader() => _leader = _cluster.AwaitLeader(_info.Group).Id;

    private void Transfer()
    {
        var next = All.First(id => id != _leader);
        _cluster[_leader].Replica(_info.Group).TransferLeadership(new ReplicaId(next));
        _cluster.TickUntil(() => _cluster[next].Replica(_info.Group).IsReadyToServe);
        _leader = next;
    }

    private void RestartAll()
    {
        _cluster.Tick(2);
        Array.ForEach(All, id => _cluster.Restart(id));
    }
}

/// <summary>The same where memory has room for few ids.</summary>
public sealed class ArchivedMessageIdTests() : MessageIdTests(idsInMemoryMax: 4);
