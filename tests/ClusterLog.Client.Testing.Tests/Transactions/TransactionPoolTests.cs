using System.Buffers;
using System.Net;
using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Hosting;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Testing.Tests.Transactions;

public sealed class TransactionPoolTests : TransactionTestBase
{
    [Fact]
    public async Task Requests_ManyAtOnceOnTwoInstances_CommitOrAbortEachAsAWhole()
    {
        await using var first = await StartShopAsync();
        await using var second = await StartShopAsync();
        string[] urls = [first.Urls.Single(), second.Urls.Single()];
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        int[] numbers = [.. Enumerable.Range(0, 200)];

        var statuses = await Task.WhenAll(numbers.Select(async number =>
        {
            using var response = await http.PostAsync($"{urls[number % 2]}/orders/{number}", null, Token);
            return response.StatusCode;
        }));

        Assert.Equal(numbers.Select(n => Fails(n) ? HttpStatusCode.InternalServerError : HttpStatusCode.OK), statuses);
        var committed = numbers.Where(number => !Fails(number));
        Assert.Equal(committed, (await ReadAsync("in")).Split(' ').Select(int.Parse).Order());
        Assert.Equal(committed, (await ReadAsync("out")).Split(' ').Select(int.Parse).Order());
        Assert.InRange((await IdsAsync()).Length, 2, 16);
    }

    [Fact]
    public async Task Begin_WhileThePoolIsExhausted_WaitsUntilATransactionEndsOrItIsCancelled()
    {
        await using var app = Build("ProducersMax=1");
        var open = await BeginAsync(app, "a");
        using var cancel = new CancellationTokenSource();
        var cancelled = Pool(app).BeginTransactionAsync(cancel.Token);
        var waiting = BeginAsync(app, "b");
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.False(waiting.IsCompleted);

        await open.CommitAsync(Token);
        var next = await waiting;

        // The first borrower's late calls must not reach the second one's transaction.
        await Assert.ThrowsAsync<InvalidOperationException>(() => open.ProduceAsync(Record("late"), Token));
        await open.DisposeAsync();
        await open.CommitAsync(Token);
        Assert.Null(next.Outcome);
        await next.CommitAsync(Token);
        Assert.Equal("a b", await ReadAsync());
    }

    [Fact]
    public async Task Begin_PastTheWaitTimeout_FailsTransiently()
    {
        await using var app = Build("ProducersMax=1", "WaitTimeout=0");
        await using var open = await BeginAsync(app, "a");

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => BeginAsync(app, "b"));

