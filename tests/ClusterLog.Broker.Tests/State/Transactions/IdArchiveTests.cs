using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Transactions;

/// <summary>
/// Transactional ids beyond the size of a coordinator's table. The table is restored before every command.
/// </summary>
public sealed class IdArchiveTests
{
    private const int IdsMax = 2;
    private const int KeptMax = IdsMax * (IdArchive.SizeFactor + 1);

    private TransactionTable _table = new();
    private long _index;

    public IdArchiveTests() => Apply(new(TransactionVerb.EnableArchive, "", Argument: IdsMax));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Add_EvictedId_ContinuesAndKeepsTheZombieFenced(bool isKafka)
    {
        var (zombie, holder) = (Init("app", isKafka), Init("app", isKafka));
        InitOthers(KeptMax - 1);
        Assert.DoesNotContain("app", _table.Ids.Keys);

        Assert.Equal(ErrorCode.ProducerFenced, Add("app", zombie).Error);
        Assert.Equal(ErrorCode.ProducerFenced, InitAgain("app", zombie).Error);
        Assert.Equal(ErrorCode.None, Add("app", holder).Error);
        Assert.Equal((holder, true), Apply(new(TransactionVerb.Commit, "app", holder)).State!.Last);
        Assert.Equal(KeptMax, _table.Ids.Count + _table.Archive!.OldestFirst.Count);
    }

    [Fact]
    public void Commit_RepeatedAfterEviction_ReturnsTheOutcome()
    {
        var producer = Init("app");
        Apply(new(TransactionVerb.Commit, "app", producer));
        InitOthers(IdsMax);
        Assert.Equal((producer, true), Apply(new(TransactionVerb.Abort, "app", producer)).State!.Last);
    }

    [Fact]
    public void Add_IdDroppedFromTheArchive_IsFencedUntilANewProducerStarts()
    {
        var earlier = Init("app");
        Assert.Equal(ErrorCode.UnknownTransaction, Add("never", earlier).Error);
        InitOthers(KeptMax);

        var refusal = Add("app", earlier);
        Assert.Equal(ErrorCode.ProducerFenced, refusal.Error);
        Assert.Contains($"last {KeptMax} ids", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.ProducerFenced, InitAgain("app", earlier).Error);
        Assert.Equal(ErrorCode.None, Add("app", Init("app", isKafka: true)).Error);
        Assert.Equal(ErrorCode.ProducerFenced, Add("app", earlier).Error);
    }

    [Fact]
    public void Init_IdsWithOpenTransactions_AreNotEvicted()
    {
        Add("a", Init("a"));
        InitOthers(2 * KeptMax);
        Add("b", Init("b"));

        var refusal = Apply(new(TransactionVerb.Init, "c", new(1, 0), 1));

        Assert.Equal(ErrorCode.TooManyRequests, refusal.Error);
        Assert.Contains($"{IdsMax} transactional ids with an open", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(["a", "b"], _table.Ids.Keys);
    }

    [Fact]
    public void Init_WithoutAnArchive_KeepsTheReleasedRule()
    {
        var table = new TransactionTable();
        for (var i = 0; i < TransactionTable.IdsMax; i++)
        {
            table.Apply(new(1), new(TransactionVerb.Init, $"id{i}"));
        }

        var init = new TransactionCommand(TransactionVerb.Init, "new") { At = 3_599_999 };
        Assert.Equal(ErrorCode.TooManyRequests, table.Apply(new(2), init).Error);
        Assert.Equal(ErrorCode.None, table.Apply(new(3), init with { At = 3_600_000 }).Error);
        Assert.Equal(ErrorCode.UnknownTransaction, table.Apply(new(4), new(TransactionVerb.Commit, "id0")).Error);
    }

    [Theory]
    [InlineData(FeatureLevel.Distance, false)]
    [InlineData(FeatureLevel.Resilience, true)]
    public void Propose_Init_EnablesTheArchiveOnlyAtItsLevel(int level, bool isEnabled)
    {
        using var cluster = new HandCluster { Level = level };
        var info = HandCluster.Info(1) with { Topic = InternalTopics.Transactions, IsInternal = true };
        var coordinator = new TransactionCoordinator(info, static (_, _) => { });
        cluster.Start(1).Open(coordinator);
        cluster.AwaitLeader(info.Group);
        var work = new TransactionWork<TransactionCommand>(info.Group, new(TransactionVerb.Init, "app"))
        {
            DeadlineMilliseconds = long.MaxValue,
        };

        cluster[1].Post(info.Group, work);
        cluster.TickUntil(() => coordinator.Table.Ids.Count == 1);

        Assert.Equal(isEnabled, coordinator.Table.Archive is not null);
    }

    private ProducerEpoch Init(string id, bool isKafka = false)
    {
        var (verb, nonce) = isKafka ? (TransactionVerb.InitKafka, -1) : (TransactionVerb.Init, _index);
        return Apply(new(verb, id, new(100 + _index, 0), nonce)).State!.Producer;
    }

    private TransactionResult InitAgain(string id, ProducerEpoch earlier) =>
        Apply(new(TransactionVerb.InitKafka, id, new(1, 0), earlier.Id));

    private void InitOthers(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Init($"job{_index}");
        }
    }

    private TransactionResult Add(string id, ProducerEpoch producer) =>
        Apply(new(TransactionVerb.Add, id, producer, producer.Id));

    private TransactionResult Apply(TransactionCommand command)
    {
        _table = TransactionCodec.DecodeTable(TransactionCodec.Encode(_table));
        return _table.Apply(new LogIndex((ulong)++_index), command with { At = _index });
    }
}
