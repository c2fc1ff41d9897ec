using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Shares;
using ClusterLog.Kafka.Tests.Groups;
using ClusterLog.Kafka.Tests.Wire;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using static ClusterLog.Kafka.Shares.AcknowledgeType;
using static ClusterLog.Kafka.Tests.Shares.RawShareMember;

namespace ClusterLog.Kafka.Tests.Shares;

public sealed class ShareWireTests(SingleBroker cluster)
{
    [Fact]
    public async Task Session_ChecksItsEpoch()
    {
        var queue = await CreateQueueAsync(cluster);
        using var member = new RawShareMember(cluster, queue, [queue]);
        var open = member.NextFetch() with { MaxWaitMs = 0 };
        ShareTopic[] acknowledging = [new(member.Topics[0].Id, [new(0, [new(0, 0, [Accept])])])];

        Assert.Equal(KafkaError.ShareSessionNotFound, (await member.AskAsync(open with { Epoch = 1 })).Error);
        Assert.Equal(KafkaError.InvalidRequest, (await member.AskAsync(open with { Topics = acknowledging })).Error);
        Assert.Equal(KafkaError.InvalidRequest, (await member.AskAsync(open with { Member = "" })).Error);
        Assert.Equal(KafkaError.InvalidRequest, (await member.AskAsync(open with { Renews = true })).Error);
        Assert.Equal(KafkaError.None, (await member.AskAsync(open)).Error);
        Assert.Equal(KafkaError.InvalidShareSessionEpoch, (await member.AskAsync(open with { Epoch = 2 })).Error);
        Assert.Equal(KafkaError.InvalidShareSessionEpoch, (await member.SendAsync([], epoch: 0)).Error);
        Assert.Equal(KafkaError.None, (await member.SendAsync([], epoch: 1)).Error);
        Assert.Equal(KafkaError.None, (await member.AskAsync(open with { Epoch = -1 })).Error);
        Assert.Equal(KafkaError.ShareSessionNotFound, (await member.SendAsync([], epoch: 2)).Error);
    }

    [Fact]
    public async Task Acknowledge_HasATypePerOffset_AndItsOwnErrorInAFetch()
    {
        var queue = await FillAsync(5);
        using var member = new RawShareMember(cluster, queue, [queue]);
        Assert.Equal("0:1 1:1 2:1 3:1", await member.FetchAsync(recordsMax: 4));

        // Offset 4 is not held. The others are settled all the same, before the fetch.
        var response = await member.AskAsync(
            member.NextFetch(new(0, 3, [Accept, Release, Gap, Release]), new(4, 4, [Accept])));

        var partition = response.Topics.Single().Partitions.Single();
        Assert.Equal((KafkaError.None, KafkaError.InvalidRecordState), (partition.Error, partition.AcknowledgeError));
        Assert.Equal(("1:2 3:2 4:1", 30_000), (Describe(response), response.LockMs));
        Assert.Equal(KafkaError.InvalidRecordState, await member.AcknowledgeAsync(0, 0, Accept));
        Assert.Equal(KafkaError.InvalidRequest, await member.AcknowledgeAsync(1, 3, Accept, Accept));
        Assert.Equal(KafkaError.None, await member.AcknowledgeAsync(3, 4, Accept));
    }

    [Fact]
    public async Task ClosedSession_AndDroppedConnection_ReleaseTheirRecords()
    {
        var queue = await FillAsync(3, "lease=1h");
        using var closing = new RawShareMember(cluster, queue, [queue]);
        using var dropping = new RawShareMember(cluster, queue, [queue]);
        using var last = new RawShareMember(cluster, queue, [queue]);
        await closing.FetchAsync();

        await closing.SendAsync([new(0, 0, [Accept])], epoch: -1);
        Assert.Equal("1:2", await dropping.FetchAsync(recordsMax: 1));
        Assert.Equal("2:2", await dropping.FetchAsync(recordsMax: 1));
        await dropping.Client.SendAsync(dropping.NextFetch());
        dropping.Client.Dispose();

        Assert.Equal("1:3", await last.FetchAsync(recordsMax: 1));
        Assert.Equal("2:3", await last.FetchAsync(recordsMax: 1));
    }

