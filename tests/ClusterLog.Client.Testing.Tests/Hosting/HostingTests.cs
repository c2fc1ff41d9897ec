using System.Threading.Channels;
using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Client.Testing.Tests.Hosting;

public sealed class HostingTests : IAsyncLifetime
{
    private const int TimeoutMs = 120_000;

    private readonly Channel<ProbeHandler> _calls = Channel.CreateUnbounded<ProbeHandler>();
    private TestCluster _cluster = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() =>
        _cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["orders", "other"], PartitionsDefault = 1 }, Token);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Stop_WhileAHandlerRuns_FinishesAndCommitsItsRecord(bool worker)
    {
        await ProduceAsync("orders", "a", "b", "c");
        using var host = await StartAsync(worker);
        var first = await NextAsync("a");
        first.Outcome.SetResult();
        var second = await NextAsync("b");
        Assert.True(first.IsDisposed);
        Assert.False(second.IsDisposed);

        var stopping = host.StopAsync(Token);
        Assert.False(stopping.IsCompleted);
        second.Outcome.SetResult();
        await stopping;

        await AssertResumesAtAsync(worker, "c");
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false, "Consumers:billing:Handler:StopTimeout=0")]
    [InlineData(true, "Workers:billing:StopTimeout=0")]
    public async Task Stop_PastTheStopTimeout_LeavesTheRecordForTheNextHost(bool worker, string setting)
    {
        await ProduceAsync("orders", "a");
        using var host = await StartAsync(worker, setting);
        var call = await NextAsync("a");
        await host.StopAsync(Token);

        Assert.True(call.IsDisposed);
        await AssertResumesAtAsync(worker, "a");
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Consumer_OutOfAttempts_FailsTheHostAndKeepsTheRecord()
    {
        await ProduceAsync("orders", "a");
        using var host = await StartAsync(false, "Consumers:billing:Handler:Retry:Attempts=2", "Consumers:billing:Handler:Retry:Backoff=0");
        (await NextAsync("a")).Outcome.SetException(new IOException());
        (await NextAsync("a")).Outcome.SetException(new IOException());

        await Assert.ThrowsAsync<HandlerFailedException>(() => host.WaitForShutdownAsync(Token));
        var health = await CheckAsync(host);
        Assert.Equal((HealthStatus.Unhealthy, "The consumer 'billing' has failed."), (health.Status, health.Description));
        await AssertResumesAtAsync(false, "a");
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Sweep")]
    public async Task Start_DuringAnOutage_IsUnhealthyUntilTheClusterReturns(bool worker)
    {
        await ProduceAsync("orders", "a");
        await _cluster.KillBrokerAsync();
        using var host = await StartAsync(worker, "RequestTimeout=00:00:01");

        // Each check takes one request timeout, so two outlast the first request of the service.
        Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync(host)).Status);
        Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync(host)).Status);

        await _cluster.StartBrokerAsync(1, Token);
        (await NextAsync("a")).Outcome.SetResult();
        while ((await CheckAsync(host)).Status != HealthStatus.Healthy)
        {
            await Task.Delay(20, Token);
        }

        await host.StopAsync(Token);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Configuration_OverridesSharedOptions_WithoutChangingThem()
    {
        await ProduceAsync("other", "a");
        var options = new GroupConsumerOptions { Group = "one", Topics = ["not a topic name"] };
        var builder = CreateBuilder("Consumers:one:Topics:0=other", "Consumers:one:Handler:Retry:Attempts=9", "Consumers:two:Topics=orders, other");
        builder.AddClusterLog()
            .AddConsumer<ProbeHandler>(options, _ => new HandlerOptions { Retry = RetryPolicy.None })
            .AddConsumer<ProbeHandler>("two");
        using var host = builder.Build();
        await host.StartAsync(Token);
        (await NextAsync("a")).Outcome.SetResult();
        (await NextAsync("a")).Outcome.SetResult();
        await host.StopAsync(Token);

        Assert.Equal(["not a topic name"], options.Topics);
        Assert.Equal(1, RetryPolicy.None.Attempts);
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData("Credentials:Username=x", "ClusterLog:Credentials:Username")]
    [InlineData("Tls:Ca=x", "ClusterLog:Tls:Ca")]
    [InlineData("Bootstraps=x", "ClusterLog:Bootstraps")]
    [InlineData("RequestTimeout=30", "hh:mm:ss")]
    [InlineData("Producer=fast", "expected a section")]
    [InlineData("Producer:Linger=soon", "ClusterLog:Producer:Linger")]
    [InlineData("Consumers:billing:WhenNotCommitted=77", "Earliest")]
    [InlineData("Consumers:billing:CommitMode=Manual", "cannot commit")]
    [InlineData("Consumers:billing:Handler:Retry:Tries=2", "Retry:Tries")]
    [InlineData("Workers:billing:ShouldRetry=false", "only be set in code")]
    [InlineData("Workers:billing:Workers=0", "worker 'billing'")]
    public async Task Start_WithABadSetting_Fails(string setting, string message)
    {
        var builder = CreateBuilder(setting);
        builder.AddClusterLog().AddConsumer<ProbeHandler>("billing", "orders").AddWorker<ProbeHandler>("billing");
        using var host = builder.Build();
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync(Token));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Start_WithAMissingHandlerDependency_Fails()
    {
        var builder = CreateBuilder();
        builder.Services.RemoveAll<Channel<ProbeHandler>>();
        builder.AddClusterLog().AddWorker<ProbeHandler>("billing");
        using var host = builder.Build();
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync(Token));
        Assert.Contains(nameof(ProbeHandler), error.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Dispose_WithTheClientInterfaceResolvedLast_StillFlushesTheProducer()
    {
        var builder = CreateBuilder("Producer:Linger=00:00:10");
        builder.AddClusterLog();
        using (var host = builder.Build())
        {
            await host.Services.GetRequiredService<IProducer>().EnqueueAsync(new ProducerRecord("orders", "a"u8.ToArray()), null, Token);
            host.Services.GetRequiredService<IClusterLogClient>();
        }

        await using var client = _cluster.CreateClient();
        Assert.Equal(1, (await client.Admin.DescribeTopicAsync("orders", Token)).Partitions[0].LatestOffset?.Value);
    }

    private static async Task<HealthReportEntry> CheckAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Token)).Entries["clusterlog"];

    private HostApplicationBuilder CreateBuilder(params string[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([.. settings.Append($"Bootstrap={_cluster.Bootstrap[0]}").Select(line => $"ClusterLog:{line}")]);
        builder.Services.AddSingleton(_calls).AddHealthChecks().AddClusterLog();
        return builder;
    }

    private async Task<IHost> StartAsync(bool worker, params string[] settings)
    {
        var builder = CreateBuilder(settings);
        var clusterLog = builder.AddClusterLog();
        _ = worker ? clusterLog.AddWorker<ProbeHandler>("billing") : clusterLog.AddConsumer<ProbeHandler>("billing", "orders");
        var host = builder.Build();
        await host.StartAsync(Token);
        return host;
    }

    /// <summary>Only enqueues the records: disposing the host must flush them.</summary>
    private async Task ProduceAsync(string topic, params string[] values)
    {
        var builder = CreateBuilder();
        builder.AddClusterLog().AddProducer<string, string>();
        using var host = builder.Build();
        var ordered = new SubscriptionOptions { Settings = new Dictionary<string, string> { ["order"] = "key" } };
        await host.Services.GetRequiredService<ClusterLogClient>().Admin.CreateSubscriptionAsync("billing", topic, ordered, Token);
        var producer = host.Services.GetRequiredService<ITypedProducer<string, string>>();
        foreach (var value in values)
        {
            await producer.EnqueueAsync(topic, "key", value, null, Token);
        }
    }

    private async Task<ProbeHandler> NextAsync(string expected)
    {
        var call = await _calls.Reader.ReadAsync(Token);
        Assert.Equal(expected, call.Value);
        return call;
    }

    private async Task AssertResumesAtAsync(bool worker, string value)
    {
        using var host = await StartAsync(worker);
        (await NextAsync(value)).Outcome.SetResult();
        await host.StopAsync(Token);
    }
}
