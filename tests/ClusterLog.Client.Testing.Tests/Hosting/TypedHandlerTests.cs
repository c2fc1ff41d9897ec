using System.Runtime.CompilerServices;
using System.Threading.Channels;
using ClusterLog.Client.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Testing.Tests.Hosting;

public sealed class TypedHandlerTests : IAsyncLifetime
{
    private const int TimeoutMs = 120_000;

    private readonly Channel<Order> _handled = Channel.CreateUnbounded<Order>();
    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(new TestClusterOptions(), Token);
        _client = _cluster.CreateClient();
        var quick = new Dictionary<string, string> { ["backoff"] = "1ms" };
        await _client.Admin.Queues.CreateAsync("jobs", new() { Settings = quick }, Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Handlers_WhileTheirBrokerIsDown_RetryQuietly()
    {
        using var log = new RecordingLoggers();
        using var host = await StartAsync(builder =>
        {
            builder.Services.AddSingleton<ILoggerFactory>(log);
            return builder.AddQueueHandler<Order, Shipping>("jobs").AddGroupHandler<Order, Shipping>("all", "jobs");
        });
        await HandleAsync(new(1));
        log.Levels.Clear();

        await _cluster.KillBrokerAsync();
        while (log.Levels.Count < 20)
        {
            await Task.Delay(10, Token);
        }

        await _cluster.StartBrokerAsync(cancellationToken: Token);
        await HandleAsync(new(2));

        // A long outage may end the group's session, which is reported once.
        Assert.True(log.Levels.Count(level => level > LogLevel.Debug) <= 6, string.Join('\n', log.Warnings));

        async Task HandleAsync(Order order)
        {
            await host.Services.GetRequiredService<IMessageSender>().SendAsync("jobs", order, cancellationToken: Token);
            await _handled.Reader.ReadAllAsync(Token).Where(one => one == order).Skip(1).FirstAsync(Token);
        }
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Reject_OnAPatternWithoutDeadLetters_SettlesTheRecord()
    {
        var none = new Dictionary<string, string> { ["failures.max"] = "0", ["dead.letter.topic"] = "none" };
        await _client.Admin.CreateSubscriptionAsync("all", "jobs.#", new() { Settings = none }, Token);
        await using var producer = _client.CreateProducer();
        await producer.ProduceAsync(new("jobs", "bad"u8.ToArray()), Token);
        await using var worker = _client.OpenWorker("all");

        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "invalid", Token);

        Assert.Equal(new QueueDepth(0, 0, 0, 0, 0), await _client.Admin.Queues.CountAsync("all", Token));
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Handler_UnreadableAndFailingMessages_BecomeLettersAndTheHostGoesOn(bool isQueue)
    {
        var quick = new HandlerOptions { Retry = new() { Backoff = TimeSpan.Zero } };
        using var host = await StartAsync(builder => isQueue
            ? builder.AddQueueHandler<Order, Shipping>("jobs")
            : builder.AddGroupHandler<Order, Shipping>("jobs", "jobs", quick));
        var sender = host.Services.GetRequiredService<IMessageSender>();

        await sender.SendAsync("jobs", "", "blank", Token);
        await sender.SendAsync("jobs", new Order(-1), "failing", Token);
        await sender.SendAsync("jobs", new Order(7), cancellationToken: Token);

        Assert.Equal(new Order(7), await _handled.Reader.ReadAsync(Token));
        await Outboxes.Shop.UntilAsync(async () =>
            (await _client.Admin.ListTopicsAsync(Token)).Any(static one => one.Name == "jobs.dead"));
        var letters = await _client.ConsumeAsync(new() { Topic = "jobs.dead" }, Token).As<string, string>()
            .Take(2).ToDictionaryAsync(one => one.Key!, one => one.Record, cancellationToken: Token);
        Assert.Equal("1", letters["blank"].GetHeader("clusterlog.failed.attempts"));
        Assert.Matches("(?s)read as Order.*JsonException", letters["blank"].GetHeader("clusterlog.failed.exception"));
        Assert.Equal("5", letters["failing"].GetHeader("clusterlog.failed.attempts"));
        Assert.Matches(
            "(?s)IOException: x+.*TimeoutException: the cause.*Shipping.HandleAsync",
            letters["failing"].GetHeader("clusterlog.failed.exception"));

        // Other clients of the queue keep their retries.
        var queue = await _client.Admin.DescribeSubscriptionAsync("jobs", Token);
        Assert.Contains(new("failures.max", "0"), queue.Settings);
        await host.StopAsync(Token);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Request_WithARegisteredSerializer_ReturnsRepliesNullsAndFailures()
    {
        using var host = await StartAsync(builder => builder
            .AddRequestHandler<Order, int?>("jobs", (order, _) => Task.FromResult<int?>(order.Id > 0 ? 42 : null))
            .UseSerializer(MessageSerializer.MessagePack));
        var sender = host.Services.GetRequiredService<IMessageSender>();
        var patient = new RequestOptions { Timeout = TimeSpan.FromMinutes(1) };

        Assert.Equal(42, await sender.RequestAsync<Order, int?>("jobs", new(1), patient, Token));
        Assert.Null(await sender.RequestAsync<Order, int?>("jobs", new(0), patient, Token));
        await Assert.ThrowsAsync<RequestFailedException>(
            () => _client.RequestAsync("jobs", """{"id":1}"""u8.ToArray(), patient, Token));
        await host.StopAsync(Token);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Reject_OnAQueueWithoutDeadLetters_KeepsTheRecordAndTheRetryLimit()
    {
        await using var producer = _client.CreateProducer();
        await producer.ProduceAsync(new("jobs", "bad"u8.ToArray()) { Key = Array.Empty<byte>() }, Token);
        await using var worker = _client.OpenWorker("jobs");

        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "invalid", Token);

        var letter = await _client.ConsumeAsync(new() { Topic = "jobs.dead" }, Token).FirstAsync(Token);
        Assert.Equal("invalid", letter.GetHeader("clusterlog.failed.reason"));
        Assert.Equal(0, new ProducerRecord("copy") { Key = letter.Key }.Key?.Length);
        var queue = await _client.Admin.DescribeSubscriptionAsync("jobs", Token);
        Assert.Contains(new("failures.max", "0"), queue.Settings);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task FailureLimit_CreatedAlteredOrDeclared_BringsADeadLetterTopic()
    {
        var limit = new Dictionary<string, string> { ["failures.max"] = "3" };
        await _client.Admin.AlterSubscriptionAsync("jobs", limit, Token);
        await _client.Admin.Queues.CreateAsync("created", new() { Settings = limit }, Token);
        using var host = await StartAsync(builder => builder.Declare(one => one.Queue("declared", settings: limit)));

        await Assert.ThrowsAsync<ClusterLogException>(
            () => _client.Admin.Queues.CreateAsync("invalid", new() { Settings = limit, Replicas = 3 }, Token));

        var topics = await _client.Admin.ListTopicsAsync(Token);
        Assert.DoesNotContain(topics, one => one.Name == "invalid.dead");
        foreach (var name in (string[])["jobs", "created", "declared"])
        {
            var queue = await _client.Admin.DescribeSubscriptionAsync(name, Token);
            Assert.Contains(new("dead.letter.topic", $"{name}.dead"), queue.Settings);
            Assert.Contains(topics, one => one.Name == $"{name}.dead");
        }
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task GroupHandler_OfAUsersTopicNamedLikeAGroupsQueue_GetsItsMessages()
    {
        await _client.Admin.CreateTopicAsync("mine._redriven", 1, cancellationToken: Token);
        using var host = await StartAsync(builder => builder.AddGroupHandler<Order, Shipping>("all", "mine._redriven"));
        var sender = host.Services.GetRequiredService<IMessageSender>();

        await sender.SendAsync("mine._redriven", new Order(7), cancellationToken: Token);

        Assert.Equal(new Order(7), await _handled.Reader.ReadAsync(Token));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Send_WhatAHandlerWouldNotGetWhole_IsRefused()
    {
        using var host = await StartAsync(builder => builder);
        var sender = host.Services.GetRequiredService<IMessageSender>();

        await Assert.ThrowsAsync<NotSupportedException>(
            () => sender.SendAsync("jobs", System.Drawing.Color.Red, cancellationToken: Token));
        await Assert.ThrowsAsync<NotSupportedException>(
            () => sender.SendAsync("jobs", new List<int>().AsReadOnly(), cancellationToken: Token));
    }

    private async Task<IHost> StartAsync(Func<ClusterLogBuilder, ClusterLogBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ClusterLog:Bootstrap"] = _cluster.Bootstrap[0];
        builder.Services.AddSingleton(_handled);
        configure(builder.AddClusterLog());
        var host = builder.Build();
        await host.StartAsync(Token);
        return host;
    }

    public sealed record Order(int Id);

    public sealed class Shipping(Channel<Order> handled) : IHandler<Order>
    {
        [MethodImpl(MethodImplOptions.NoInlining)]
        public Task HandleAsync(Order message, MessageContext context) => message.Id < 0
            ? throw new IOException(new string('x', 10_000), new TimeoutException("the cause"))
            : handled.Writer.WriteAsync(message, context.CancellationToken).AsTask();
    }
}
