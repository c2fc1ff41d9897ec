using System.Collections.Concurrent;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Groups;

/// <summary>Members that come and go, and what the application is told of its partitions.</summary>
public sealed class RebalancingTests : GroupTest
{
    [Fact]
    public async Task Join_WhileOthersRead_EveryRecordIsProcessedOnce()
    {
        const int Records = 3000;
        await ProduceAsync(Records);
        var records = new ConcurrentQueue<ConsumedRecord>();
        using var done = new CancellationTokenSource();
        var members = new List<Task>();
        for (var i = 1; i <= 4; i++)
        {
            members.Add(ReadUntilAsync(NewClient(), records, Records, done));
            var expected = i;
            await Cluster.WaitUntilAsync(() => Group.Members.Count == expected || done.IsCancellationRequested);
        }

        await Task.WhenAll(members);
        AssertOnceInOrder(records.OrderBy(static record => record.Offset), Records);
        Assert.All(Enumerable.Range(0, Partitions), partition => Assert.Equal(Records / Partitions, Group.OffsetOf(Id(partition))));
    }

    [Fact]
    public async Task Revoke_PartitionThatIsBeingProcessed_IsFinishedAndCommittedBeforeItGoesAndHoldsNoOther()
    {
        await ProduceAsync(60);
        await using var first = Client.JoinGroup(Options with { CommitInterval = TimeSpan.FromHours(1) });
        GroupConsumer? second = null;
        var processed = new Dictionary<TopicPartition, long>();
        using var stop = new CancellationTokenSource();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (var record in first.ConsumeAsync(stop.Token))
            {
                processed[record.Partition] = record.Offset.Value + 1;
                if (record.Partition != Id(5) || second is not null)
                {
                    continue;
                }

                // The first member keeps partitions 0 to 2. Of those that are to go, only this one waits for the application.
                Assert.Empty(Group.Commits);
                second = NewClient().JoinGroup(Options);
                await Cluster.WaitUntilAsync(() => Group.Members.Count == 2 && OwnedBySecond(3) && OwnedBySecond(4));
                Assert.False(OwnedBySecond(5));
                await stop.CancelAsync();
            }
        });
        await Cluster.WaitUntilAsync(() => OwnedBySecond(5));
        foreach (var partition in new[] { Id(3), Id(4), Id(5) })
        {
            // What the first had not begun it has not committed, and what it had it has.
            Assert.Equal(processed.GetValueOrDefault(partition), Math.Max(0, Group.Commits.Find(kept => kept.Partition == partition).Offset));
        }

        await second!.DisposeAsync();

        bool OwnedBySecond(int partition) => Group.OwnerOf(Id(partition)) == Group.Members[^1].Id;
    }

    [Fact]
    public async Task Rebalance_TellsTheApplicationBeforeTheFirstRecordAndBeforeItLetsGo()
    {
        await ProduceAsync(60);
        var assigned = new ConcurrentQueue<TopicPartition>();
        using var revoked = new CancellationTokenSource();
        var isInBody = false;
        await using var first = Client.JoinGroup(Options with
        {
            CommitMode = CommitMode.Manual,
            OnAssigned = (consumer, partitions, _) =>
            {
                Assert.False(isInBody);
                foreach (var partition in partitions)
                {
                    assigned.Enqueue(partition.Partition);
                    consumer.Seek(partition.Partition, StartPosition.AtOffset(4));
                }

                return Task.CompletedTask;
            },
            OnRevoked = async (consumer, partitions, cancellationToken) =>
            {
                Assert.False(isInBody);
                Assert.All(partitions, partition => Assert.Equal(Group.Members[0].Id, Group.OwnerOf(partition.Partition)));
                await consumer.CommitAsync(cancellationToken);
                Assert.All(partitions, partition => Assert.Equal(partition.Position!.Value.Value, Group.OffsetOf(partition.Partition)));
                await revoked.CancelAsync();
            },
        });
        GroupConsumer? second = null;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (var record in first.ConsumeAsync(revoked.Token))
            {
                isInBody = true;
                Assert.True(record.Offset.Value >= 4);
                Assert.Contains(record.Partition, assigned);
                if (second is null)
                {
                    second = NewClient().JoinGroup(Options);
                    await Cluster.WaitUntilAsync(() => Group.Members.Count == 2);
                }

                isInBody = false;
            }
        });
        await Cluster.WaitUntilAsync(() => second!.Assignment.Count == Partitions / 2);
        await second!.DisposeAsync();
    }

    [Fact]
    public async Task OnAssigned_Throws_EndsTheConsumerWithThatAndNobodyWaitsForIt()
    {
        await using var consumer = Client.JoinGroup(Options with { OnAssigned = static (_, _, _) => throw new FormatException("mine") });
        Assert.Equal("mine", (await Assert.ThrowsAsync<FormatException>(() => ReadAsync(consumer, 1))).Message);
        await consumer.DisposeAsync();
        Assert.Empty(Group.Members);
    }

    [Fact]
    public async Task Revoke_RecordTakesTooLong_IsLostAndItsHandlerIsTold()
    {
        await ProduceAsync(6);
        var lost = new TaskCompletionSource<AssignedPartition>();
        await using var first = Client.JoinGroup(Options with
        {
            // Long enough for the idle partitions to go in order on a busy machine too.
            ReleaseTimeout = TimeSpan.FromSeconds(2),
            OnLost = (_, partitions, _) =>
            {
                lost.TrySetResult(Assert.Single(partitions));
                return Task.CompletedTask;
            },
        });
        using var stop = new CancellationTokenSource();
        var isStuck = new TaskCompletionSource();
        var handling = first.ConsumeAsync(
            async (record, cancellationToken) =>
            {
                if (record.Partition == Id(5))
                {
                    isStuck.TrySetResult();
                    await Task.Delay(Timeout.Infinite, cancellationToken);
                }
            },
            cancellationToken: stop.Token);
        await isStuck.Task;

        // The other partitions that are to go have other leaders, which may answer later: the second must find nothing left of them.
        await Cluster.WaitUntilAsync(() => Group.OffsetOf(Id(3)) == 1 && Group.OffsetOf(Id(4)) == 1);
        await using var second = NewClient().JoinGroup(Options);
        await Cluster.WaitUntilAsync(() => Group.OwnerOf(Id(5)) == Group.Members[^1].Id);
        Assert.Equal(Id(5), (await lost.Task).Partition);
        Assert.Equal(5, Value((await ReadAsync(second, 1))[0]));
        await stop.CancelAsync();
        await handling;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task CoordinatorMoves_ReadingAndCommittingGoOn(bool givesHints)
    {
        Cluster.GivesHints = givesHints;
        await ProduceAsync(900);
        await using var consumer = Client.JoinGroup(Options);
        var records = new List<ConsumedRecord>();
        for (var i = 0; i < 3; i++)
        {
            Cluster.MoveCoordinator((i % 3) + 1);
            records.AddRange(await ReadAsync(consumer, 300));
        }

        AssertOnceInOrder(records, 900);
        Assert.Single(Group.Members);
    }

    [Fact]
    public async Task AnswersAreLost_NothingIsProcessedTwiceOrLeftOut()
    {
        var random = new Random(20261218);
        ApiKey[] apis = [ApiKey.GroupHeartbeat, ApiKey.CommitOffsets, ApiKey.GroupHeartbeat, ApiKey.LeaveGroup];
        for (var i = 0; i < 40; i++)
        {
            Cluster.GroupFaults.Enqueue(new Support.GroupFault(apis[random.Next(i < 38 ? 3 : 4)], random.Next(2) == 0));
        }

        const int Records = 3000;
        await ProduceAsync(Records);
        var records = new ConcurrentQueue<ConsumedRecord>();
        using var done = new CancellationTokenSource();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => ReadUntilAsync(NewClient(), records, Records, done)));
        AssertOnceInOrder(records.OrderBy(static record => record.Offset), Records);
    }

    /// <summary>A member that reads until all have read so many records together.</summary>
    private static async Task ReadUntilAsync(
        ClusterLogClient client, ConcurrentQueue<ConsumedRecord> records, int count, CancellationTokenSource done)
    {
        await using var consumer = client.JoinGroup(Options);
        try
        {
            await foreach (var record in consumer.ConsumeAsync(done.Token))
            {
                records.Enqueue(record);
                if (records.Count >= count)
                {
                    await done.CancelAsync();
                }
                else if (records.Count % 10 == 0)
                {
                    await Task.Yield();
                }
            }
        }
        catch (OperationCanceledException) when (done.IsCancellationRequested)
        {
            // All is read.
        }
    }
}