        Assert.Equal((ErrorCode.TooManyRequests, true), (error.Code, error.IsTransient));
    }

    [Fact]
    public async Task Commit_OfACancelledRequestOrAfterASerializerThrew_CommitsNothing()
    {
        await using var app = Build("ProducersMax=1");
        await using (var cancelled = await BeginAsync(app, "cancelled"))
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled.CommitAsync(new(canceled: true)));
        }

        var partial = await BeginAsync(app, "partial");
        await Assert.ThrowsAsync<FormatException>(async () =>
            await partial.EnqueueAsync(new ProducerRecord("out"), "key", 1, Serializers.Text, new Broken(), Token));
        await Assert.ThrowsAsync<TransactionException>(() => partial.CommitAsync(Token));
        await (await BeginAsync(app, "whole")).CommitAsync(Token);

        Assert.Equal("whole", await ReadAsync());
    }

    [Fact]
    public async Task Transaction_NeverDisposed_IsAbortedAndFreesItsProducer()
    {
        await using var app = Build("ProducersMax=1", "Timeout=00:00:00.2");
        var leaked = await Pool(app).BeginTransactionAsync(Token);

        await using var next = await Pool(app).BeginTransactionAsync(Token);

        var error = await Assert.ThrowsAsync<TransactionException>(() => leaked.CommitAsync(Token));
        Assert.Equal(TransactionOutcome.Aborted, error.Outcome);
        Assert.Contains("open for more than", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Producer_FencedByAnInstanceOfTheSameName_IsReplacedWithoutFencingBack()
    {
        await using var first = Build("InstanceName=pod");
        await using var second = Build("InstanceName=pod");
        var fenced = await BeginAsync(first, "fenced");
        var taken = await BeginAsync(second, "a");
        Assert.Equal(["shop-pod-0"], await IdsAsync());

        var error = await Assert.ThrowsAsync<TransactionException>(() => fenced.CommitAsync(Token));
        await (await BeginAsync(first, "b")).CommitAsync(Token);
        await taken.CommitAsync(Token);

        Assert.Equal(TransactionOutcome.Fenced, error.Outcome);
        Assert.Equal("a b", await ReadAsync());
        Assert.Equal(2, (await IdsAsync()).Length);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Producer_AfterAnUnknownOutcome_IsReplaced()
    {
        await using var app = Build(options => options.RequestTimeout = TimeSpan.FromSeconds(2), "ProducersMax=1");
        await using (var unknown = await BeginAsync(app, "unknown"))
        {
            await Cluster.StopBrokerAsync();
            var error = await Assert.ThrowsAsync<TransactionException>(() => unknown.CommitAsync(Token));
            Assert.Equal(TransactionOutcome.Unknown, error.Outcome);
        }

        await Assert.ThrowsAsync<ClusterLogException>(() => BeginAsync(app, "unreachable"));
        await Cluster.StartBrokerAsync(1, Token);
        await (await BeginAsync(app, "next")).CommitAsync(Token);

        Assert.Equal("next", await ReadAsync());
    }

    [Fact]
    public async Task Shutdown_AbortsOpenTransactionsAndFailsWaitingCallers()
    {
        var app = Build("ProducersMax=1");
        var open = await BeginAsync(app, "open");
        var waiting = BeginAsync(app, "waiting");

        await app.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting);
        Assert.Equal(TransactionOutcome.Aborted, open.Outcome);
        Assert.NotEqual(TransactionPhase.Open, Assert.Single(await Client.Admin.Transactions.ListAsync(Token)).Phase);
    }

    [Theory]
    [InlineData("ProducersMax=0", "ProducersMax")]
    [InlineData("Size=4", "Transactions:Size")]
    [InlineData("Producer:Idempotent=false", "idempotent")]
    public void AddTransactions_InvalidSetting_NamesIt(string setting, string expected) =>
        Assert.Contains(expected, Assert.ThrowsAny<Exception>(() => Build(setting)).Message, StringComparison.Ordinal);

    private static bool Fails(int number) => number % 5 == 0;

    private static ITransactionalProducer Pool(WebApplication app) =>
        app.Services.GetRequiredService<ITransactionalProducer>();

    private WebApplication Build(params string[] settings) => Build(null, settings);

    private WebApplication Build(Action<ClusterLogClientOptions>? configure, params string[] settings)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddRoutingCore();
        builder.Configuration.AddCommandLine([.. settings.Select(line => $"ClusterLog:Transactions:{line}")]);
        builder.Configuration["ConnectionStrings:log"] = Cluster.Bootstrap[0];
        builder.AddClusterLogClient("log", configureOptions: configure).AddTransactions("shop");
        return builder.Build();
    }

    private async Task<WebApplication> StartShopAsync()
    {
        var app = Build("ProducersMax=8");
        app.MapPost("/orders/{number}", async (int number, ITransactionalProducer producer, CancellationToken token) =>
        {
            await using var transaction = await producer.BeginTransactionAsync(token);
            await transaction.ProduceAsync("in", "key", number, token);
            if (Fails(number))
            {
                throw new IOException("The request fails after its first record.");
            }

            await transaction.EnqueueAsync("out", "key", number, token);
            await transaction.CommitAsync(token);
        });
        await app.StartAsync(Token);
        return app;
    }

    private async Task<ITransaction> BeginAsync(WebApplication app, string value)
    {
        var transaction = await Pool(app).BeginTransactionAsync(Token);
        await transaction.ProduceAsync(Record(value), Token);
        return transaction;
    }

    private async Task<string[]> IdsAsync() =>
        [.. (await Client.Admin.Transactions.ListAsync(Token)).Select(one => one.Id)];

    private sealed class Broken : ISerializer<int>
    {
        public void Serialize(int value, IBufferWriter<byte> output) => throw new FormatException();

        public int Deserialize(ReadOnlyMemory<byte> bytes) => throw new FormatException();
    }
}
