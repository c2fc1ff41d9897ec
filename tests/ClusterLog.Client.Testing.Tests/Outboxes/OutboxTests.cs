using System.Diagnostics;
using ClusterLog.Client.EntityFrameworkCore;
using ClusterLog.Protocol;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using static ClusterLog.Client.Testing.Tests.Outboxes.Shop;

namespace ClusterLog.Client.Testing.Tests.Outboxes;

[Collection(nameof(OutboxCluster))]
public sealed class OutboxTests(OutboxCluster fixture) : IAsyncDisposable
{
    private readonly Shop _shop = new(fixture.Cluster);

    public ValueTask DisposeAsync() => _shop.DisposeAsync();

    [Fact]
    public async Task Relay_WhileIdle_LogsItsStatementsBelowInformation()
    {
        await _shop.StartRelayAsync();
        await _shop.WaitForLogAsync("Executed DbCommand", 5);
        var before = _shop.Logs.Levels.Count(static level => level >= LogLevel.Information);

        await _shop.WaitForLogAsync("Executed DbCommand", 50);

        // Acquiring the lease is logged once.
        Assert.InRange(_shop.Logs.Levels.Count(static level => level >= LogLevel.Information), before, before + 1);
    }

    [Fact]
    public async Task Add_TypedRecord_ArrivesWithItsPropertiesAndTrace()
    {
        await _shop.CreateTopicAsync(3);
        using var request = new Activity("request").Start();
        await using var context = _shop.Open();
        var record = new ProducerRecord(_shop.Topic) { Headers = [RecordHeader.Text("tenant", "7")], Priority = 3 };
        record = record with { DeliverAfter = TimeSpan.FromHours(1) };
        var id = context.Outbox().Add(record, "k", new Order { Item = "a" });
        request.Stop();
        context.SaveChanges();
        await _shop.StartRelayAsync();
        await _shop.WaitForStatusAsync(0);

        var read = Assert.Single(await _shop.ReadAsync());
        Assert.Equal("a", read.As<string, Order>().Value!.Item);
        Assert.Equal((id, "7", request.Id), (read.MessageId, read.GetHeader("tenant"), read.GetHeader("traceparent")));
        Assert.Equal(3, read.Priority);
        Assert.InRange((read.DeliverAt - read.Timestamp)!.Value.TotalSeconds, 3600, 3601);
        await using var producer = _shop.Client.CreateProducer();
        var direct = await producer.ProduceAsync(new ProducerRecord(_shop.Topic) { Key = read.Key }, Token);
        Assert.Equal(direct.Partition, read.Partition);
    }

    [Fact]
    public async Task Add_InATransaction_IsSentOnlyIfItCommitsAndWithoutAPoll()
    {
        await _shop.CreateTopicAsync();
        await _shop.StartRelayAsync(Options with { PollInterval = TimeSpan.FromDays(1) });
        await _shop.CommitAsync("a saved");
        await _shop.WaitForStatusAsync(0);

        await using var context = _shop.Open();
        foreach (var value in new[] { "a rolled back", "a committed" })
        {
            await using var transaction = await context.Database.BeginTransactionAsync(Token);
            context.Outbox().Add(_shop.Topic, "a", value);
            await context.SaveChangesAsync(Token);
            await (value == "a committed" ? transaction.CommitAsync(Token) : transaction.RollbackAsync(Token));
        }

        Assert.Equal(["a saved", "a committed"], await _shop.DrainAsync());
        Assert.Empty(context.ChangeTracker.Entries());
    }

    [Fact]
    public async Task SaveChanges_InsertsOutboxRowsLastAndAtomically()
    {
        List<string> statements = [];
        await using var context = _shop.Open(new Faults
        {
            BeforeReader = text =>
            {
                statements.Add(text.Split('"')[1]);
                Assert.DoesNotContain("ClusterLogOutbox", text, StringComparison.Ordinal);
            },
        });
        context.Outbox().Add(_shop.Topic, "a", "a1");
        context.Orders.Add(new Order());

        await Assert.ThrowsAsync<DbUpdateException>(() => context.SaveChangesAsync(Token));

        Assert.Equal(["Orders", "ClusterLogOutbox"], statements);
        await using var other = _shop.Open();
        Assert.Equal(0, await other.Orders.CountAsync(Token));
    }

    [Fact]
    public async Task SaveChanges_ManyRows_KeepsEachKeysOrder()
    {
        await _shop.CreateTopicAsync(4);
        var values = Enumerable.Range(0, 300).Select(static number => $"{"aabcde"[number % 6]}{number}").ToArray();
        await _shop.CommitAsync(values);
        await _shop.StartRelayAsync(Options with { BatchSize = 64 });

        var read = await _shop.DrainAsync();

        Assert.Equal(values.OrderBy(static value => value[0]), read.OrderBy(static value => value[0]));
    }

