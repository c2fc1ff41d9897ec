using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Groups;

/// <summary>Members that are taken for dead, replaced, cut off, or to come back.</summary>
public sealed class SessionTests : GroupTest
{
    [Fact]
    public async Task SessionEnds_MemberStopsTellsAndJoinsAnew()
    {
        await ProduceAsync(60);
        var lost = new TaskCompletionSource<int>();
        await using var consumer = Client.JoinGroup(Options with
        {
            CommitMode = CommitMode.Manual,
            OnLost = (_, partitions, _) =>
            {
                lost.TrySetResult(partitions.Count);
                return Task.CompletedTask;
            },
        });
        var count = 0;
        await foreach (var record in consumer.ConsumeAsync(Cancelled))
        {
            if (++count != 20)
            {
                continue;
            }

            await consumer.CommitAsync(Cancelled);
            var earlier = Group.Members[0].Id;
            Group.Remove(earlier);
            Assert.Equal(Partitions, await lost.Task);
            await Cluster.WaitUntilAsync(() => Group.Members.Count == 1 && consumer.Assignment.Count == Partitions);
            Assert.NotEqual(earlier, Group.Members[0].Id);

            // It was handed out by a grant that has ended, and is committed already.
            Assert.Equal(record.Offset.Value + 1, Group.OffsetOf(record.Partition));
            break;
        }

        Assert.Equal(40, (await ReadAsync(consumer, 40)).Count);
        Assert.All(Enumerable.Range(0, Partitions), partition => Assert.Equal(10, Group.OffsetOf(Id(partition))));
    }

    [Fact]
    public async Task Commit_ByAZombie_KeepsNothingAndSaysSo()
    {
        await ProduceAsync(60);
        await using var consumer = Client.JoinGroup(Options with { CommitMode = CommitMode.Manual });
        await foreach (var record in consumer.ConsumeAsync(Cancelled))
        {
            // Before it can hear of it by a heartbeat.
            lock (Cluster.Gate)
            {
                Group.Remove(Group.Members[0].Id);
            }

            var error = await Assert.ThrowsAsync<ClusterLogException>(() => consumer.CommitAsync(record, Cancelled));
            Assert.Equal(ErrorCode.StaleEpoch, error.Code);
            break;
        }

        Assert.Empty(Group.Commits);
    }

    [Fact]
    public async Task InstanceReplaced_EndsTheConsumerInWords()
    {
        await ProduceAsync(60);
        var options = Options with { InstanceId = "one" };
        await using var first = Client.JoinGroup(options);
        await ReadAsync(first, 5);
        await using var second = NewClient().JoinGroup(options);
        await ReadAsync(second, 1);
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => ReadAsync(first, 100));
        Assert.Equal(ErrorCode.InstanceReplaced, error.Code);
        Assert.Empty(first.Assignment);
    }

    [Fact]
    public async Task Dispose_StaticMember_KeepsItsPlaceForItsNextLife()
    {
        await ProduceAsync(60);
        var options = Options with { InstanceId = "one" };
        await using (var first = Client.JoinGroup(options))
        {
            await ReadAsync(first, 20);
        }

        Assert.Empty(Group.Left);
        Assert.Single(Group.Members);
        await using var second = Client.JoinGroup(options);
        Assert.Equal(40, (await ReadAsync(second, 40)).Count);
        Assert.Single(Group.Members);
    }

    [Fact]
    public async Task Dispose_JoinedAndHasNotHeardOfIt_LeavesAllTheSame()
    {
        var consumer = Client.JoinGroup(Options);
        await Cluster.WaitUntilAsync(() => Group.Members.Count == 1);
        await consumer.DisposeAsync();
        Assert.Empty(Group.Members);
    }

    [Fact]
    public async Task CoordinatorIsSilent_ForASession_MemberStopsByItselfAndComesBack()
    {
        await ProduceAsync(6);
        var lost = new TaskCompletionSource();
        await using var consumer = NewClient().JoinGroup(Options with
        {
            SessionTimeout = TimeSpan.FromSeconds(6),
            OnLost = (_, _, _) =>
            {
                lost.TrySetResult();
                return Task.CompletedTask;
            },
        });
        Assert.Equal(6, (await ReadAsync(consumer, 6)).Count);
        var earlier = Group.Members[0].Id;
        Cluster.MoveCoordinator(0);
        await lost.Task;
        Assert.Empty(consumer.Assignment);

        // For the coordinator it has lived on, as with a new leader that gives everybody a whole session.
        Cluster.MoveCoordinator(2);
        await ProduceAsync(6, first: 6);
        Assert.Equal(6, (await ReadAsync(consumer, 6)).Min(Value));
        Assert.Equal([earlier], Group.Left);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Process_StandsStillForASession_BeginsNoRecordOfWhatItHad(bool usesHandler)
    {
        await ProduceAsync(100, partitions: 1);
        var time = new JumpingTime();
        await using var client = Cluster.CreateClient(time: time);
        await using var consumer = client.JoinGroup(Options with { CommitMode = CommitMode.Manual });
        var offsets = new List<long>();
        using var enough = new CancellationTokenSource();
        if (usesHandler)
        {
            await consumer.ConsumeAsync((record, _) => Task.FromResult(Take(record)), cancellationToken: enough.Token);
        }
        else
        {
            await foreach (var record in consumer.ConsumeAsync(Cancelled))
            {
                if (!Take(record))
                {
                    break;
                }
            }
        }

        // Nothing was committed, so the next grant begins at the first record; the earlier one has given none after the pause.
        Assert.Equal([0, 1, 2, 3, 4, 0], offsets.Take(6));

        bool Take(ConsumedRecord record)
        {
            offsets.Add(record.Offset.Value);
            if (offsets.Count == 5)
            {
                time.Jump(consumer.Options.SessionTimeout);
            }
            else if (offsets.Count == 6)
            {
                enough.Cancel();
            }

            return offsets.Count < 6;
        }
    }

    [Fact]
    public async Task Join_NobodyIsThere_FailsWhenTheRequestTimeoutHasPassed()
    {
        Cluster.MoveCoordinator(0);
        await using var consumer = NewClient(requestTimeout: TimeSpan.FromMilliseconds(200)).JoinGroup(Options);
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => ReadAsync(consumer, 1));
        Assert.Equal(ErrorCode.LeaderNotAvailable, error.Code);
    }
}
