using System.Text.Json;
using ClusterLog.Client.Testing.Brokers;
using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Server.Hosting;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class OperationsTests(SecureCluster secure)
{
    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task Settings_OfAnotherBroker_ShowChangesAndNoSecret()
    {
        // A busy broker can miss the short timeout of the poll, which is reported as transient.
        Reply reply = null!;
        await WebCluster.UntilAsync(async () =>
        {
            reply = await _admin.SendAsync("GET brokers/3/settings");
            return reply.Status != 503;
        });
        Assert.Equal(200, reply.Status);
        var settings = JsonElement.Parse(reply.Text).GetProperty("items").EnumerateArray().ToDictionary(
            static one => one.GetProperty("name").GetString()!,
            static one => (one.GetProperty("value").GetString(), one.GetProperty("isDefault").GetBoolean()));

        Assert.Equal(("3", false), settings["BrokerId"]);
        Assert.Equal(("7", true), settings["Backup.Keep"]);
        Assert.Equal(("(a secret)", false), settings["JoinToken"]);
        Assert.DoesNotContain(SecureCluster.JoinToken, reply.Text);
        (await _admin.SendAsync("GET brokers/9/settings")).IsProblem(404, "UnknownBroker");
    }

    [Fact]
    public async Task SecureCluster_ReportsItsModes_AndThatItHasNoBackup()
    {
        (await _admin.OkAsync("GET security")).Has("authentication", "required").Has("aclsEnforced", "true");
        var backups = (await _admin.OkAsync("GET backups")).Has("runs", "").Has("isScheduled", "false");
        Assert.StartsWith("No backup", backups["warnings"]);
    }

    [Fact]
    public async Task AccessKey_ShowsItsSecretOnlyWhenCreated()
    {
        var created = await _admin.OkAsync("POST access-keys", "{'user':'admin'}");
        var listed = await _admin.OkAsync("GET access-keys");

        Assert.Equal(40, created["secret"].Length);
        Assert.Contains(created["id"], listed["items/id"]);
        Assert.DoesNotContain(created["secret"], listed.Text);
        await _admin.OkAsync($"DELETE access-keys/{created["id"]}");
        (await _admin.SendAsync($"DELETE access-keys/{created["id"]}")).IsProblem(404, "UnknownUser");
    }

    [Fact]
    public async Task Push_ToAClosedPort_ReportsTheErrorUntilItIsChanged()
    {
        using var closed = new ReservedPort();
        await using var cluster = await WebCluster.StartAsync(1, options =>
        {
            options.Push.AllowedDestinations = $"127.0.0.1:{closed.Number}";
            GatewayHosting.AddTo(options);
        });
        var (api, url) = (cluster.Connect(), $"http://127.0.0.1:{closed.Number}/in");
        await api.OkAsync("POST topics", "{'name':'t'}");
        await api.OkAsync("POST subscriptions", "{'name':'s','topic':'t'}");
        (await api.SendAsync("PATCH subscriptions/s/push", "{}")).IsProblem(404, "UnknownSubscription");
        (await api.SendAsync("PUT subscriptions/s/push", "{'url':'nowhere'}")).IsProblem(400, "InvalidArgument");
        Assert.StartsWith("whsec_", (await api.OkAsync("PUT subscriptions/s/push", $"{{'url':'{url}'}}"))["secret"]);
        var secret = FindSecret();

        await api.OkAsync("PATCH subscriptions/s/push", "{'concurrency':2}");
        (await api.OkAsync("GET push"))
            .Has("items/options/concurrency", "2").Has("items/options/url", url).Has("items/state", "idle");
        Assert.Same(secret, FindSecret());

        await api.OkAsync("POST topics/t/records", "{'records':[{'value':1}]}");
        await WebCluster.UntilAsync(async () => (await api.OkAsync("GET push"))["items/state"] == "failing");

        // The error is stored separately from the failed attempt.
        await WebCluster.UntilAsync(async () => (await api.OkAsync("GET push"))["items/lastError"] != "null");
        Assert.Contains("refused", (await api.OkAsync("GET push"))["items/lastError"]);
        await api.OkAsync("DELETE subscriptions/s/push");
        (await api.OkAsync("GET push")).Has("items", "");
        (await api.OkAsync("GET security")).Has("authentication", "off").Has("aclsEnforced", "false");

        object? FindSecret() =>
            cluster.Brokers[0].Metadata.Snapshot.Catalog.Find(Protocol.Push.PushTarget.SecretKeyOf("s"));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Tiering_ReportsUploadedBytes_AndThenALostStore()
    {
        var store = "";
        await using var cluster = await WebCluster.StartAsync(1, options =>
        {
            options.TieredStorage.Location = store = Directory.CreateDirectory(options.DataDirectory + "-s3").FullName;
            (options.Storage.SegmentFlushBytes, options.Storage.SegmentFlushInterval) = (1, TimeSpan.Zero);
        });
        var api = cluster.Connect();
        await cluster.Brokers[0].WaitForFeatureLevelAsync(
            FeatureLevel.Operations, WebCluster.Cancellation);
        await api.OkAsync("POST topics", "{'name':'t','config':{'remote.storage':true,'local.retention.time':'1s'}}");
        await api.OkAsync("POST topics/t/records", "{'records':[{'value':1}]}");

        await WebCluster.UntilAsync(async () => (await api.OkAsync("GET tiering"))["topics/tieredBytes"] != "0");
        (await api.OkAsync("GET tiering")).Has("brokers/location", store).Has("topics/pendingBytes", "0");

        Directory.Move(store, store + "-gone");
        await api.OkAsync("POST topics/t/records", "{'records':[{'value':2}]}");
        await WebCluster.UntilAsync(async () => (await api.OkAsync("GET tiering"))["errors/message"] != "");
        Assert.NotEqual("0", (await api.OkAsync("GET tiering"))["topics/pendingBytes"]);
    }
}
