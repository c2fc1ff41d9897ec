using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Redis;
using ClusterLog.Replication.Foundation.Features;
using RabbitMQ.Client;

namespace ClusterLog.Gateways.Tests.Queues;

/// <summary>What a rule deletes unprocessed is counted, and what is owed is not deleted.</summary>
public sealed class DiscardedRecordTests : IAsyncLifetime
{
    private static readonly HttpClient Http = new();

    private GatewayCluster _cluster = null!;

    private static CancellationToken Token => GatewayCluster.Cancellation;

    private Admin Admin => _cluster.Client.Admin;

    public async ValueTask InitializeAsync()
    {
        _cluster = await GatewayCluster.StartAsync(1);
        await _cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Letters, Token);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Reject_OverAmqpOrOnAPatternWithoutDeadLetters_IsCounted()
    {
        var factory = new ConnectionFactory { HostName = GatewayCluster.Host, Port = _cluster.AmqpPort() };
        await using var connection = await factory.CreateConnectionAsync(Token);
        var channel = await connection.CreateChannelAsync(new(true, true), Token);
        await channel.DeclareAsync("jobs");
        var none = new Dictionary<string, string> { ["failures.max"] = "0", ["dead.letter.topic"] = "none" };
        await Admin.CreateSubscriptionAsync("all", "jobs.#", new() { Settings = none }, Token);
        await channel.FillAsync("jobs", "ab");

        await channel.DrainAsync("jobs", autoAck: false);
        await channel.BasicNackAsync(2, multiple: true, requeue: false, Token);
        await UntilCountedAsync("rejected", 2);

        await RejectAsync("all");
        await UntilCountedAsync("rejected", 3);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Expire_OfAStreamWithAnUnsentLetter_WaitsForIt_AndCountsTheUnprocessed()
    {
        using var redis = new RespClient(await RespClient.OpenAsync(_cluster));
        await redis.PipeAsync("XADD events * n 1", "XADD events * n 2", "XADD events * n 3");
        await Admin.CreateSubscriptionAsync("work", "events", cancellationToken: Token);
        await Admin.DeleteTopicAsync("work.dead", Token);
        await RejectAsync("work");

        await redis.RunAsync("PEXPIRE events 1");

        await GatewayCluster.UntilAsync(async () =>
            (await redis.RunAsync("XLEN events")).Contains("kept until 'work' is known", StringComparison.Ordinal));
        var problem = (await Admin.DescribeSubscriptionAsync("work", Token)).DeadLetterProblem;
        Assert.Contains("topic 'work.dead' does not exist", problem, StringComparison.Ordinal);

        await Admin.CreateTopicAsync("work.dead", 1, cancellationToken: Token);
        await GatewayCluster.UntilAsync(async () => await redis.RunAsync("XLEN events") == ":0");
        Assert.Single(await _cluster.Client.ConsumeAsync(new() { Topic = "work.dead", UntilEnd = true }, Token)
            .ToListAsync(Token));
        await UntilCountedAsync("queue_deleted", 2);
    }

    private async Task RejectAsync(string subscription)
    {
        await using var worker = _cluster.Client.OpenWorker(subscription);
        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "bad", Token);
    }

    private Task UntilCountedAsync(string reason, int records) => GatewayCluster.UntilAsync(async () =>
    {
        var metrics = await Http.GetStringAsync(new Uri($"http://{_cluster.Brokers[0].HttpEndPoint}/metrics"), Token);
        return metrics.Split('\n').Any(line =>
            line.StartsWith("clusterlog_broker_queue_discarded_total", StringComparison.Ordinal)
            && line.Contains($"reason=\"{reason}\"", StringComparison.Ordinal)
            && line.EndsWith($" {records}", StringComparison.Ordinal));
    });
}
