using System.Text;
using ClusterLog.Broker.Controllers.Compaction;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>What compaction and producer eviction must keep for transactions.</summary>
public sealed class TransactionCleanupTests : IDisposable
{
    private const long Producer = 7;

    private readonly HandCluster _cluster = new();
    private readonly PartitionInfo _info = HandCluster.Info(1) with { Config = new TopicConfig { Cleanup = CleanupPolicy.Compact } };

    public TransactionCleanupTests()
    {
        _cluster.Start(1).Open(_info);
        _cluster.AwaitLeader(_info.Group);
        Send(isCommitted: null);
    }

    private Partition Partition => _cluster[1].Partition(_info);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(true, "new")]
    [InlineData(false, "old")]
    public void Compact_RecordOfATransaction_SupersedesOnlyOnceCommitted(bool commits, string survivor)
    {
        Put(1, "older");
        Put(2, "old");
        Put(Producer, "new");
        Assert.Equal(["old"], Compact());

        Send(commits);
        _cluster[1].Replica(_info.Group).SaveCheckpoint();
        _cluster.Tick(2);
        _cluster.Restart(1).Open(_info);
        _cluster.AwaitLeader(_info.Group);

        Assert.Equal([survivor], Compact());
    }

    [Fact]
    public void Append_TooManyProducers_SparesOneUntilItsTransactionEnds()
    {
        var table = new ProducerTable(producersMax: 2);
        Array.ForEach([Producer, 1, 2, 3], Append);
        Assert.Equal([Producer, 3], table.OldestFirst.Select(static one => one.ProducerId));

        Send(isCommitted: true);
        Append(4);
        Assert.Equal([3, 4], table.OldestFirst.Select(static one => one.ProducerId));

        void Append(long id) => table.Append(id, 0, new AppendedBatch(0, 1, id), Partition.Transactions);
    }

    private void Send(bool? isCommitted)
    {
        var work = new TransactionWork<ParticipantCommand>(_info.Group, new(new(Producer, 0), 1, isCommitted)) { DeadlineMilliseconds = long.MaxValue };
        _cluster[1].Post(_info.Group, work);
        _cluster.TickUntil(() => work.IsAnswered);
        Assert.Equal(isCommitted is null ? 1 : 0, Partition.Transactions!.Ledger.Open.Count);
    }

    private void Put(long producer, string value)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(1, "key"u8.ToArray(), Encoding.UTF8.GetBytes(value));
        Assert.Equal(ErrorCode.None, _cluster.Produce(1, _info, builder.Build(producer, 0, 0).ToArray(), isTransactional: producer == Producer).Code);
    }

    /// <summary>Returns the values that are stored below the last stable offset afterwards, aborted ones included.</summary>
    private List<string> Compact()
    {
        SynchronizationContext.SetSynchronizationContext(null);
        _cluster.Tick(2);
        var log = _cluster[1].Storage.CompactionOf(_info.Group, new Unhurried())!;
        log.EndGrowing();
        _cluster.Settle();
        var run = new PartitionCompactor(new OffsetMap(1 << 16), Partition.StableOffset, Partition.Aborted).RunAsync(log, 0, 0, CancellationToken.None);
        _cluster.TickUntil(() => run.IsCompletedSuccessfully);
        return _cluster.Fetch(1, _info, 0).Values;
    }
}
