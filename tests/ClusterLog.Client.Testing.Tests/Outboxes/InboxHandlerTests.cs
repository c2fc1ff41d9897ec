using System.Text;
using ClusterLog.Client.EntityFrameworkCore;
using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Client.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Client.Testing.Tests.Outboxes.Shop;

namespace ClusterLog.Client.Testing.Tests.Outboxes;

[Collection(nameof(OutboxCluster))]
public sealed class InboxHandlerTests(OutboxCluster fixture) : IAsyncDisposable
{
    private const string Skipped = "has already handled";

    private readonly Shop _shop = new(fixture.Cluster);
    private readonly Script _script = new();

    public ValueTask DisposeAsync() => _shop.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Handlers_DuplicateIds_TakeEffectOncePerConsumerAndTopic(bool isTyped)
    {
        await _shop.CreateTopicAsync(1, ("deduplication.window", "0"));
        var other = _shop.Topic + "-other";
        await _shop.Client.Admin.CreateTopicAsync(other, 1, cancellationToken: Token);
        await _shop.Client.Admin.CreateSubscriptionAsync(_shop.Topic, _shop.Topic, cancellationToken: Token);
        await ProduceAsync(_shop.Topic, ("a", "id"), ("a", "id"), ("a", "id"), ("b", "ID"));
        await ProduceAsync(other, ("c", "id"));

        await StartAsync(clusterLog => (isTyped
                ? clusterLog.AddInboxQueueHandler<ShopContext, string, Typed>(_shop.Topic, new() { Workers = 4 })
                : clusterLog.AddInboxWorker<ShopContext, Worker>(_shop.Topic, new WorkerOptions { Workers = 4 }))
            .AddInboxConsumer<ShopContext, Consumer>(_shop.Topic, _shop.Topic, other));

        await _shop.WaitForLogAsync(Skipped, 4);
        Assert.Equal(["a", "a", "b", "b", "c"], await WaitForOrdersAsync(5));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Consumer_CommitFailsOrItsResultIsLost_TakesEffectAndPublishesOnce(bool hasCommitted)
    {
        await _shop.CreateTopicAsync();
        _script.Destination = _shop.Topic + "-out";
        await _shop.Client.Admin.CreateTopicAsync(_script.Destination, 1, cancellationToken: Token);
        var faults = hasCommitted ? new Faults { AfterCommit = Faults.FailOnce() } : new();
        faults.BeforeCommit = hasCommitted ? null : Faults.FailOnce();

        // Neither has a message id, so they differ only in their offsets.
        await ProduceAsync(_shop.Topic, ("a", null), ("a", null));
        await StartAsync(
            clusterLog => clusterLog.AddOutbox<ShopContext>(Options)
                .AddInboxConsumer<ShopContext, Consumer>(_shop.Topic, _shop.Topic),
            faults);

        await UntilAsync(async () => (await _shop.ReadAsync(_script.Destination)).Count >= 2);
        await _shop.WaitForStatusAsync(0);
        Assert.Equal(["a", "a"], await WaitForOrdersAsync(2));
        Assert.Equal(2, (await _shop.ReadAsync(_script.Destination)).Count);
        Assert.Equal(hasCommitted ? 2 : 3, _script.Calls);
    }

    [Fact]
    public async Task TypedHandlers_ShareAnInbox_AndSendThroughTheOutbox()
    {
        await _shop.CreateTopicAsync(1, ("deduplication.window", "0"));
        _script.Destination = _shop.Topic + "-out";
        await _shop.Client.Admin.CreateTopicAsync(_script.Destination, 1, cancellationToken: Token);
        await StartAsync(clusterLog => clusterLog.AddOutbox<ShopContext>(Options)
            .UseSendMiddleware<Messages.MiddlewareTests.Stamp>()
            .AddInboxGroupHandler<ShopContext, Messages.Invoice, Relaying>(_shop.Topic, _shop.Topic)
            .AddInboxGroupHandler<ShopContext, Messages.Place, Relaying>(_shop.Topic, _shop.Topic));

        await using var producer = _shop.Client.CreateProducer();
        var repeated = new ProducerRecord(_shop.Topic) { MessageId = "id" };
        await producer.As<string, Messages.Place>().ProduceAsync(repeated, null, new("o", 1), Token);
        await producer.As<string, Messages.Place>().ProduceAsync(repeated, null, new("o", 1), Token);
        await producer.As<string, Messages.Invoice>().ProduceAsync(_shop.Topic, null, new(1), Token);

        await UntilAsync(async () => (await _shop.ReadAsync(_script.Destination)).Count >= 2);
        await _shop.WaitForStatusAsync(0);
        var sent = await _shop.ReadAsync(_script.Destination);
        Assert.Equal(["Place from order.place", "Refund from "], sent.Select(record => record.GetHeader("stamp")));
        Assert.Equal(["order.place", typeof(Messages.Refund).FullName], sent.Select(one => one.GetHeader("ce_type")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Worker_DeadLetterRedrivenAsACopy_TakesEffectOnce(bool hadCommitted)
    {
        await _shop.CreateTopicAsync();
        var once = new SubscriptionOptions { Settings = new Dictionary<string, string> { ["failures.max"] = "1" } };
        await _shop.Client.Admin.CreateSubscriptionAsync(_shop.Topic, _shop.Topic, once, Token);
        await _shop.CommitAsync("a");
        await _shop.StartRelayAsync();
        var faults = new Faults();
        Action fail = static () => throw new InvalidOperationException("Injected.");
        (faults.AfterCommit, _script.AfterSave) = hadCommitted ? (fail, null) : (default(Action), fail);
        await StartAsync(clusterLog => clusterLog.AddInboxWorker<ShopContext, Worker>(_shop.Topic), faults);
        await UntilAsync(async () => await _shop.Client.Admin.ReadDeadLettersAsync(_shop.Topic, Token).AnyAsync(Token));
        (faults.AfterCommit, _script.AfterSave) = (null, null);

        await _shop.Client.Admin.RedriveAsync(_shop.Topic, new RedriveOptions { Copies = true }, Token);

        await _shop.WaitForLogAsync(Skipped, hadCommitted ? 1 : 0);
        Assert.Equal(["a"], await WaitForOrdersAsync(1));
        Assert.Equal(hadCommitted ? 1 : 2, _script.Calls);
    }

    [Theory]
    [InlineData("order-1")]
    [InlineData(null)]
    public async Task EditedCopy_TakesEffectOnlyForTheQueueThatFailed(string? messageId)
    {
        await _shop.CreateTopicAsync();
        var once = new SubscriptionOptions { Settings = new Dictionary<string, string> { ["failures.max"] = "1" } };
        await _shop.Client.Admin.CreateSubscriptionAsync(_shop.Topic, _shop.Topic, once, Token);
        await ProduceAsync(_shop.Topic, ("bad", messageId));
        _script.FailsWorkerOn = "bad";
        await StartAsync(clusterLog => clusterLog
            .AddInboxWorker<ShopContext, Worker>(_shop.Topic)
            .AddInboxConsumer<ShopContext, Consumer>(_shop.Topic, _shop.Topic));

        // The first copy fails too. Each edit also drops all headers.
        await EditAsync("bad");
        await EditAsync("mended");

        await _shop.WaitForLogAsync(Skipped, 2);
        Assert.Equal(["bad", "mended"], await WaitForOrdersAsync(2));

        async Task EditAsync(string value)
        {
            var admin = _shop.Client.Admin;
            await UntilAsync(async () => await admin.ReadDeadLettersAsync(_shop.Topic, Token).AnyAsync(Token));
            var edit = new RedriveOptions
            {
                Copies = true,
                EditCopy = copy => copy with { Value = Encoding.UTF8.GetBytes(value), Headers = [] },
            };
            Assert.Equal(1, (await admin.RedriveAsync(_shop.Topic, edit, Token)).Redriven);
        }
    }

    [Fact]
    public async Task Cleanup_DeletesOnlyThisConsumersExpiredRowsInBoundedStatements()
    {
        await _shop.CreateTopicAsync();
        await using var context = _shop.Open();
        var (consumer, now) = ($"group:{_shop.Topic}", DateTime.UtcNow);
        context.AddRange(Enumerable.Range(0, 1001).Select(_ => Row(consumer, now.AddDays(-8))));
        context.AddRange(Row(consumer, now.AddDays(-6)), Row("group:other", now.AddDays(-8)));
        await context.SaveChangesAsync(Token);
        var statements = 0;

        await StartAsync(
            clusterLog => clusterLog.AddInboxConsumer<ShopContext, Consumer>(
                new GroupConsumerOptions { Group = _shop.Topic, Topics = [_shop.Topic] },
                inbox: new InboxOptions { CleanupInterval = TimeSpan.FromMilliseconds(10) }),
            new Faults { BeforeBulk = _ => statements++ });

        await UntilAsync(async () => await context.Set<InboxRow>().CountAsync(Token) == 2);
        Assert.Equal(2, statements);

        static InboxRow Row(string consumer, DateTime at) =>
            new() { Id = Guid.NewGuid(), Consumer = consumer, HandledAt = at };
    }

    [Fact]
    public Task AddInboxWorker_SameHandlerTwice_Throws() => Assert.ThrowsAsync<InvalidOperationException>(() =>
        StartAsync(static one => one
            .AddInboxWorker<ShopContext, Worker>("a")
            .AddInboxWorker<ShopContext, Worker>("b")));

    private async Task StartAsync(Action<ClusterLogBuilder> configure, Faults? faults = null) => await _shop.StartAsync(
        (services, clusterLog) =>
        {
            services.AddSingleton(_script);
            configure(clusterLog);
        },
        faults);

    private async Task ProduceAsync(string topic, params (string Value, string? Id)[] records)
    {
        await using var producer = _shop.Client.CreateProducer();
        foreach (var (value, id) in records)
        {
            await producer.ProduceAsync(new(topic, Encoding.UTF8.GetBytes(value)) { MessageId = id }, Token);
        }
    }

    private async Task<List<string>> WaitForOrdersAsync(int count)
    {
        await using var context = _shop.Open();
        await UntilAsync(async () => await context.Orders.CountAsync(Token) >= count);
        return await context.Orders.Select(order => order.Item).OrderBy(item => item).ToListAsync(Token);
    }

    private sealed class Script
    {
        private int _calls;

        public int Calls => _calls;

        public string? Destination { get; set; }

        public string? FailsWorkerOn { get; set; }

        public Action? AfterSave { get; set; }

        public async Task HandleAsync(ShopContext context, ConsumedRecord record)
        {
            Interlocked.Increment(ref _calls);
            context.Orders.Add(new Order { Item = Text(record) });
            if (Destination is not null)
            {
                context.Outbox().Add(new ProducerRecord(Destination, record.Value));
            }

            if (AfterSave is { } afterSave)
            {
                await context.SaveChangesAsync();
                afterSave();
            }
        }
    }

    private sealed class Worker(ShopContext context, Script script) : IWorkHandler
    {
        public Task HandleAsync(LeasedRecord work, CancellationToken cancellationToken) =>
            Text(work.Record) == script.FailsWorkerOn
                ? throw new InvalidOperationException("Injected.")
                : script.HandleAsync(context, work.Record);
    }

    private sealed class Consumer(ShopContext context, Script script) : IRecordHandler
    {
        public Task HandleAsync(ConsumedRecord record, CancellationToken cancellationToken) =>
            script.HandleAsync(context, record);
    }

    private sealed class Typed(Script script) : IHandler<string>
    {
        public Task HandleAsync(string message, MessageContext context) =>
            script.HandleAsync(context.Services.GetRequiredService<ShopContext>(), context.Record);
    }

    private sealed class Relaying(ShopContext database, Script script)
        : IHandler<Messages.Place>, IHandler<Messages.Invoice>
    {
        public Task HandleAsync(Messages.Place message, MessageContext context) =>
            context.SendAsync(script.Destination!, message, key: "k");

        public Task HandleAsync(Messages.Invoice message, MessageContext context) =>
            database.Outbox().AddMessageAsync(script.Destination!, new Messages.Refund("o", 1), key: "k");
    }
}
