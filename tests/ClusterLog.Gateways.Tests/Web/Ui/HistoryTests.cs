using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Web.History;
using ClusterLog.Web.Ui.Controls;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Web.Ui;

public sealed class HistoryTests
{
    private static CancellationToken Token => GatewayCluster.Cancellation;

    [Fact]
    public async Task Sample_WithAConsoleOnOneBroker_SumsAllBrokers()
    {
        await using var cluster = await GatewayCluster.StartAsync(
            3, options => options.Web.Mode = options.BrokerId == 1 ? WebMode.Console : WebMode.Off);
        await cluster.Client.Admin.Queues.CreateAsync("q", new() { Partitions = 3 }, Token);
        await using var producer = cluster.Client.CreateProducer();
        for (var partition = 0; partition < 3; partition++)
        {
            await producer.ProduceAsync(new("q", new byte[1]) { Partition = partition }, Token);
        }

        var history = cluster.Services[0].GetRequiredService<RecentHistory>();
        await GatewayCluster.UntilAsync(async () =>
        {
            await history.SampleAsync(Token);
            return history.OfQueue("q").LastOrDefault().Sample.Depth == 3;
        });

        Assert.Equal(3, history.OfCluster().Last().Brokers.Length);
        Assert.Equal(0, history.OfQueue("idle").Last().Sample.Depth);
        var options = cluster.Services[0].GetRequiredService<ClusterLog.Web.WebOptions>();
        Assert.All(options.TopicSettings.Concat(options.QueueSettings), one => Assert.NotEmpty(one.Description));
    }

    [Fact]
    public void Resample_SparseThenDenseSamples_SpansAnHourAndKeepsPeaks()
    {
        var start = DateTimeOffset.UnixEpoch;
        var chart = new ChartHistory("line");
        foreach (var (second, value) in new[] { (-5, 999), (0, 0), (3000, 30), (10, 999), (3598, 80), (3600, 1) })
        {
            chart.Add(start.AddSeconds(second), value);
        }

        var points = chart.Resample().ToDictionary(one => (one.Time - start).TotalSeconds, one => one.Values[0]);

        Assert.Equal((0, 15, 80), (points[0], points[1500], points[3600]));
        Assert.Equal(80, points.Values.Max());
    }
}
