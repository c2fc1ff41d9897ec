using System.Text.Json.Nodes;
using ClusterLog.Broker.Controllers.Auditing;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Services;

public sealed class AuditTests
{
    private const string Audit = "__audit";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public void Record_FloodOfDenials_IsCoalescedAndLeavesRoomForChanges()
    {
        var options = new BrokerOptions { Audit = { Enabled = true, EventsBufferedMax = 10 } };
        long dropped = 0;
        var buffers = Array.ConvertAll(
            Enum.GetValues<AuditCategory>(), one => new AuditBuffer(one, options, count => dropped += count, TimeProvider.System, NullLogger.Instance));
        var (log, caller) = (new AuditLog(true, buffers), new Caller(null, null!, default));
        var denials = buffers[(int)AuditCategory.Denial];

        Parallel.For(0, 5000, _ => log.Record(caller, "Fetch", "topic:t", AuditOutcome.Denied));
        denials.EndWindow();
        Assert.Equal(["1", "4999"], Drain(denials, "count"));

        Parallel.For(0, 5000, i => log.Record(caller, AuditLog.Login, $"user:{i}", AuditOutcome.Failed));
        log.Record(caller, "DeleteTopic", "topic:a\e\nb" + new string('x', 4000), AuditOutcome.Succeeded);
        Assert.Equal((10, 4990), (Drain(denials, "count").Count(), dropped));
        Assert.Equal([@"topic:a\u001b\nb".PadRight(300, 'x')], Drain(buffers[(int)AuditCategory.Change], "resource"));
    }

    [Fact(Timeout = 120_000)]
    public async Task Topic_AttemptsToChangeIt_FailAndAreRecordedAcrossAFailover()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled, static options => options.Audit.Enabled = true);
        await using var client = cluster.CreateClient();
        var admin = client.Admin;
        await RejectedAsync(admin.CreateTopicAsync(Audit, new(), Cancelled));
        await admin.CreateTopicAsync("t", new(), Cancelled);
        while (cluster.Running.Any(static broker => broker.Metadata.Snapshot.Topics.GetValueOrDefault(Audit)?.Config.RetentionBytes != 1L << 30))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Cancelled);
        }

        await RejectedAsync(admin.DeleteTopicAsync(Audit, Cancelled));
        await RejectedAsync(admin.AlterTopicAsync(Audit, new Dictionary<string, string> { ["retention.bytes"] = "1" }, Cancelled));
        await RejectedAsync(admin.TrimTopicAsync(Audit, StartPosition.Latest, 0, Cancelled));
        await RejectedAsync(admin.CreateSubscriptionAsync("s", Audit, new(), Cancelled));
        var deadLetters = new Dictionary<string, string> { ["dead.letter.topic"] = Audit };
        await RejectedAsync(admin.CreateSubscriptionAsync("d", "t", new() { Settings = deadLetters }, Cancelled));
        foreach (var broker in cluster.Running)
        {
            await using var raw = await RawClient.OpenAsync(broker.ClientEndPoint, Cancelled);
            Assert.Equal(AuditLog.ReadOnly, (await raw.TryAskAsync(RawFrames.Produce(Audit, 0, RawFrames.Batch("forged")))).Failure.Message);
        }

        Assert.Single(await admin.ListTopicsAsync(Cancelled));
        await cluster.StopBrokerAsync(1);
        await admin.DeleteTopicAsync("t", Cancelled);

        List<string> missing =
        [
            "CreateTopic topic:__audit failed", "CreateTopic topic:t succeeded", "DeleteTopic topic:__audit failed",
            "AlterTopic topic:__audit failed", "TrimPartition topic:__audit failed", "CreateSubscription subscription:d failed",
            "DeleteTopic topic:t succeeded", .. Enumerable.Repeat("Produce topic:__audit denied", 3),
        ];
        await client.ConsumeAsync(new ConsumeOptions { Topic = Audit }, Cancelled)
            .Select(static record => JsonNode.Parse(record.Value!.Value.Span)!)
            .FirstAsync(json => missing.Remove($"{json["action"]} {json["resource"]} {json["outcome"]}") && missing.Count == 0, Cancelled);
    }

    private static async Task RejectedAsync(Task request) =>
        Assert.False((await Assert.ThrowsAsync<ClusterLogException>(() => request)).IsTransient);

    private static IEnumerable<string> Drain(AuditBuffer buffer, string field)
    {
        while (buffer.TryTake(out var record))
        {
            yield return $"{JsonNode.Parse(record.Json)![field]}";
        }
    }
}
