using System.Text;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Client;
using ClusterLog.Protocol;
using Confluent.Kafka.Admin;

namespace ClusterLog.Kafka.Tests.Growth;

/// <summary>Keys, lookups, compaction and tombstones in topics that have grown.</summary>
public sealed class GrownKeysTests(GrowingCluster cluster) : IClassFixture<GrowingCluster>
{
    private readonly Dictionary<string, string?> _table = [];

    [Fact]
    public async Task Get_AfterTwoGrowths_FindsEachKeysLatestRecordWhereItIs()
    {
        var name = await cluster.CreateAsync("cleanup=compact", "compaction.lag.min=1h");
        var reports = await WriteInThreeGenerationsAsync(name, keys: 60);

        foreach (var (key, value) in _table)
        {
            var found = await cluster.Native.GetAsync(name, Bytes(key), Cancelled);
            Assert.Equal(value, Text(found?.Value));
            if (found is { } record)
            {
                Assert.Equal((reports[key].Partition, reports[key].Offset), (record.Partition, record.Offset));
            }
        }

        Assert.Null(await cluster.Native.GetAsync(name, Bytes("never written"), Cancelled));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Compaction_AfterTwoGrowths_LeavesOneRecordOfEachLiveKey()
    {
        var name = await cluster.CreateAsync("cleanup=compact", "tombstone.grace=0");
        await WriteInThreeGenerationsAsync(name, keys: 900);

        var live = _table.Where(one => one.Value is not null).Select(one => $"{one.Key}={one.Value}").Order().ToArray();
        await UntilAsync(async () => (await ReadAsync(cluster, name)).Length <= live.Length);

        Assert.Equal(live, await ReadAsync(cluster, name));
        foreach (var (key, value) in _table.Take(60))
        {
            Assert.Equal(value, Text((await cluster.Native.GetAsync(name, Bytes(key), Cancelled))?.Value));
        }

        Assert.Empty(cluster.Faults);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Group_WhoseLastRecordsInTheParentWereCompacted_GetsTheChild()
    {
        var name = await cluster.CreateAsync("cleanup=compact");
        await WriteAsync(cluster, name, 20, key => !HasMoved(key), "stays");
        await WriteAsync(cluster, name, 20, HasMoved, "old");
        await cluster.GrowAsync(name, 2);
        await WriteAsync(cluster, name, 20, HasMoved, "new");
        await UntilAsync(async () => (await ReadAsync(cluster, name)).Length == 20);

        using var consumer = cluster.Consumer("heartbeat.interval.ms=100");
        consumer.Subscribe(name);

        for (var count = 0; count < 20; count++)
        {
            var record = consumer.Consume(Patience);
            Assert.Equal(_table[record.Message.Key!], record.Message.Value);
            consumer.Commit(record);
        }
    }

    [Theory]
    [InlineData("enable.idempotence=false")]
    [InlineData("client.software.name=librdkafka")]
    public async Task Producer_WithItsOnlyConnection_KeepsTheEarlierCountAndLosesNothing(string setting)
    {
        var name = await cluster.CreateAsync();
        using var producer = cluster.Producer(setting);
        var sent = 0;
        await SendAsync();

        await cluster.GrowAsync(name, 2);

        Assert.All(await SendAsync(), result => Assert.Equal(0, result.Partition.Value));
        var stored = await cluster.ReadNativeAsync(name);
        Assert.Equal(Enumerable.Range(0, sent), stored.Select(record => int.Parse(record.Value!.Value.Span, null)));

        Task<Confluent.Kafka.DeliveryResult<string?, string?>[]> SendAsync() => Task.WhenAll(Enumerable.Range(0, 20)
            .Select(key => producer.ProduceAsync(name, new() { Key = $"k{key}", Value = $"{sent++}" }, Cancelled)));
    }

    [Fact]
    public async Task Compaction_OfATopicThatHasOnlyGrown_CanBeTurnedOn()
    {
        var name = await cluster.CreateAsync();
        await WriteAsync(cluster, name, 20, _ => true, "old");
        await cluster.GrowAsync(name, 2);

        await cluster.Native.Admin.AlterTopicAsync(
            name, new Dictionary<string, string> { ["cleanup"] = "compact" }, Cancelled);

        await cluster.SettleAsync();
        foreach (var key in _table.Keys)
        {
            Assert.Equal("old", Text((await cluster.Native.GetAsync(name, Bytes(key), Cancelled))?.Value));
        }
    }

    [Theory]
    [Trait("Category", "Sweep")]
    [InlineData(0)]
    [InlineData(40)]
    public async Task Tombstone_OfAKeyWrittenAboveTheSplit_StaysUntilThatRecordIsDeleted(int earlierKeys)
    {
        var name = await cluster.CreateAsync("cleanup=compact", "tombstone.grace=0");
        var control = await cluster.CreateAsync("cleanup=compact", "tombstone.grace=0");
        await WriteAsync(cluster, name, earlierKeys, HasMoved, "old");
        await Task.WhenAll(cluster.GrowAsync(name, 2), cluster.GrowAsync(control, 2));
        var key = Bytes($"k{Enumerable.Range(0, 40).First(HasMoved)}");
        await using var late = cluster.Native.CreateProducer();
        await late.ProduceAsync(new(name, Bytes("late")) { Key = key, Partition = 0 }, Cancelled);

        // Each round of the control topic is one in which the child's tombstones would have gone too.
        await WriteAsync(cluster, name, 40, HasMoved, value: null);
        for (var round = 0; round < 3; round++)
        {
            await WriteAsync(cluster, control, 40, HasMoved, value: null);
            await UntilAsync(async () => (await ReadAsync(cluster, control)).Length == 0);
        }

        Assert.Null(await cluster.Native.GetAsync(name, key, Cancelled));
        await late.ProduceAsync(ProducerRecord.Deletion(name, key) with { Partition = 0 }, Cancelled);
        await UntilAsync(async () => (await ReadAsync(cluster, name)).Length == 0);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Tombstone_InAChild_StaysWhileAReplicaOfTheParentIsAway()
    {
        await using var own = new GrowingCluster { KeepsLeaders = false };
        await own.InitializeAsync();
        var (name, control) = (NewName(), NewName());
        using var admin = own.Admin();
        await admin.CreateTopicsAsync([CompactedOn(name, broker: 1), CompactedOn(control, broker: 2)]);
        await WriteAsync(own, name, 40, HasMoved, "old");
        await admin.CreatePartitionsAsync([new() { Topic = name, IncreaseTo = 2, ReplicaAssignments = [[2]] }]);
        await own.GrowAsync(name, 2);
        await own.KillAsync(1);

        // Each round of the control topic is one in which the child's tombstones would have gone too.
        await WriteAsync(own, name, 40, HasMoved, value: null);
        for (var round = 0; round < 3; round++)
        {
            await WriteAsync(own, control, 40, HasMoved, value: null);
            await UntilAsync(async () => (await ReadAsync(own, control)).Length == 0);
        }

        var options = new ConsumeOptions { Topic = name, Partitions = [1], UntilEnd = true };
        Assert.Equal(_table.Count, await own.Native.ConsumeAsync(options, Cancelled).CountAsync(Cancelled));
        await own.StartAsync(1);
        await UntilAsync(async () => (await ReadAsync(own, name)).Length == 0);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Compaction_AcrossPartitions_HappensOnlyWhileTheOwnerHasChosenIt()
    {
        var name = await cluster.CreateAsync("cleanup=compact", "tombstone.grace=0", "ordered.growth=true");
        var control = await cluster.CreateAsync("cleanup=compact", "tombstone.grace=0");
        var moved = (await WriteAsync(cluster, name, 40, HasMoved, "old")).Select(one => one.Key).ToArray();
        using var admin = cluster.Admin();
        await admin.CreatePartitionsAsync([new() { Topic = name, IncreaseTo = 2 }]);
        await cluster.GrowAsync(name, 2);
        await cluster.GrowAsync(control, 2);

        await WriteAsync(cluster, name, 20, HasMoved, value: null);
        await AssertKeptAsync(moved.Length + Deleted());
        await SetScopeAsync("topic");
        await UntilAsync(async () => (await ReadAsync(cluster, name)).Length == moved.Length - Deleted());

        await SetScopeAsync("partition");
        var left = moved.Length - Deleted();
        await WriteAsync(cluster, name, 40, key => key >= 20 && HasMoved(key), value: null);
        await AssertKeptAsync(2 * left);

        int Deleted() => Enumerable.Range(0, 20).Count(HasMoved);

        async Task SetScopeAsync(string scope)
        {
            Dictionary<string, string> settings = new() { ["compaction.scope"] = scope };
            await cluster.Native.Admin.AlterTopicAsync(name, settings, Cancelled);
            await cluster.SettleAsync();
        }

        // Each round of the control topic is one in which the values and their tombstones would have gone too.
        async Task AssertKeptAsync(int records)
        {
            var deleted = moved.Where(key => _table[key] is null).ToArray();
            for (var round = 0; round < 3; round++)
            {
                await using var producer = cluster.Native.CreateProducer();
                await producer.ProduceAsync(ProducerRecord.Deletion(control, Bytes(moved[0])), Cancelled);
                await UntilAsync(async () => (await ReadAsync(cluster, control)).Length == 0);
            }

            Assert.Equal(records, (await ReadAsync(cluster, name)).Length);
            foreach (var key in deleted)
            {
                Assert.Null(await cluster.Native.GetAsync(name, Bytes(key), Cancelled));
            }
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Growth_BetweenPlainResizes_KeepsLookupsAndGivesAGroupEveryRecord()
    {
        var name = await cluster.CreateAsync("cleanup=compact", "compaction.lag.min=1h");
        using var admin = cluster.Admin();
        await ResizeAsync(2);
        var written = (await WriteAsync(cluster, name, 30, _ => true, "first")).Count;
        await cluster.GrowAsync(name, 4);
        written += (await WriteAsync(cluster, name, 30, key => key % 2 == 0, "second")).Count;
        await AssertLookupsAsync();

        // As in Kafka, a plain resize leaves a key's earlier records behind until it is written again.
        await ResizeAsync(5);
        written += (await WriteAsync(cluster, name, 30, _ => true, "third")).Count;
        await cluster.GrowAsync(name, 10);
        written += (await WriteAsync(cluster, name, 30, key => key % 3 == 0, value: null)).Count;
        await AssertLookupsAsync();

        using var consumer = cluster.Consumer("heartbeat.interval.ms=100");
        consumer.Subscribe(name);
        HashSet<Confluent.Kafka.TopicPartitionOffset> read = [];
        while (read.Count < written)
        {
            var record = consumer.Consume(Patience);
            read.Add(record.TopicPartitionOffset);
            consumer.Commit(record);
        }

        async Task ResizeAsync(int partitions)
        {
            await admin.CreatePartitionsAsync([new() { Topic = name, IncreaseTo = partitions }]);
            await cluster.SettleAsync();
            await cluster.GrowAsync(name, partitions);
        }

        async Task AssertLookupsAsync()
        {
            foreach (var (key, value) in _table)
            {
                Assert.Equal(value, Text((await cluster.Native.GetAsync(name, Bytes(key), Cancelled))?.Value));
            }
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Parent_WhoseLeaderHasNoMajority_DoesNotReportThatItIsFinished()
    {
        await using var own = new GrowingCluster();
        await own.InitializeAsync();
        var name = await own.CreateAsync();
        await WriteAsync(own, name, 1, _ => true, "only");
        var group = own.Hosts[0].Metadata.Snapshot.Topics[name].Partitions[0].Group;
        var leader = own.Services.Keys.Single(id => own.Services[id].Leaders.LeaderOf(group).Leader.Value == id);
        Assert.Equal(ParentState.Finished, await AskAsync());

        await Task.WhenAll(own.Services.Keys.Where(id => id != leader).Select(own.KillAsync));

        Assert.Equal(ParentState.Unknown, await AskAsync());

        // A successor could have records up to this split.
        async Task<ParentState> AskAsync()
        {
            var questions = new ParentQuestions([new(name, 0, SplitOffset: 5) { Committed = 1 }]);
            return (await own.Services[leader].Parents.AnswerAsync(questions)).ToAnswers()[0].State;
        }
    }

    private static bool HasMoved(int key) => KeyHash.PartitionOf(Bytes($"k{key}"), 2) == 1;

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string? Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } present ? Encoding.UTF8.GetString(present.Span) : null;

    private static TopicSpecification CompactedOn(string name, int broker) => new()
    {
        Name = name,
        NumPartitions = 1,
        ReplicationFactor = -1,
        ReplicasAssignments = new() { [0] = [broker] },
        Configs = new()
        {
            ["cleanup.policy"] = "compact",
            ["delete.retention.ms"] = "0",
            ["compaction.scope"] = "topic",
            ["ordered.growth"] = "true",
        },
    };

    private static async Task<string[]> ReadAsync(GrowingCluster brokers, string name) =>
        [.. (await brokers.ReadNativeAsync(name)).Select(one => $"{Text(one.Key)}={Text(one.Value)}").Order()];

    /// <summary>Keys are overwritten, deleted, written again or left alone after each growth.</summary>
    private async Task<Dictionary<string, DeliveryReport>> WriteInThreeGenerationsAsync(string name, int keys)
    {
        var reports = await WriteAsync(cluster, name, keys, _ => true, "first");
        await cluster.GrowAsync(name, 2);
        reports.AddRange(await WriteAsync(cluster, name, keys, key => key % 3 == 0, "second"));
        reports.AddRange(await WriteAsync(cluster, name, keys, key => key % 4 == 0, value: null));
        await cluster.GrowAsync(name, 6);
        reports.AddRange(await WriteAsync(cluster, name, keys, key => key % 5 == 0, "third"));
        reports.AddRange(await WriteAsync(cluster, name, keys, key => key % 7 == 0, value: null));
        return reports.GroupBy(one => one.Key).ToDictionary(same => same.Key, same => same.Last().Report);
    }

    private async Task<List<(string Key, DeliveryReport Report)>> WriteAsync(
        GrowingCluster brokers, string name, int count, Func<int, bool> isChosen, string? value)
    {
        await using var producer = brokers.Native.CreateProducer();
        var keys = Enumerable.Range(0, count).Where(isChosen).Select(key => $"k{key}").ToList();
        keys.ForEach(key => _table[key] = value);
        var records = keys.Select(key =>
            value is null ? ProducerRecord.Deletion(name, Bytes(key)) : new(name, Bytes(value)) { Key = Bytes(key) });
        var reports = await Task.WhenAll(records.Select(async one => await producer.ProduceAsync(one, Cancelled)));
        return [.. keys.Zip(reports)];
    }
}
