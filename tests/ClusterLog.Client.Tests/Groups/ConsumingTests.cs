using System.Text.RegularExpressions;
using ClusterLog.Client.Testing.Tests;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Groups;

/// <summary>One member: what it reads, what it commits, and how it is led.</summary>
public sealed class ConsumingTests : GroupTest
{
    [Fact]
    public async Task Consume_OneMember_GetsEveryRecordOnceAndCommitsBehindTheLast()
    {
        await ProduceAsync(600);
        await using (var consumer = Client.JoinGroup(Options))
        {
            AssertOnceInOrder(await ReadAsync(consumer, 600), 600);
        }

        Assert.All(Enumerable.Range(0, Partitions), partition => Assert.Equal(100, Group.OffsetOf(Id(partition))));
        Assert.Single(Group.Left);
    }

    [Fact]
    public async Task Consume_OnlyMemberOfANewGroup_LogsItsCommittedOffsets()
    {
        await ProduceAsync(1, partitions: 1);
        using var log = new RecordingLoggers();
        await using var client = Cluster.CreateClient(loggers: log);
        await using (var consumer = client.JoinGroup(Options))
        {
            await ReadAsync(consumer, 1);
        }

        Assert.Contains(log.Messages, message => Regex.IsMatch(
            message, @"Group g: assigned t/0 at epoch \d+ \(committed offset: none\)\.$"));
        Assert.Contains(log.Messages, static message =>
            message.EndsWith("Group g: released t/0 (committed offset: 1).", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Consume_Automatically_CommitsWhatWasProcessedAndNeverMore()
    {
        await ProduceAsync(20, partitions: 1);
        await using var consumer = Client.JoinGroup(Options);
        await foreach (var record in consumer.ConsumeAsync(Cancelled))
        {
            if (record.Offset.Value == 10)
            {
                // The intervals go on while the application has this record.
                await Cluster.WaitUntilAsync(() => Group.OffsetOf(Id(0)) == 10);
                break;
            }
        }

        await consumer.DisposeAsync();
        Assert.Equal(10, Group.OffsetOf(Id(0)));
    }

    [Fact]
    public async Task Consume_LeftByAnException_GivesTheRecordAgain()
    {
        await ProduceAsync(20, partitions: 1);
        await using var consumer = Client.JoinGroup(Options);
        await Assert.ThrowsAsync<InvalidOperationException>(async () =>
        {
            await foreach (var record in consumer.ConsumeAsync(Cancelled))
            {
                if (record.Offset.Value == 7)
                {
                    throw new InvalidOperationException();
                }
            }
        });
        Assert.Equal(7, (await ReadAsync(consumer, 5))[0].Offset.Value);
        Assert.Equal(12, (await ReadAsync(consumer, 1))[0].Offset.Value);
    }

    [Fact]
    public async Task Consume_CancelledWhileWaiting_LeavesNothingOut()
    {
        await ProduceAsync(10, partitions: 1);
        await using var consumer = Client.JoinGroup(Options);
        using var cancel = new CancellationTokenSource();
        var seen = 0;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (var record in consumer.ConsumeAsync(cancel.Token))
            {
                if (++seen == 10)
                {
                    await cancel.CancelAsync();
                }
            }
        });
        await ProduceAsync(10, first: 10, partitions: 1);
        Assert.Equal(Enumerable.Range(10, 10), (await ReadAsync(consumer, 10)).Select(Value));
    }

    [Theory]
    [InlineData(OffsetResetPolicy.Earliest)]
    [InlineData(OffsetResetPolicy.Latest)]
    public async Task Consume_NothingCommitted_BeginsByPolicyAndAnotherMemberGoesOnThere(OffsetResetPolicy policy)
    {
        await ProduceAsync(10, partitions: 1);
        await using (var first = Client.JoinGroup(Options with { WhenNotCommitted = policy }))
        {
            await Cluster.WaitUntilAsync(() => first.Assignment.Count == Partitions && first.Assignment.All(static part => part.Position is not null));
        }

        // What comes while nobody is there is not missed by those who began behind the last record.
        await ProduceAsync(10, first: 10, partitions: 1);
        await using var second = Client.JoinGroup(Options with { WhenNotCommitted = policy });
        Assert.Equal(policy == OffsetResetPolicy.Latest ? 10 : 0, Value((await ReadAsync(second, 1))[0]));
    }

    [Fact]
    public async Task Consume_NothingCommittedAndThatIsToFail_Fails()
    {
        await using var consumer = Client.JoinGroup(Options with { WhenNotCommitted = OffsetResetPolicy.Fail });
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => ReadAsync(consumer, 1));
        Assert.Equal(ErrorCode.OffsetOutOfRange, error.Code);
        Assert.Contains("'g' has no committed offset for t/", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Consume_BeforeProcessing_CommitsBeforeTheRecordIsHandedOutAndLeavesNoneOutInOrder()
    {
        await ProduceAsync(20, partitions: 1);
        var options = Options with { CommitMode = CommitMode.BeforeProcessing };
        await using (var consumer = Client.JoinGroup(options))
        {
            await foreach (var record in consumer.ConsumeAsync(Cancelled))
            {
                Assert.True(Group.OffsetOf(Id(0)) > record.Offset.Value);
                if (record.Offset.Value == 5)
                {
                    break;
                }
            }
        }

        Assert.Equal(6, Group.OffsetOf(Id(0)));
        await using var next = Client.JoinGroup(options);
        Assert.Equal(6, (await ReadAsync(next, 1))[0].Offset.Value);
    }

    [Fact]
    public async Task Commit_ByHand_KeepsThatAndNothingElse()
    {
        await ProduceAsync(20, partitions: 1);
        await using var consumer = Client.JoinGroup(Options with { CommitMode = CommitMode.Manual });
        await foreach (var record in consumer.ConsumeAsync(Cancelled))
        {
            if (record.Offset.Value == 4)
            {
                await consumer.CommitAsync(record, Cancelled);
                Assert.Equal(5, Group.OffsetOf(Id(0)));
            }

            if (record.Offset.Value == 9)
            {
                var beyond = new Dictionary<TopicPartition, Offset> { [Id(0)] = new(11) };
                await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => consumer.CommitAsync(beyond, Cancelled));
                break;
            }
        }

        await consumer.DisposeAsync();
        Assert.Equal(5, Group.OffsetOf(Id(0)));
        Assert.Single(Group.Commits);
    }

    [Fact]
    public async Task Seek_BackAndForth_GoesOnThere()
    {
        await ProduceAsync(30, partitions: 1);
        await using var consumer = Client.JoinGroup(Options);
        Assert.Equal(9, (await ReadAsync(consumer, 10))[^1].Offset.Value);
        Assert.True(consumer.Seek(Id(0), StartPosition.AtOffset(3)));
        Assert.Equal([3L, 4], (await ReadAsync(consumer, 2)).Select(static record => record.Offset.Value));
        Assert.Equal(5, Group.OffsetOf(Id(0)));
        Assert.True(consumer.Seek(Id(0), StartPosition.Latest));
        var reading = ReadAsync(consumer, 1);
        await Cluster.WaitUntilAsync(() => consumer.Assignment[0].Position == new Offset(30));
        await ProduceAsync(1, first: 30, partitions: 1);
        Assert.Equal(30, (await reading)[0].Offset.Value);
        Assert.False(consumer.Seek(Id(77), StartPosition.Earliest));
    }

    [Fact]
    public async Task Pause_OnePartition_OthersGoOnAndItGoesOnWhereItWas()
    {
        await ProduceAsync(60);
        await using var consumer = Client.JoinGroup(Options);
        await Cluster.WaitUntilAsync(() => consumer.Assignment.Count == Partitions);
        Assert.True(consumer.Pause(Id(2)));
        Assert.DoesNotContain(Id(2), (await ReadAsync(consumer, 50)).Select(static record => record.Partition));
        Assert.True(consumer.Assignment[2].IsPaused);
        Assert.True(consumer.Resume(Id(2)));
        Assert.All(await ReadAsync(consumer, 10), static record => Assert.Equal(Id(2), record.Partition));
        Assert.All(consumer.Assignment, static partition =>
            Assert.Equal((new Offset(10), new Offset(10), 0), (partition.Position, partition.HighWatermark, partition.Lag)));
    }

    [Fact]
    public async Task Consume_ByPattern_GetsTopicsThatComeLater()
    {
        await using var consumer = Client.JoinGroup(Options with { Topics = [], TopicPattern = "late*" });
        var reading = ReadAsync(consumer, 3);
        await Cluster.WaitUntilAsync(() => Group.Members.Count == 1);
        Cluster.AddTopic("later", 1);
        await using var producer = Client.CreateProducer();
        for (var i = 0; i < 3; i++)
        {
            await producer.ProduceAsync(Support.Text.Record($"{i}", topic: "later"), Cancelled);
        }

        Assert.Equal([0, 1, 2], (await reading).Select(Value));
    }

    [Fact]
    public async Task Dispose_WhileSomebodyReads_EndsTheEnumerationInOrder()
    {
        await ProduceAsync(5, partitions: 1);
        var consumer = Client.JoinGroup(Options);
        var seen = 0;
        var reading = Task.Run(
            async () =>
            {
                await foreach (var record in consumer.ConsumeAsync(Cancelled))
                {
                    seen++;
                }
            },
            Cancelled);
        await Cluster.WaitUntilAsync(() => Group.OffsetOf(Id(0)) == 5);
        await consumer.DisposeAsync();
        await reading;
        Assert.Equal(5, seen);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => ReadAsync(consumer, 1));
    }

    [Fact]
    public async Task Consume_TwiceAtATime_IsRefused()
    {
        await using var consumer = Client.JoinGroup(Options);
        var reading = ReadAsync(consumer, 1);
        await Assert.ThrowsAsync<InvalidOperationException>(() => ReadAsync(consumer, 1));
        await ProduceAsync(1);
        Assert.Single(await reading);
    }
}
