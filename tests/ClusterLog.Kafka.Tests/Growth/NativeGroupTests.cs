using System.Collections.Concurrent;
using System.Text;
using ClusterLog.Client;
using ClusterLog.Kafka.Tests.Groups;

namespace ClusterLog.Kafka.Tests.Growth;

/// <summary>Native groups keep key order in a grown topic by themselves. A group and its topic have one name.</summary>
public sealed class NativeGroupTests(GrowthTests.QuickBroker cluster) : IClassFixture<GrowthTests.QuickBroker>
{
    private Client.Admin Admin => cluster.Native.Admin;

    [Theory]
    [InlineData(CommitMode.AfterProcessing)]
    [InlineData(CommitMode.BeforeProcessing)]
    [InlineData(CommitMode.Manual)]
    public async Task NewGroup_OfTwoMembers_ProcessesParentsFirstWhetherOrNotItCommits(CommitMode mode)
    {
        var name = await cluster.CreateTopicAsync();
        await ProduceAsync(name, 0, "a", "b");
        await GrowAsync(name, 2, 4);
        await ProduceAsync(name, 3, "c");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var (seen, proceed) = (new ConcurrentQueue<string>(), new TaskCompletionSource());
        await using var first = Join(name, mode);
        var running = first.ConsumeAsync(HandleAsync, new() { Workers = 4 }, stop.Token);
        await UntilAsync(() => !seen.IsEmpty);

        await using var second = Join(name, mode);
        running = Task.WhenAll(running, second.ConsumeAsync(HandleAsync, cancellationToken: stop.Token));
        await UntilAsync(async () => (await Admin.DescribeGroupAsync(name, Cancelled)).Members.Count == 2);
        await Assert.ThrowsAsync<TimeoutException>(() => running.WaitAsync(TimeSpan.FromMilliseconds(400), Cancelled));
        Assert.Equal(["a"], seen);
        proceed.SetResult();

        await UntilAsync(() => seen.Count >= 3);
        await stop.CancelAsync();
        await running;
        Assert.Equal(["a", "b", "c"], seen);

        Task HandleAsync(ConsumedRecord record, CancellationToken token)
        {
            seen.Enqueue(TextOf(record));
            return proceed.Task;
        }
    }

    [Fact]
    public async Task Group_ThatHasCommittedTheParent_SpreadsTheChildren()
    {
        var name = await CreateGrownAsync();
        await using GroupConsumer first = Join(name, CommitMode.Manual), second = Join(name, CommitMode.Manual);
        await UntilAsync(() => first.Assignment.Count == 2 || second.Assignment.Count == 2);
        await UntilAsync(async () => (await Admin.DescribeGroupAsync(name, Cancelled)).Members.Count == 2);
        var (owner, other) = first.Assignment.Count == 2 ? (first, second) : (second, first);
        await using var records = owner.ConsumeAsync(Cancelled).GetAsyncEnumerator(Cancelled);
        await records.MoveNextAsync();

        await owner.CommitAsync(records.Current, Cancelled);
        await records.DisposeAsync();

        Assert.Equal("child", TextOf(await other.ConsumeAsync(Cancelled).FirstAsync(Cancelled)));
    }

    [Fact]
    public async Task Member_AtTheEndThatSeeksToTheStart_ReadsParentsFirst()
    {
        var name = await CreateGrownAsync();
        await using var member = cluster.Native.JoinGroup(new()
        {
            Group = name,
            Topics = [name],
            WhenNotCommitted = OffsetResetPolicy.Latest,
            OnAssigned = (consumer, partitions, _) =>
            {
                foreach (var assigned in partitions.Reverse())
                {
                    consumer.Seek(assigned.Partition, StartPosition.Earliest);
                }

                return Task.CompletedTask;
            },
        });

        var records = await member.ConsumeAsync(Cancelled).Take(2).ToArrayAsync(Cancelled);

        Assert.Equal(["parent", "child"], records.Select(TextOf));
    }

    [Fact]
    public async Task Member_AtTheEnd_GetsWhatReachesAChildWhileTheParentIsPaused()
    {
        var name = await CreateGrownAsync();
        await using var member = cluster.Native.JoinGroup(new()
        {
            Group = name,
            Topics = [name],
            WhenNotCommitted = OffsetResetPolicy.Latest,
            OnAssigned = (consumer, _, _) => Task.FromResult(consumer.Pause(new(name, 0))),
        });
        await UntilAsync(() => member.Assignment is [_, { Position.Value: 1 }]);

        await ProduceAsync(name, 1, "meanwhile");
        member.Resume(new(name, 0));

        Assert.Equal("meanwhile", TextOf(await member.ConsumeAsync(Cancelled).FirstAsync(Cancelled)));
    }

    [Fact]
    public async Task Grow_UnderAMemberThatNeverCommits_GoesOnWithTheChildAndRepeatsNothing()
    {
        var name = await cluster.CreateTopicAsync();
        await ProduceAsync(name, 0, "a", "b");
        await using var member = Join(name, CommitMode.Manual);
        await using var records = member.ConsumeAsync(Cancelled).Select(TextOf).GetAsyncEnumerator(Cancelled);
        Assert.Equal("a", await NextAsync());

        await GrowAsync(name, 2);
        await ProduceAsync(name, 1, "c");

        Assert.Equal(("b", "c"), (await NextAsync(), await NextAsync()));

        async Task<string?> NextAsync() => await records.MoveNextAsync() ? records.Current : null;
    }

    [Theory]
    [InlineData("trimmed")]
    [InlineData("aborted")]
    public async Task NewGroup_WhoseParentHasNothingToRead_GetsTheChildWithoutACommit(string fate)
    {
        var name = await cluster.CreateTopicAsync();
        if (fate == "trimmed")
        {
            await ProduceAsync(name, 0, "gone");
            await Admin.TrimTopicAsync(name, StartPosition.AtOffset(1), cancellationToken: Cancelled);
        }
        else
        {
            using var producer = cluster.Producer($"transactional.id={name}", "message.timeout.ms=60000");
            producer.InitTransactions(Patience);
            producer.BeginTransaction();
            await producer.ProduceAsync(name, new() { Value = "gone" }, Cancelled);
            producer.AbortTransaction();
        }

        await GrowAsync(name, 2);
        await ProduceAsync(name, 1, "child");

        await using var member = Join(name, CommitMode.Manual);

        Assert.Equal("child", TextOf(await member.ConsumeAsync(Cancelled).FirstAsync(Cancelled)));
    }

    private static string TextOf(ConsumedRecord record) => Encoding.UTF8.GetString(record.Value!.Value.Span);

    private GroupConsumer Join(string name, CommitMode mode) =>
        cluster.Native.JoinGroup(new() { Group = name, Topics = [name], CommitMode = mode });

    private async Task<string> CreateGrownAsync()
    {
        var name = await cluster.CreateTopicAsync();
        await ProduceAsync(name, 0, "parent");
        await GrowAsync(name, 2);
        await ProduceAsync(name, 1, "child");
        return name;
    }

    private async Task GrowAsync(string name, params int[] counts)
    {
        foreach (var count in counts)
        {
            await Admin.GrowTopicAsync(name, count, cancellationToken: Cancelled);
        }
    }

    private async Task ProduceAsync(string topic, int partition, params string[] values)
    {
        await using var producer = cluster.Native.CreateProducer();
        foreach (var value in values.Select(Encoding.UTF8.GetBytes))
        {
            var record = new ProducerRecord(topic, value) { Key = "key"u8.ToArray(), Partition = partition };
            await producer.ProduceAsync(record, Cancelled);
        }
    }
}