    [Fact]
    public async Task Session_IsFoundFromAnotherConnection_AndKeepsItsRecordsWhenReopened()
    {
        var queue = await FillAsync(2, "lease=1h");
        using var first = new RawShareMember(cluster, queue, [queue]);
        using var second = new RawShareMember(cluster, queue, [queue]) { Id = first.Id };
        await first.FetchAsync();

        (second.Epoch, first.Epoch) = (first.Epoch, 0);
        Assert.Equal(KafkaError.None, await second.AcknowledgeAsync(0, 0, Accept));
        Assert.Equal("", await first.FetchReadyAsync());
        Assert.Equal(KafkaError.None, await first.AcknowledgeAsync(1, 1, Accept));
    }

    [Fact]
    public async Task ExpiredLock_CannotBeAcknowledged_AndRenewalUsesTheCurrentDuration()
    {
        var queue = await FillAsync(2, "lease=1h");
        using var slow = new RawShareMember(cluster, queue, [queue]);
        using var other = new RawShareMember(cluster, queue, [queue]);
        await slow.FetchAsync();
        var settings = new Dictionary<string, string> { ["lease"] = "20ms" };
        await cluster.Native.Admin.AlterSubscriptionAsync(queue, settings, Cancelled);

        var renewed = await slow.SendAsync([new(1, 1, [Renew])], renews: true);

        Assert.Equal((KafkaError.None, 20), (renewed.Topics[0].Partitions[0].Error, renewed.LockMs));
        Assert.StartsWith("1:", await other.FetchAsync(), StringComparison.Ordinal);
        Assert.Equal(KafkaError.InvalidRecordState, await slow.AcknowledgeAsync(1, 1, Accept));
        Assert.Equal(KafkaError.None, await slow.AcknowledgeAsync(0, 0, Accept));
    }

    [Fact]
    public async Task Fetch_StopsAtTheInFlightLimit_UntilRecordsAreAcknowledged()
    {
        var queue = await FillAsync(3, "in.flight.max=2");
        using var member = new RawShareMember(cluster, queue, [queue]);

        Assert.Equal("0:1 1:1", await member.FetchAsync());
        Assert.Equal("", await member.FetchReadyAsync());
        Assert.Equal("2:1", Describe(await member.AskAsync(member.NextFetch(new AcknowledgedRange(0, 1, [Accept])))));
    }

    [Fact]
    public async Task Fetch_CountsDecompressedBytes_AndGivesBackWhatDoesNotFit()
    {
        var queue = await CreateQueueAsync(cluster, "lease=1h");
        await using var producer = cluster.Native.CreateProducer(new() { Compression = CompressionType.Zstd });
        for (var i = 0; i < 3; i++)
        {
            await producer.ProduceAsync(new(queue, new byte[100_000]), Cancelled);
        }

        using var member = new RawShareMember(cluster, queue, [queue]);
        Assert.Equal("", Describe(await member.AskAsync(member.NextFetch() with { MaxBytes = 0, MaxWaitMs = 0 })));
        Assert.Equal("0:1", Describe(await member.AskAsync(member.NextFetch() with { MaxBytes = 50_000 })));
        Assert.Equal("1:1 2:1", await member.FetchAsync());
    }

