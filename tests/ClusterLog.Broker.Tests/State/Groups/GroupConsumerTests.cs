using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>Consumers of the client library in groups that real brokers coordinate.</summary>
public sealed class GroupConsumerTests
{
    private const int Partitions = 6;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Consume_MembersComeAndGoAndTheCoordinatorsBrokerDies_EveryRecordIsHandledOnceInOrder()
    {
        const int Records = 12_000;
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("orders", Partitions, cancellationToken: Cancelled);
        var producing = ProduceAsync(client, Records);
        var handled = new ConcurrentQueue<ConsumedRecord>();
        using var done = new CancellationTokenSource();
        using var early = CancellationTokenSource.CreateLinkedTokenSource(done.Token);
        var members = new List<Task> { HandleAsync(done.Token), HandleAsync(early.Token) };
        await ReachAsync(handled, 1_000);
        members.Add(HandleAsync(done.Token));
        await ReachAsync(handled, 3_000);
        await cluster.StopBrokerAsync(await FindCoordinatorAsync(cluster), abruptly: true);
        await ReachAsync(handled, 6_000);
        await early.CancelAsync();
        await producing;
        await ReachAsync(handled, Records);
        await done.CancelAsync();
        await Task.WhenAll(members);

        // Nobody was taken for dead, so nothing was processed again.
        Assert.Equal(Records, handled.Count);
        foreach (var partition in handled.GroupBy(static record => record.Partition))
        {
            Assert.Equal(Enumerable.Range(0, partition.Count()).Select(static i => (long)i), partition.Select(static record => record.Offset.Value));
        }

        var group = await client.Admin.DescribeGroupAsync("billing", Cancelled);
        Assert.Empty(group.Members);
        Assert.Equal(Records, group.Partitions.Sum(static partition => partition.CommittedOffset!.Value.Value));

        async Task HandleAsync(CancellationToken cancellationToken)
        {
            await using var member = cluster.CreateClient();
            await member.ConsumeAsync(
                "billing",
                ["orders"],
                async (record, _) =>
                {
                    await Task.Yield();
                    handled.Enqueue(record);
                },
                cancellationToken: cancellationToken);
        }
    }

    [Fact]
    public async Task Consume_MemberIsCutOffForASession_CommitsNothingOfWhatItHadAndGoesOnAtTheLastCommit()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("orders", 2, cancellationToken: Cancelled);
        await ProduceAsync(client, 200, partitions: 2);
        var options = new GroupConsumerOptions
        {
            Group = "billing",
            Topics = ["orders"],
            SessionTimeout = TimeSpan.FromSeconds(6),
        };
        var lost = new TaskCompletionSource();
        await using var first = client.JoinGroup(options with
        {
            CommitMode = CommitMode.Manual,
            OnLost = (_, _, _) =>
            {
                lost.TrySetResult();
                return Task.CompletedTask;
            },
        });
        await foreach (var record in first.ConsumeAsync(Cancelled))
        {
            if (record.Partition.Partition == 0 && record.Offset.Value == 3)
            {
                await first.CommitAsync(record, Cancelled);
            }
            else if (record.Partition.Partition == 0 && record.Offset.Value == 4)
            {
                // Its session ends while it has this record, and another one begins.
                var epoch = first.Assignment[0].Epoch;
                await cluster.StopBrokerAsync(1, abruptly: true);
                await lost.Task;
                await cluster.StartBrokerAsync(1, Cancelled);
                while (first.Assignment.Count < 2)
                {
                    await Task.Delay(20, Cancelled);
                }

                Assert.True(first.Assignment[0].Epoch > epoch);
                var error = await Assert.ThrowsAsync<ClusterLogException>(() => first.CommitAsync(record, Cancelled));
                Assert.Equal(ErrorCode.StaleEpoch, error.Code);
                break;
            }
        }

        var seen = new List<ConsumedRecord>();
        await foreach (var record in first.ConsumeAsync(Cancelled))
        {
            seen.Add(record);
            if (seen.Count == 196)
            {
                break;
            }
        }

        Assert.Equal([4L, 0], [.. new[] { 0, 1 }.Select(i => seen.First(record => record.Partition.Partition == i).Offset.Value)]);
    }

    private static async Task ProduceAsync(ClusterLogClient client, int count, int partitions = Partitions)
    {
        await using var producer = client.CreateProducer(new ProducerOptions { BatchBytesMax = 2_000 });
        for (var i = 0; i < count; i++)
        {
            var value = Encoding.UTF8.GetBytes(i.ToString(CultureInfo.InvariantCulture));
            await producer.EnqueueAsync(
                new ProducerRecord("orders", value) { Partition = i % partitions },
                static report => Assert.Null(report.Error),
                Cancelled);
        }

        await producer.FlushAsync(Cancelled);
    }

    private static async Task ReachAsync(ConcurrentQueue<ConsumedRecord> handled, int count)
    {
        while (handled.Count < count)
        {
            await Task.Delay(10, Cancelled);
        }
    }

    private static async Task<int> FindCoordinatorAsync(TestCluster cluster)
    {
        await using var member = new RawMember(cluster, "billing", "observer", Cancelled);
        return await member.CoordinatorAsync();
    }
}
