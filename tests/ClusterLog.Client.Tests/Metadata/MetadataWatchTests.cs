using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Metadata;

/// <summary>A client hears of changes as they happen, whatever becomes of the broker that tells it.</summary>
public sealed class MetadataWatchTests : IAsyncDisposable
{
    private readonly FakeCluster _cluster = new(3);
    private readonly FakePartition _partition;

    public MetadataWatchTests()
    {
        _partition = _cluster.AddTopic("t").Single();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Consume_LeaderMovesAndTheOldOneDoesNotKnow_GoesOnAtTheNewOneAndAsksNobody()
    {
        await using var client = _cluster.CreateClient();
        await using var reading = await ReadingAsync(client, "t");
        var asked = _cluster.MetadataRequests;

        // The fetch at broker 1 stays without an answer for as long as the test lasts.
        Move(_partition, from: 1, to: 2);
        await reading.GetsAsync("a", _partition);
        Move(_partition, from: 2, to: 3);
        await reading.GetsAsync("b", _partition);
        Assert.Equal(asked, _cluster.MetadataRequests);
    }

    [Fact]
    public async Task WatchChanged_ManyTimes_WatchesOnlyTheUsedAndTheLatestTopics()
    {
        await using var client = _cluster.CreateClient();
        client.Access.Metadata.WatchChanged("t");
        await using var reading = await ReadingAsync(client, "t");

        for (var i = 0; i < 200; i++)
        {
            client.Access.Metadata.WatchChanged($"new-{i}");
        }

        Assert.InRange(client.Access.Metadata.Topics.Count, 2, 65);
        Assert.Contains("new-199", client.Access.Metadata.Topics);
        Move(_partition, from: 1, to: 2);
        await reading.GetsAsync("a", _partition);
    }

    [Fact]
    public async Task Produce_ToATopicThatIsNoLongerWatched_WatchesItAgain()
    {
        await using var client = _cluster.CreateClient();
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord("t", new byte[1]), Cancel);

        client.Access.Metadata.Unwatch("t");
        var report = await producer.ProduceAsync(new ProducerRecord("t", new byte[1]), Cancel);

        Assert.Equal(1, report.Offset.Value);
    }

    [Fact]
    public async Task Consume_OfAFurtherTopic_HearsOfItsLeadersToo()
    {
        var further = _cluster.AddTopic("u").Single();
        await using var client = _cluster.CreateClient();
        await using var first = await ReadingAsync(client, "t");
        await using var second = await ReadingAsync(client, "u");
        Move(further, from: 1, to: 2);
        await second.GetsAsync("a", further);
    }

    [Fact]
    public async Task Watch_ItsBrokerStops_GoesOnAtAnother()
    {
        await using var client = _cluster.CreateClient();
        await using var reading = await ReadingAsync(client, "t");
        for (var leader = 1; leader <= 2; leader++)
        {
            // Between an answer and the next watch there is none.
            FakeBroker[] tellers = [];
            await _cluster.WaitUntilAsync(() => (tellers = [.. _cluster.Brokers.Where(static broker => broker.Watches > 0)]).Length > 0);
            var teller = Assert.Single(tellers);
            await teller.StopAsync();
            await _cluster.WaitUntilAsync(() => _cluster.Brokers.Any(broker => broker != teller && broker.Watches > 0));
            teller.Start();
            Move(_partition, from: leader, to: leader + 1);
            await reading.GetsAsync($"{leader}", _partition);
        }
    }

    [Fact]
    public async Task Watch_ItsBrokerComesBackInAnotherLife_IsToldAllAndThenChanges()
    {
        await using var cluster = new FakeCluster();
        var partition = cluster.AddTopic("t").Single();
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(Text.Record("a"), Cancel);
        var broker = cluster.Brokers[0];
        await cluster.WaitUntilAsync(() => broker.Watches == 1);
        await broker.StopAsync();
        cluster.MoveLeader(partition, 0);
        broker.Start();
        await cluster.WaitUntilAsync(() => broker is { Watches: 1, StrangeSources.Count: 1 });
        var sending = producer.ProduceAsync(Text.Record("b"), Cancel);
        cluster.MoveLeader(partition, 1);
        Assert.Equal(1, (await sending).Offset.Value);
    }

    [Fact]
    public async Task Watch_ItsBrokerIsCutOff_GoesToAnotherThatKnowsWhoLeads()
    {
        await using var client = _cluster.CreateClient();
        await using var reading = await ReadingAsync(client, "t");
        var teller = Assert.Single(_cluster.Brokers, static broker => broker.Watches > 0);
        lock (_cluster.Gate)
        {
            _cluster.CutOff.Add(teller.Id);
        }

        _cluster.SignalChange();
        await _cluster.WaitUntilAsync(() => _cluster.Brokers.Any(broker => broker != teller && broker.Watches > 0));
        Move(_partition, from: 1, to: 2);
        await reading.GetsAsync("a", _partition);
    }

