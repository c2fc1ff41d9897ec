using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading.Channels;
using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace ClusterLog.Client.Testing.Tests.Hosting;

// Alone, because listening to the client's activity source adds trace headers to other tests' records.
[CollectionDefinition(DisableParallelization = true)]
[Collection<ConnectionTests>]
public sealed class ConnectionTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Timeout = 120_000)]
    public async Task KeyedAndPlainClients_UseTheirOwnClustersAndOptions()
    {
        await using var east = await TestCluster.StartAsync(new() { Topics = ["orders"] }, Token);
        await using var west = await TestCluster.StartAsync(new() { Topics = ["returns"] }, Token);
        var calls = Channel.CreateUnbounded<ProbeHandler>();
        var builder = CreateBuilder(
            $"ConnectionStrings:east={east.Bootstrap[0]}",
            $"ConnectionStrings:west=Bootstrap={west.Bootstrap[0]}",
            "ClusterLog:Bootstrap=127.0.0.1:1",
            "ClusterLog:Clients:west:ClientName=far");
        builder.AddClusterLogClient("east", configureOptions: options => options.ClientName = "near");
        builder.AddKeyedClusterLogClient("west")
            .AddProducer<string, string>()
            .AddConsumer<ProbeHandler>("refunds", "returns");
        builder.Services.AddSingleton(calls).AddHealthChecks().AddClusterLog();
        using var host = builder.Build();
        await host.StartAsync(Token);
        var services = host.Services;

        await services.GetRequiredService<IProducer>().ProduceAsync(new("orders"), Token);
        await services.GetRequiredKeyedService<ITypedProducer<string, string>>("west")
            .ProduceAsync("returns", "key", "a", Token);
        var call = await calls.Reader.ReadAsync(Token);
        call.Outcome.SetResult();
        var health = await services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Token);
        await host.StopAsync(Token);

        Assert.Equal("a", call.Value);
        Assert.Equal(["clusterlog", "clusterlog_west"], health.Entries.Keys.Order());
        Assert.Equal(HealthStatus.Healthy, health.Status);
        Assert.Equal("near", services.GetRequiredService<ClusterLogClient>().Options.ClientName);
        Assert.Equal("far", services.GetRequiredKeyedService<ClusterLogClient>("west").Options.ClientName);
    }

    [Theory]
    [InlineData("DisableTracing=false", true, true, true)]
    [InlineData("DisableHealthChecks=true", false, true, true)]
    [InlineData("log:DisableTracing=true", true, false, true)]
    [InlineData("DisableMetrics=true", true, true, false)]
    public async Task HealthAndTelemetry_AreOnUnlessDisabled(string setting, bool health, bool traces, bool metrics)
    {
        await using var cluster = await TestCluster.StartAsync(new() { Topics = ["orders"] }, Token);
        var (spans, instruments) = (new Exported<Activity>(), new Exported<Metric>());
        var builder = CreateBuilder(
            $"ConnectionStrings:log={cluster.Bootstrap[0]}", $"Aspire:ClusterLog:Client:{setting}");
        builder.AddClusterLogClient("log");
        builder.Services.AddOpenTelemetry()
            .WithTracing(tracing => tracing.AddProcessor(new SimpleActivityExportProcessor(spans)))
            .WithMetrics(meters => meters.AddReader(new BaseExportingMetricReader(instruments)));
        using var host = builder.Build();
        await host.StartAsync(Token);

        await host.Services.GetRequiredService<IProducer>().ProduceAsync(new("orders"), Token);
        await host.Services.GetRequiredService<Producer>().DisposeAsync();
        host.Services.GetRequiredService<MeterProvider>().ForceFlush();

        Assert.Equal(health, host.Services.GetService<HealthCheckService>() is not null);
        Assert.Equal(traces, spans.Items.Any(span => span.DisplayName == "send orders"));
        Assert.Equal(metrics, instruments.Items.Any(metric => metric.Name == "messaging.client.sent.messages"));
    }

    [Theory]
    [InlineData("Other=1", "Set ConnectionStrings:log")]
    [InlineData("ConnectionStrings:log=admin:hunter2@a:1", "Invalid connection string 'log'")]
    [InlineData("ConnectionStrings:log=a:1;Password=hunter2", "Credentials take")]
    public async Task Start_MissingOrInvalidConnectionString_FailsWithoutThePassword(string setting, string expected)
    {
        var builder = CreateBuilder(setting);
        builder.AddKeyedClusterLogClient("log");
        using var host = builder.Build();

        var error = await Assert.ThrowsAnyAsync<Exception>(() => host.StartAsync(Token));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error.ToString(), StringComparison.Ordinal);
    }

    private static HostApplicationBuilder CreateBuilder(params string[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine(settings);
        return builder;
    }

    private sealed class Exported<T> : BaseExporter<T>
        where T : class
    {
        public ConcurrentQueue<T> Items { get; } = [];

        public override ExportResult Export(in Batch<T> batch)
        {
            foreach (var item in batch)
            {
                Items.Enqueue(item);
            }

            return ExportResult.Success;
        }
    }
}
