using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Replication.Shards;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace ClusterLog.Gateways.Tests.Web.Safety;

public sealed class OpenClusterTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task ForeignHostOrOrigin_IsRefusedExceptByHealthAndMetrics()
    {
        await using var cluster = await WebCluster.StartAsync(1, static options => options.Web.AllowedHosts = "log.example, *.logs.example");
        foreach (var (header, value) in ((string, string)[])
        [
            ("Host", "other.example"), ("Host", "localhost.other.example"), ("Host", "blogs.example"), ("Origin", "http://other.example"),
            ("Origin", "http://127.0.0.1:1"), ("Origin", "null"), ("Sec-Fetch-Site", "same-site"), ("Sec-Fetch-Site", "cross-site"),
        ])
        {
            var page = cluster.Connect().With(header, value);
            (await page.SendAsync("POST topics", "{'name':'x'}")).IsProblem(403, "Forbidden");
            foreach (var request in (string[])["GET topics", "GET /", "GET /_blazor", "POST /_blazor/negotiate", "POST /login", "OPTIONS topics"])
            {
                (await page.SendAsync(request)).IsProblem(403, "Forbidden");
            }

            await page.OkAsync("GET /health/live");
            await page.OkAsync("GET /metrics");
        }

        foreach (var host in (string[])["localhost:1", "[::1]:1", "LOG.example", "a.logs.example"])
        {
            (await cluster.Connect().With("Host", host).With("Origin", $"https://{host}").OkAsync("GET topics")).Has("items", "");
        }

        var link = cluster.Connect().With("Sec-Fetch-Site", "cross-site").With("Sec-Fetch-Dest", "document");
        Assert.Contains("script-src 'self';", Assert.Single((await link.OkAsync("GET /")).Headers.GetValues("Content-Security-Policy")));
        (await link.SendAsync("GET topics")).IsProblem(403, "Forbidden");
        var keys = cluster.Services.GetRequiredService<IOptions<KeyManagementOptions>>().Value;
        Assert.IsType<ClusterLog.Web.Safety.MemoryKeyRepository>(keys.XmlRepository);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task PagesAndApi_ForbidFraming()
    {
        await using var cluster = await WebCluster.StartAsync(1, static _ => { });
        foreach (var request in (string[])["GET /", "GET /topics", "GET topics"])
        {
            var headers = (await cluster.Connect().OkAsync(request)).Headers;
            var policy = Assert.Single(headers.GetValues("Content-Security-Policy"));
            Assert.Contains("frame-ancestors 'none'", policy.Split("; "));
            Assert.Equal("DENY", Assert.Single(headers.GetValues("X-Frame-Options")));
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Limits_Reached_LeaveHealthChecksWorking()
    {
        await using var cluster = await WebCluster.StartAsync(1, static options => (options.Limits.HttpConnectionsMax, options.Web.BodyBytesMax) = (12, 1024));
        var api = cluster.Connect();
        await api.OkAsync("POST topics", "{'name':'t'}");
        var tails = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => cluster.Connect().Http.GetStreamAsync("topics/t/tail", WebCluster.Cancellation)));

        var late = cluster.Connect();
        (await late.SendAsync("GET topics")).IsProblem(429, "TooManyRequests");
        await late.OkAsync("GET /health/live");
        await tails[0].DisposeAsync();
        await WebCluster.UntilAsync(async () => (await late.SendAsync("GET topics")).Status == 200);
        (await api.SendAsync("POST topics", $"{{'name':'{new string('x', 1024)}'}}")).IsProblem(413, "PayloadTooLarge");
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Produce_Unanswered_ReportsAnUnknownOutcome()
    {
        await using var cluster = await WebCluster.StartAsync(1, static options => options.Web.RequestTimeout = TimeSpan.FromSeconds(1));
        var api = cluster.Connect();
        await WebCluster.UntilAsync(async () => (await api.SendAsync("POST topics", "{'name':'t'}")).Status is 201 or 409);
        await WebCluster.UntilAsync(async () => (await ProduceAsync()).Status == 200);
        var (stalled, resume) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new SemaphoreSlim(0));
        var group = cluster.Brokers[0].Metadata.Snapshot.Topics["t"].Partitions[0].Group;
        var stall = Task.Run(() => cluster.Brokers[0].Shards.AskAsync(group, _ => stalled.TrySetResult() && resume.Wait(TimeSpan.FromMinutes(1))));
        await stalled.Task;

        var reply = await ProduceAsync();
        resume.Release();
        await stall;

        reply.IsProblem(504, "RequestTimedOut").Has("results/error/isOutcomeUnknown", "true");

        Task<Reply> ProduceAsync() => api.SendAsync("POST topics/t/records", "{'records':[{'value':1}]}");
    }
}
