using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace ClusterLog.Client.Tests;

public sealed class DependencyInjectionTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task AddClusterLog_InAHost_GivesOneClientAndOneProducer_AndDisposesThemInOrder()
    {
        await using var cluster = new FakeCluster();
        var partition = cluster.AddTopic("t")[0];
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddClusterLog(
            client => client.Bootstrap = [$"127.0.0.1:{cluster.Brokers[0].Port}"],
            producer => producer.Linger = TimeSpan.FromHours(1));
        var host = builder.Build();
        await host.StartAsync(Cancel);
        var producer = host.Services.GetRequiredService<Producer>();
        Assert.Same(producer, host.Services.GetRequiredService<Producer>());
        Assert.Same(host.Services.GetRequiredService<ClusterLogClient>(), host.Services.GetRequiredService<ClusterLogClient>());

        // It lingers, so that it is the end of the producer, before that of its client, which sends it.
        await producer.EnqueueAsync(Text.Record("last"), null, Cancel);
        await host.StopAsync(Cancel);
        await ((IAsyncDisposable)host).DisposeAsync();
        Assert.Equal(["last"], partition.Records.Select(record => record.Value));
        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await producer.EnqueueAsync(Text.Record("x"), null, Cancel));
    }

    [Fact]
    public async Task AddClusterLog_WithAConfiguration_TakesItsSettings()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["ClusterLog:Bootstrap:0"] = "a:1",
            ["ClusterLog:Bootstrap:1"] = "b:2",
            ["ClusterLog:RequestTimeout"] = "00:00:07",
            ["ClusterLog:Producer:Compression"] = "Brotli",
            ["ClusterLog:Producer:Acks"] = "leader",
        });
        builder.Services.AddClusterLog();
        builder.Services.Configure<ClusterLogClientOptions>(builder.Configuration.GetSection("ClusterLog"));
        builder.Services.Configure<ProducerOptions>(builder.Configuration.GetSection("ClusterLog:Producer"));
        await using var services = builder.Services.BuildServiceProvider();
        var client = services.GetRequiredService<ClusterLogClient>().Options;
        Assert.Equal(["a:1", "b:2"], client.Bootstrap);
        Assert.Equal(TimeSpan.FromSeconds(7), client.RequestTimeout);
        Assert.NotNull(client.LoggerFactory);
        var producer = services.GetRequiredService<Producer>().Options;
        Assert.Equal((CompressionType.Brotli, Acks.Leader), (producer.Compression, producer.Acks));
    }

    [Fact]
    public async Task AddClusterLog_WithWrongSettings_FailsAtTheStart_AndNamesThem()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddClusterLog(client => client.Bootstrap = ["nowhere"], producer => producer.BatchBytesMax = 0);
        using var host = builder.Build();
        var error = await Assert.ThrowsAnyAsync<Exception>(() => host.StartAsync(Cancel));
        Assert.Contains(
            "ClusterLogClientOptions: 'nowhere' is not a valid broker address",
            error.ToString(),
            StringComparison.Ordinal);
        Assert.Contains("ProducerOptions: BatchBytesMax", error.ToString(), StringComparison.Ordinal);
        Assert.Throws<OptionsValidationException>(() => host.Services.GetRequiredService<ClusterLogClient>());
    }
}
