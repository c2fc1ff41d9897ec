using System.Text;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class SubscriptionConsumeTests
{
    [Fact]
    public async Task Consume_WhatIsLeft_PrintsItOnce()
    {
        var cluster = await ProduceAsync("a\nb\nc\n");
        Assert.Equal("a\n", await ConsumeAsync(cluster, "--limit", "1", "--lease", "5m"));
        Assert.Equal(TimeSpan.FromMinutes(5), cluster.WorkerOptions!.Lease);
        Assert.Equal("b\nc\n", await ConsumeAsync(cluster));
        Assert.Equal("", await ConsumeAsync(cluster));
        Assert.Null(cluster.WorkerOptions!.Lease);
    }

    [Theory]
    [InlineData("0", 0)]
    [InlineData("0s", 0)]
    [InlineData("12h", 12)]
    [InlineData("13h", null)]
    public async Task Consume_WithALease_TakesZeroToTwelveHours(string lease, int? hours)
    {
        using var runner = new CommandRunner { Cluster = await ProduceAsync("a\n") };
        Assert.Equal(hours is null ? ExitCode.Usage : ExitCode.Success, await runner.RunAsync("subscription", "consume", "s", "--lease", lease));
        Assert.Equal(hours, (int?)runner.Cluster.WorkerOptions?.Lease?.TotalHours);
    }

    [Fact]
    public async Task Consume_OutputFails_AcknowledgesNothing()
    {
        var cluster = await ProduceAsync("a\n");
        using var output = new BrokenPipeStream(28);
        using var runner = new CommandRunner { Cluster = cluster, OutputStream = output };
        Assert.Equal(ExitCode.Failed, await runner.RunAsync("subscription", "consume", "s"));
        Assert.Empty(cluster.Acked);
    }

    [Fact]
    public async Task Consume_InterruptedWhileFollowing_ExitsWithZero()
    {
        var cluster = await ProduceAsync("a\nb\n");
        using var output = new SignallingStream(4);
        using var runner = new CommandRunner { Cluster = cluster, OutputStream = output };
        using var interruption = new CancellationTokenSource();
        var running = runner.RunAsync(interruption.Token, "subscription", "consume", "s", "--follow");
        await output.Written;
        await interruption.CancelAsync();
        Assert.Equal(ExitCode.Success, await running);
        Assert.Equal(2, cluster.Acked.Count);
    }

    private static async Task<MemoryCluster> ProduceAsync(string lines)
    {
        using var producer = new CommandRunner
        {
            Cluster = new MemoryCluster().With("t"), Input = new MemoryStream(Encoding.UTF8.GetBytes(lines)),
        };
        Assert.Equal(ExitCode.Success, await producer.RunAsync("produce", "t"));
        producer.Cluster.Subscriptions.Add("s", new SubscriptionDescription("s", "t", [], []));
        return producer.Cluster;
    }

    private static async Task<string> ConsumeAsync(MemoryCluster cluster, params string[] options)
    {
        using var runner = new CommandRunner { Cluster = cluster };
        Assert.Equal(ExitCode.Success, await runner.RunAsync(["subscription", "consume", "s", .. options]));
        return runner.Output;
    }
}
