using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class ConsumeGroupTests
{
    private static readonly TopicPartition First = new("T", 0);
    private static readonly TopicPartition Second = new("T", 1);

    [Fact]
    public async Task Consume_AsGroupAgain_PrintsWhatHasComeSince()
    {
        var cluster = await ProduceAsync("a\nb\nc\n");
        Assert.Equal("a\nc\nb\n", await ConsumeAsync(cluster));
        Assert.Equal("", await ConsumeAsync(cluster));
        await ProduceAsync("d\n", cluster);
        Assert.Equal("d\n", await ConsumeAsync(cluster));
        Assert.Equal([new Offset(2), new Offset(2)], [cluster.Committed[First], cluster.Committed[Second]]);
    }

    [Fact]
    public async Task Consume_AsGroupWithMax_CommitsWhatWasPrinted()
    {
        var cluster = await ProduceAsync("a\nb\nc\n");
        Assert.Equal("a\n", await ConsumeAsync(cluster, "--max", "1"));
        Assert.Equal("c\nb\n", await ConsumeAsync(cluster, "--max", "2"));
    }

    [Fact]
    public async Task Consume_AsNewGroupFromLatest_PrintsNothingAndKeepsThePlace()
    {
        var cluster = await ProduceAsync("a\nb\n");
        Assert.Equal("", await ConsumeAsync(cluster, "--from", "latest"));
        await ProduceAsync("c\n", cluster);
        Assert.Equal("c\n", await ConsumeAsync(cluster));
    }

    [Fact]
    public async Task Consume_AsGroupIntoAnOutputThatFails_CommitsNothing()
    {
        foreach (var follow in new[] { Array.Empty<string>(), ["--follow"] })
        {
            var cluster = await ProduceAsync("a\nb\n");
            using var output = new BrokenPipeStream(28);
            using var runner = new CommandRunner { Cluster = cluster, OutputStream = output };
            Assert.Equal(ExitCode.Failed, await runner.RunAsync(["consume", "T", "--group", "g", .. follow]));
            Assert.Empty(cluster.Committed);
        }
    }

    [Fact]
    public async Task Consume_AsGroupInterruptedWhileFollowing_CommitsWhatWasPrintedAndExitsWithZero()
    {
        var cluster = await ProduceAsync("a\nb\n");
        using var output = new SignallingStream(4);
        using var runner = new CommandRunner { Cluster = cluster, OutputStream = output };
        using var interruption = new CancellationTokenSource();
        var running = runner.RunAsync(interruption.Token, "consume", "T", "--group", "g", "--follow");
        await output.Written.WaitAsync(TestContext.Current.CancellationToken);
        await interruption.CancelAsync();
        Assert.Equal(ExitCode.Success, await running);
        Assert.Equal([new Offset(1), new Offset(1)], [cluster.Committed[First], cluster.Committed[Second]]);
    }

    [Fact]
    public async Task Consume_PartitionGoesToAnotherMember_IsPrintedAndCommittedBefore()
    {
        var cluster = await ProduceAsync("a\nb\n");
        using var runner = new CommandRunner { Cluster = cluster };
        var released = false;
        cluster.PartitionRead = async (options, partition) =>
        {
            if (partition == First)
            {
                Assert.Empty(cluster.Committed);
                await options.OnRevoked!(null!, [new AssignedPartition(First, 1)], TestContext.Current.CancellationToken);
                Assert.Equal(new Offset(1), cluster.Committed[First]);
                Assert.Equal("a\n", runner.Output);
                released = true;
            }
        };
        Assert.Equal(0, await runner.RunAsync("consume", "T", "--group", "g"));
        Assert.True(released);
    }

    [Fact]
    public async Task Consume_PartitionIsLost_WarnsAndCommitsOnlyTheOthers()
    {
        var cluster = await ProduceAsync("a\nb\n");
        using var runner = new CommandRunner { Cluster = cluster };
        cluster.PartitionRead = async (options, partition) =>
        {
            if (partition == First)
            {
                cluster.Lost.Add(partition);
                await options.OnLost!(null!, [new AssignedPartition(partition, 1)], TestContext.Current.CancellationToken);
            }
        };
        Assert.Equal(0, await runner.RunAsync("consume", "T", "--group", "g"));
        Assert.Contains(
            "warning: The group session ended. Records of T/0 since the last commit",
            runner.Error,
            StringComparison.Ordinal);
        Assert.Equal([Second], cluster.Committed.Keys);
    }

    [Fact]
    public async Task Consume_OtherMemberIsBehind_EndsWhenTheWholeGroupIsDone()
    {
        var cluster = await ProduceAsync("a\nb\n");
        cluster.Assigned = [0];
        var questions = 0;
        cluster.Described = () => cluster.WithGroup("g", new ConsumerGroupPartition(
            Second, "other", new Offset(++questions < 3 ? 0 : 1), Offset.Zero, new Offset(1)));
        using var runner = new CommandRunner { Cluster = cluster, Time = new HastyTime() };
        Assert.Equal(0, await runner.RunAsync("consume", "T", "--group", "g"));
        Assert.Equal("a\n", runner.Output);
        Assert.Equal(3, questions);
    }

    [Fact]
    public async Task Consume_AsGroupOfAnUnknownTopic_FailsAtOnce()
    {
        using var runner = new CommandRunner();
        Assert.Equal(ExitCode.Failed, await runner.RunAsync("consume", "nope", "--group", "g", "--follow"));
        Assert.StartsWith("error: UnknownTopic:", runner.Error, StringComparison.Ordinal);
    }

    private static async Task<MemoryCluster> ProduceAsync(string lines, MemoryCluster? cluster = null)
    {
        using var input = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(lines));
        using var runner = new CommandRunner { Cluster = cluster ?? new MemoryCluster().With("T", 2), Input = input };
        Assert.Equal(0, await runner.RunAsync("produce", "T"));
        return runner.Cluster;
    }

    private static async Task<string> ConsumeAsync(MemoryCluster cluster, params string[] options)
    {
        using var runner = new CommandRunner { Cluster = cluster };
        Assert.Equal(0, await runner.RunAsync(["consume", "T", "--group", "g", .. options]));
        return runner.Output;
    }
}