    [Fact]
    public async Task Fetch_OfSeveralTopics_KeepsTheRecordLimit_AndStrandsNoLease()
    {
        var (group, topics) = (NewName(), new[] { await cluster.CreateTopicAsync(), await cluster.CreateTopicAsync() });
        using var coordinator = await RawShareGroup.OpenAsync(cluster, group);
        await coordinator.UntilAssignedAsync(partitions: 2, topics);
        using var member = new RawShareMember(cluster, group, topics);
        for (var round = 0; round < 10; round++)
        {
            var waiting = member.FetchAsync(recordsMax: 2);
            await Task.WhenAll(topics.Select(topic => ProduceAsync(topic, count: 1 + (round % 2))));
            for (var left = 2 + (2 * (round % 2)); left > 0;)
            {
                var records = (await waiting).Split(' ');
                Assert.InRange(records.Length, 1, 2);
                Assert.All(records, record => Assert.EndsWith(":1", record, StringComparison.Ordinal));
                waiting = (left -= records.Length) > 0 ? member.FetchAsync(recordsMax: 2) : waiting;
            }
        }

        Assert.Equal("", await member.FetchReadyAsync());
    }

    [Fact]
    public async Task Fetch_ReportsEachPartitionsError_AlsoForARecreatedTopic()
    {
        var (queue, unsubscribed) = (await FillAsync(1), await cluster.CreateTopicAsync());
        using var member = new RawShareMember(cluster, queue, [queue, unsubscribed]);
        ShareTopic[] unknown = [new(Guid.NewGuid(), [new(0, [])]), new(member.Topics[0].Id, [new(7, [])])];

        var response = await member.AskAsync(member.NextFetch() with { Topics = [.. member.Topics, .. unknown] });

        Assert.Equal("0:1", Describe(response));
        Assert.Equal(
            [0, 3, 3, (int)KafkaError.UnknownTopicId],
            response.Topics.SelectMany(topic => topic.Partitions).Select(partition => (int)partition.Error));

        await cluster.Native.Admin.DeleteTopicAsync(queue, Cancelled);
        await cluster.Native.Admin.CreateTopicAsync(queue, 1, cancellationToken: Cancelled);
        Assert.Equal(KafkaError.UnknownTopicId, await member.AcknowledgeAsync(0, 0, Accept));
    }

    /// <summary>Mutated frames rarely get as far as an open session and a known topic.</summary>
    [Fact]
    public async Task RandomRequests_InAnOpenSession_CauseNoInternalError()
    {
        var queue = await FillAsync(50, "failures.max=0");
        using var member = new RawShareMember(cluster, queue, [queue]);
        var (random, acquired) = (new Random(1), 0);
        await member.FetchAsync(recordsMax: 1);
        for (var i = 0; i < 200; i++)
        {
            var sample = (ShareFetchRequest)Samples.Of(typeof(ShareFetchRequest), random);
            var response = await member.AskAsync(member.NextFetch() with
            {
                MaxWaitMs = Math.Min(0, sample.MaxWaitMs),
                MaxBytes = sample.MaxBytes,
                MaxRecords = Math.Min(2, sample.MaxRecords),
                Topics = Array.ConvertAll(sample.Topics, topic => topic with { Id = member.Topics[0].Id }),
            });
            var partitions = response.Topics.SelectMany(topic => topic.Partitions).ToList();
            Assert.Equal(KafkaError.None, response.Error);
            Assert.DoesNotContain(
                KafkaError.UnknownServerError, partitions.SelectMany(one => new[] { one.Error, one.AcknowledgeError }));
            acquired += partitions.Sum(one => one.Acquired.Length);
        }

        Assert.NotEqual(0, acquired);
    }

    private async Task<string> FillAsync(int count, params string[] settings)
    {
        var queue = await CreateQueueAsync(cluster, settings);
        await ProduceAsync(queue, count);
        return queue;
    }

    private async Task ProduceAsync(string topic, int count)
    {
        using var client = cluster.Connect();
        var response = await client.AskAsync<ProduceResponse>(RawClient.Produce(topic, RawClient.Batch(count)));
        Assert.Equal(KafkaError.None, response.Topics[0].Partitions[0].Error);
    }
}