    [Fact]
    public async Task Relay_RowCommittedAfterAHigherId_IsStillSent()
    {
        await _shop.CreateTopicAsync();
        await _shop.StartRelayAsync();
        await _shop.CommitAsync("a early");
        await _shop.WaitForStatusAsync(0);

        await using var context = _shop.Open();
        await using var transaction = await context.Database.BeginTransactionAsync(Token);
        context.Outbox().Add(_shop.Topic, "b", "b late");
        await context.SaveChangesAsync(Token);
        await context.Database.ExecuteSqlAsync($"UPDATE ClusterLogOutbox SET Id = -1", Token);
        await transaction.CommitAsync(Token);

        Assert.Equal(["a early", "b late"], await _shop.DrainAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SaveChanges_RerunByTheExecutionStrategy_SendsOnce(bool hasCommitted)
    {
        await _shop.CreateTopicAsync();
        var faults = new Faults();
        var host = await _shop.StartRelayAsync(faults: faults);
        await _shop.WaitForLogAsync("Acquired the outbox lease");
        await using var scope = host.Services.CreateAsyncScope();
        var context = scope.ServiceProvider.GetRequiredService<ShopContext>();
        (faults.BeforeCommit, faults.AfterCommit) =
            hasCommitted ? (null, Faults.FailOnce()) : (Faults.FailOnce(), default(Action));

        context.Outbox().Add(_shop.Topic, "a", "a1");
        context.Outbox().Add(_shop.Topic, "a", "a2");
        await context.SaveChangesAsync(Token);

        Assert.Equal(["a1", "a2"], await _shop.DrainAsync());
    }

    [Fact]
    public async Task Relay_CompactedTopic_SendsTheIdAsAHeaderAndKeepsTombstones()
    {
        await _shop.CreateTopicAsync(1, ("cleanup", "compact"));
        await using var context = _shop.Open();
        var id = context.Outbox().Add(_shop.Topic, "a", "a1");
        context.Outbox().Add(ProducerRecord.Deletion(_shop.Topic, "a"u8.ToArray()));
        await context.SaveChangesAsync(Token);
        await _shop.StartRelayAsync();
        await _shop.WaitForStatusAsync(0);

        var read = await _shop.ReadAsync();

        Assert.Equal([true, false], read.Select(static record => record.Value.HasValue));
        Assert.Equal($"{_shop.Topic}/{id}", read[0].GetHeader("clusterlog.outbox.id"));
    }

    [Fact]
    public async Task Relay_UsesTheRecordsPartitionThenTheProducersPartitioner()
    {
        await _shop.CreateTopicAsync(8);
        await using var context = _shop.Open();
        context.Outbox().Add(new ProducerRecord(_shop.Topic) { Partition = 2 });
        context.Outbox().Add(new ProducerRecord(_shop.Topic, new byte[5]));
        context.Outbox().Add(new ProducerRecord(_shop.Topic) { Partition = 8 });
        await context.SaveChangesAsync(Token);
        await _shop.StartAsync(static (services, clusterLog) =>
        {
            services.Configure<ProducerOptions>(static one => one.Partitioner = (record, _) => record.Value?.Length);
            clusterLog.AddOutbox<ShopContext>(Options);
        });

        await _shop.WaitForStatusAsync(pending: 1, failed: 1);

        Assert.Equal([2, 5], (await _shop.ReadAsync()).Select(static record => record.Partition.Partition).Order());
    }

    [Fact]
    public void Add_InvalidRecordOrSetUp_ThrowsAndAddsNothing()
    {
        using var context = _shop.Open();
        var outbox = context.Outbox();
        var header = RecordHeader.Text("h", "v");
        using var plain = new ShopContext(new DbContextOptionsBuilder<ShopContext>().UseSqlite().Options);

        var badName = Assert.Throws<ClusterLogException>(() => outbox.Add(new ProducerRecord("a b")));
        var tooLarge = Assert.Throws<ClusterLogException>(() => outbox.Add(new("t", new byte[18 << 20])));
        Assert.Throws<ArgumentException>(() => outbox.Add(new ProducerRecord("t") { Headers = [header, header] }));
        var notSetUp = Assert.Throws<InvalidOperationException>(() => plain.Outbox().Add(new ProducerRecord("t")));

        Assert.Equal((ErrorCode.InvalidTopicName, ErrorCode.RecordTooLarge), (badName.Code, tooLarge.Code));
        Assert.Contains("AddOutbox<ShopContext>", notSetUp.Message, StringComparison.Ordinal);
        Assert.Empty(context.ChangeTracker.Entries());
    }
}
