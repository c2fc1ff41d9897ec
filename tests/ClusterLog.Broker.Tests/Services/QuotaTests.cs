using System.Net;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Native;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Services;

public sealed class QuotaTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public void Usage_InDebt_SurvivesReconnectsAndRefillsToOneSecond()
    {
        var time = new HandTime();
        var table = new UsageTable(time);
        var usage = table.TryConnect("a", 1)!;
        usage.Produced.Rate = 100;
        usage.Produced.Spend(350);
        Assert.Null(table.TryConnect("a", 1));
        table.Disconnect(usage);
        Parallel.For(0, 200, i => table.Disconnect(table.TryConnect($"{i}", 1)!));

        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(1500, table.TryConnect("a", 1)!.Produced.DebtMs);
        time.Advance(TimeSpan.FromHours(1));
        usage.Produced.Spend(110);
        Assert.Equal(100, usage.Produced.DebtMs);
    }

    [Fact(Timeout = 120_000)]
    public async Task Requests_OverEachQuota_AreRejectedWithRetryAfter()
    {
        await using var cluster = await StartAsync();
        await using var client = cluster.CreateClient();
        await using var raw = await RawClient.OpenAsync(cluster[1].ClientEndPoint, Cancelled);
        var (produce, fetch) = (RawFrames.Produce("t", 0, RawFrames.Batch(new string('x', 5000))), RawFrames.Fetch("t", 0, 0));

        await client.Admin.Security.SetQuotaAsync("*", new(ProduceBytesPerSecond: 1, FetchBytesPerSecond: 1), Cancelled);
        Assert.Equal(ErrorCode.None, (await raw.TryAskAsync(produce)).Error);
        AssertRejected("1 produced bytes", await raw.TryAskAsync(produce));
        Assert.Equal(ErrorCode.None, (await raw.TryAskAsync(fetch)).Error);
        AssertRejected("1 fetched bytes", await raw.TryAskAsync(fetch));

        await client.Admin.Security.SetQuotaAsync("*", new(0, 0, RequestsPerSecond: 1, Connections: 1), Cancelled);
        var reply = await raw.TryAskAsync(produce);
        while (reply.Error == ErrorCode.None)
        {
            reply = await raw.TryAskAsync(produce);
        }

        AssertRejected("1 requests", reply);
        Assert.NotEqual(ErrorCode.TooManyRequests, (await raw.TryAskAsync(new FindCoordinatorRequest("g", 0))).Error);
        await using var extra = await RawClient.OpenAsync(cluster[1].ClientEndPoint, Cancelled);
        AssertRejected("1 connections", await extra.TryAskAsync(fetch));
        Assert.Empty(await extra.ReceiveUntilClosedAsync());

        await using var posing = await RawClient.ConnectAsync(cluster[1].ClientEndPoint, Cancelled);
        await posing.TryAskAsync(new HandshakeRequest(GatewayName.For(IPAddress.Loopback), "1.0"));
        AssertRejected("1 connections", await posing.TryAskAsync(fetch));
    }

    [Fact]
    public void ConnectInternal_UsesNoConnection_AndKeepsTheUsersRates()
    {
        var table = new UsageTable(new HandTime());
        var usage = table.ConnectInternal("a");
        Parallel.For(0, 200, i => table.Disconnect(table.TryConnect($"{i}", 1)!));

        Assert.Same(usage, table.TryConnect("a", 1));
        table.Disconnect(usage, isCounted: false);
        Assert.Null(table.TryConnect("a", 1));
    }

    [Fact]
    public void ClassOf_WhatKeepsSessionsAndLeases_IsEssential()
    {
        ApiKey[] essential =
        [
            ApiKey.FindCoordinator, ApiKey.GroupHeartbeat, ApiKey.CommitOffsets, ApiKey.LeaveGroup, ApiKey.Settle,
            ApiKey.WatchMetadata, ApiKey.AlterSecurity, ApiKey.EndTransaction,
        ];
        ApiKey[] reads = [ApiKey.Fetch, ApiKey.Receive, ApiKey.Peek, ApiKey.Get];
        Assert.All(essential, static api => Assert.Equal(QuotaClass.Essential, ApiQuotas.ClassOf(api)));
        Assert.All(reads, static api => Assert.Equal(QuotaClass.Fetch, ApiQuotas.ClassOf(api)));
        Assert.Null(ApiQuotas.ClassOf(ApiKey.Authenticate));
    }

    [Fact(Timeout = 120_000)]
    [Trait("Category", "Sweep")]
    public async Task ProducerAndGroup_OverQuota_DeliverEveryRecordOnceAndInOrder()
    {
        await using var cluster = await StartAsync();
        await using var admin = cluster.CreateClient();
        await admin.Admin.Security.CreateUserAsync("bob", "a long password", null, Cancelled);
        await admin.Admin.Security.SetQuotaAsync("bob", new(100_000, 100_000, 50), Cancelled);
        await using var client = new ClusterLogClient(new()
        {
            Bootstrap = admin.Options.Bootstrap,
            Credentials = new() { User = "bob", Password = "a long password" },
        });
        await using var producer = client.CreateProducer(new() { BatchBytesMax = 8192 });
        for (var i = 0; i < 220; i++)
        {
            await producer.EnqueueAsync(new("t", Enumerable.Repeat((byte)i, 1000).ToArray()), null, Cancelled);
        }

        await producer.FlushAsync(Cancelled);
        await using var member = client.JoinGroup(new() { Group = "g", Topics = ["t"] });
        var read = member.ConsumeAsync(Cancelled).Select(static record => (int)record.Value!.Value.Span[0]).Take(220);
        Assert.Equal(Enumerable.Range(0, 220), await read.ToListAsync(Cancelled));
    }

    private static async Task<TestCluster> StartAsync()
    {
        var cluster = await TestCluster.StartAsync(1, Cancelled, static options => options.Authentication.Mode = AuthenticationMode.Optional);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Security, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", new() { Partitions = 1 }, Cancelled);
        return cluster;
    }

    private static void AssertRejected(string limit, RawReply reply)
    {
        Assert.Equal(ErrorCode.TooManyRequests, reply.Error);
        Assert.Contains($"quota of {limit}", reply.Failure.Message, StringComparison.Ordinal);
        Assert.InRange(reply.Failure.RetryAfterMs, 100, 2000);
    }
}
