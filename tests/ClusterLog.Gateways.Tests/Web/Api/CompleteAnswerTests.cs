using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

/// <summary>Searches tell all that they can, and say what they leave out.</summary>
public sealed class CompleteAnswerTests(SecureCluster secure)
{
    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task Search_BehindAnOpenTransaction_SaysSoInTheApiAndTheConsole()
    {
        const string Warning = "The result is incomplete: an open transaction holds back held/0 from offset 0.";
        await _admin.OkAsync("POST topics", "{'name':'held','partitions':1}");
        Assert.Empty((await _admin.OkAsync("GET topics/held/search")).Headers.Warning);
        await using var client = secure.ConnectAdmin();
        await using var producer = client.CreateTransactionalProducer("held");
        await using var transaction = await producer.BeginTransactionAsync(WebCluster.Cancellation);
        await transaction.ProduceAsync(new("held", "open"u8.ToArray()), WebCluster.Cancellation);
        await _admin.OkAsync("POST topics/held/records", "{'records':[{'value':1}]}");

        var found = await _admin.OkAsync("GET topics/held/search?progress=true");

        found.Has("progress/total", "0").Has("progress/heldBack", "2");
        Assert.Equal($"\"{Warning}\"", Assert.Single(found.Headers.Warning).Text);
        var renderer = new PageRenderer(secure.Cluster.Services, WebCluster.UntilAsync);
        var (html, _) = await renderer.RenderAsync("admin", secure.AdminPassword, "/topics/view?name=held", "searched");
        Assert.Contains(Warning, html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Search_LongCondition_WorksUpToTheLimitWhichTheErrorNames()
    {
        await _admin.OkAsync("POST topics", "{'name':'long.where','partitions':1}");
        await _admin.OkAsync("POST topics/long.where/records", "{'records':[{'key':'k','value':1}]}");

        // Each of these characters takes nine bytes in a URL.
        (await SearchAsync($"key <> '{new string('日', 4_087)}'")).Has("key", "k");
        var refused = await SearchAsync($"key <> '{new string('a', 20_000)}'");

        refused.IsProblem(400, "InvalidArgument");
        Assert.Contains("at most 4096 characters; found 20009", refused.Text, StringComparison.Ordinal);

        Task<Reply> SearchAsync(string where) =>
            _admin.SendAsync($"GET topics/long.where/search?where={Uri.EscapeDataString(where)}");
    }
}