    [Fact]
    public async Task Ask_AnotherBrokerKnewNoLeaderSinceThisOneToldOfIt_HearsOfTheLeaderAgain()
    {
        await using var access = new ClusterAccess(new ClusterLogClientOptions { Bootstrap = ["127.0.0.1:1"] });
        _cluster.CutOff.Add(2);
        Assert.Equal((1, 0, 1), (await LeaderAfterAskingAsync(1), await LeaderAfterAskingAsync(2), await LeaderAfterAskingAsync(1)));

        async Task<int> LeaderAfterAskingAsync(int broker)
        {
            var connection = await access.Connections.GetAsync(new BrokerAddress("127.0.0.1", _cluster.Brokers[broker - 1].Port));
            await access.Metadata.AskAsync(connection, ["t"], wait: TimeSpan.Zero, Cancel);
            return access.Metadata.Current.FindPartition(new TopicPartition("t", 0))!.LeaderId;
        }
    }

    [Fact]
    public async Task Consume_BrokersAreTooOldToTell_AsksWhenItFails()
    {
        _cluster.AreTooOldToTell = true;
        await using var client = _cluster.CreateClient();
        await using var reading = new Reading(_cluster, client, "t");
        await reading.IsFetchingAsync();
        var asked = _cluster.MetadataRequests;
        _cluster.MoveLeader(_partition, 2);
        await reading.GetsAsync("a", _partition);
        Assert.True(_cluster.MetadataRequests > asked);
    }

    [Fact]
    public async Task Consume_OneOfTwoPartitionsMoves_ItsOwnTermTellsThatTheLeaderIsNew()
    {
        // No pause ever ends, so only news of the leader can.
        _cluster.AreTooOldToTell = true;
        var partitions = _cluster.AddTopic("u", 2);
        _cluster.MoveLeader(partitions[1], 1);
        for (var term = 1; term < 10; term++)
        {
            _cluster.MoveLeader(partitions[0], 1);
        }

        await using var client = _cluster.CreateClient(new ManualTimeProvider(), TimeSpan.FromHours(1));
        await using var reading = new Reading(_cluster, client, "u");
        await reading.IsFetchingAsync();
        _cluster.MoveLeader(partitions[1], 2);
        await reading.GetsAsync("a", partitions[1]);
    }

    [Fact]
    public async Task Dispose_WhileABrokerHoldsItsAnswerBack_EndsAtOnce()
    {
        var client = _cluster.CreateClient();
        await (await ReadingAsync(client, "t")).DisposeAsync();
        await client.DisposeAsync();
        await _cluster.WaitUntilAsync(() => _cluster.Brokers.All(static broker => broker.Watches == 0));
    }

    [Fact]
    public async Task Watch_NobodyNeedsToKnowAnyMore_EndsWithTheNextAnswer_AndBeginsAnewWithTheNextUse()
    {
        var time = new ManualTimeProvider();
        await using var client = _cluster.CreateClient(time, TimeSpan.FromHours(1));
        await client.Admin.ListOffsetsAsync("t", StartPosition.Latest, Cancel);
        await _cluster.WaitUntilAsync(IsWatched);
        time.Advance(TimeSpan.FromMinutes(2));
        _cluster.MoveLeader(_partition, _partition.LeaderId);
        await _cluster.WaitUntilAsync(() => !IsWatched());
        await client.Admin.ListOffsetsAsync("t", StartPosition.Latest, Cancel);
        await _cluster.WaitUntilAsync(IsWatched);
    }

    private bool IsWatched() => _cluster.Brokers.Any(static broker => broker.Watches > 0);

    /// <summary>Somebody who reads a topic, once its leader has the fetch and a broker is to tell of changes of the topic.</summary>
    private async Task<Reading> ReadingAsync(ClusterLogClient client, string topic)
    {
        var reading = new Reading(_cluster, client, topic);
        await reading.IsFetchingAsync();
        await _cluster.WaitUntilAsync(() => _cluster.Brokers.Any(
            broker => broker.Watches > 0 && broker.Told.Any(told => told.ContainsKey(topic))));
        return reading;
    }

    private void Move(FakePartition partition, int from, int to)
    {
        lock (_cluster.Gate)
        {
            _cluster.Unaware.Add(from);
            _cluster.Unaware.Remove(to);
        }

        _cluster.MoveLeader(partition, to);
    }
}
