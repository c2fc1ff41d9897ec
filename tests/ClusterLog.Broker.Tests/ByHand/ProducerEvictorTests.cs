using ClusterLog.Broker.Controllers.Producers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>A partition with three replicas, whose leader has a budget of four producers.</summary>
public sealed class ProducerEvictorTests : IDisposable
{
    private const int Budget = 4;

    private readonly HandCluster _cluster = new() { Level = FeatureLevel.ProducerBudget };
    private readonly PartitionInfo _info = HandCluster.Info(1, 2, 3);
    private readonly ManualTimeProvider _time = new();
    private readonly ProducerEvictor _evictor;
    private int _leader;

    public ProducerEvictorTests()
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
        }

        _leader = _cluster.AwaitLeader(_info.Group).Id;
        var shards = new OneShard(_cluster[_leader]);
        _evictor = new(shards, Budget * ProducerEvictor.ProducerBytes, _time, NullLogger.Instance);
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task RunOnce_WithinTheBudget_EvictsNobodyHoweverIdle()
    {
        Begin(1, 2, 3, 4);
        await RunAsync();
        await RunAsync(TimeSpan.FromDays(30));

        AssertRemembered(1, 2, 3, 4);
    }

    [Fact]
    public async Task RunOnce_AboveTheBudget_EvictsOnlyIdleProducersOnEveryReplica()
    {
        Begin(1, 2, 3, 4, 5);
        await RunAsync();
        Assert.Equal(ErrorCode.None, Send(2, sequence: 1));
        Begin(6);
        await RunAsync(ProducerEvictor.IdleTime - TimeSpan.FromSeconds(1));
        AssertRemembered(1, 3, 4, 5, 2, 6);

        await RunAsync(TimeSpan.FromSeconds(1));

        AssertRemembered(2, 6);
        var end = _cluster[_leader].Partition(_info).HighWatermark;
        Assert.Equal(ErrorCode.None, Send(2, sequence: 1));
        Assert.Equal(end, _cluster[_leader].Partition(_info).HighWatermark);
    }

    [Fact]
    public async Task Produce_AfterEvictionAndRestarts_ContinuesOnItsFirstRetry()
    {
        Begin(1, 2, 3, 4, 5);
        await RunAsync();
        await RunAsync(ProducerEvictor.IdleTime);
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster[id].Replica(_info.Group).SaveCheckpoint();
            _cluster.Tick(2);
            _cluster.Restart(id).Open(_info);
        }

        _leader = _cluster.AwaitLeader(_info.Group).Id;

        AssertRemembered(5);
        Assert.Equal(ErrorCode.LeaderNotAvailable, Send(1, sequence: 1));
        Assert.Equal(ErrorCode.None, Send(1, sequence: 1));
        Assert.Equal(ErrorCode.OutOfOrderSequence, Send(1, sequence: 0));
    }

    [Fact]
    public async Task RunOnce_IdleProducerWithAnOpenTransaction_KeepsIt()
    {
        Begin(1, 2, 3, 4, 5);
        var open = new ParticipantCommand(new(2, 0), 1, IsCommitted: null);
        var work = new TransactionWork<ParticipantCommand>(_info.Group, open) { DeadlineMilliseconds = long.MaxValue };
        _cluster[_leader].Post(_info.Group, work);
        await RunAsync();
        await RunAsync(ProducerEvictor.IdleTime);

        AssertRemembered(2, 5);
    }

    [Fact]
    public async Task RunOnce_BelowTheFeatureLevel_EvictsNobody()
    {
        _cluster.Level = FeatureLevel.ProducerBudget - 1;
        Begin(1, 2, 3, 4, 5);
        await RunAsync();
        await RunAsync(ProducerEvictor.IdleTime);

        AssertRemembered(1, 2, 3, 4, 5);
    }

    private void Begin(params long[] producers) =>
        Assert.All(producers, producer => Assert.Equal(ErrorCode.None, Send(producer, sequence: 0)));

    private ErrorCode? Send(long producer, int sequence) =>
        _cluster.Produce(_leader, _info, RawFrames.Batch(producer, 0, sequence, "x")).Code;

    private async Task RunAsync(TimeSpan after = default)
    {
        _time.Advance(after);
        await _evictor.RunOnceAsync();
        _cluster.Settle();
    }

    private void AssertRemembered(params long[] producers)
    {
        var last = _cluster[_leader].Replica(_info.Group).Log.LastIndex;
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.TickUntil(() => _cluster[id].Replica(_info.Group).Applied >= last);
            var table = _cluster[id].Partition(_info).Producers;
            Assert.Equal(producers, table.OldestFirst.Select(static producer => producer.ProducerId));
        }
    }

    private sealed class OneShard(HandBroker broker) : IShardSet
    {
        public ShardServices Services => broker.Shard.Services;

        public Task<IReadOnlyList<T>> AskAllAsync<T>(Func<Shard, T> question) =>
            Task.FromResult<IReadOnlyList<T>>([question(broker.Shard)]);

        public void PostToAll(IShardWork work) => broker.Post(GroupId.Metadata, work);

        public bool Post(GroupId group, IShardWork work) => broker.Post(group, work);
    }
}
