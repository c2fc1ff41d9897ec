using System.Text;
using System.Text.RegularExpressions;
using Amazon.Runtime;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Client.Testing.Tests;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Gateways.Tests.Push;

namespace ClusterLog.Gateways.Tests.Access;

[Trait("Category", "Sweep")]
public sealed class SecretExposureTests
{
    private static CancellationToken Token => GatewayCluster.Cancellation;

    [Fact]
    public async Task AccessKeyAndPushSecret_CreatedUsedAndDeleted_AreNeverListedLoggedOrAudited()
    {
        using var log = new RecordingLoggers();
        await using var endpoint = await PushEndpoint.StartAsync();
        await using var cluster = await GatewayCluster.StartAsync(3, Configure, isSecure: true, loggers: log);
        var admin = cluster.Client.Admin;
        var key = await admin.Security.CreateAccessKeyAsync("admin", Token);
        await cluster.SyncAsync();
        await using ContractUser user = new(cluster, new() { User = "admin" }, key),
            mistyped = new(cluster, user.Credentials, key with { Secret = key.Secret + "x" });
        var sqs = user.Open("sqs");
        await sqs.CreateAsync("hook");
        var pushSecret = await admin.Push.SetAsync("hook", new(endpoint.Url), cancellationToken: Token);
        await sqs.SendAsync("hook", "500");
        await endpoint.NextAsync();
        var wrong = mistyped.Open("sqs");
        var refusal = await Assert.ThrowsAnyAsync<AmazonServiceException>(() => wrong.CountAsync("hook"));

        Assert.Equal(key with { Secret = null }, Assert.Single(await admin.Security.ListAccessKeysAsync(Token)));
        Assert.True(Assert.Single(await admin.Catalog.ListAsync("secret/push", Token)).Value.IsEmpty);
        var catalog = await admin.Catalog.ListAsync(cancellationToken: Token);
        await admin.Push.RemoveAsync("hook", Token);
        await admin.Security.DeleteAccessKeyAsync(key.Id, Token);
        var audit = await ReadAuditAsync(cluster, key.Id);

        Assert.Contains(log.Messages, line => line.Contains(key.Id, StringComparison.Ordinal));
        string[] texts = [refusal.Message, .. catalog.Select(one => TextOf(one.Value)), .. audit, .. log.Messages];
        var signingKey = Convert.FromBase64String(pushSecret["whsec_".Length..]);
        foreach (var form in FormsOf(Encoding.UTF8.GetBytes(key.Secret!)).Concat(FormsOf(signingKey)))
        {
            Assert.DoesNotContain(texts, text => text.Contains(form, StringComparison.OrdinalIgnoreCase));
        }
    }

    /// <summary>Waits for the creation and deletion of both secrets, and for the refused signature.</summary>
    private static async Task<List<string>> ReadAuditAsync(GatewayCluster cluster, string keyId)
    {
        List<string> events = [];
        await GatewayCluster.UntilAsync(() => Task.FromResult(
            cluster.Brokers.TrueForAll(static broker => broker.Metadata.Snapshot.Topics.ContainsKey("__audit"))));
        await GatewayCluster.UntilAsync(async () =>
        {
            var options = new ConsumeOptions { Topic = "__audit", From = StartPosition.Earliest, UntilEnd = true };
            events = await cluster.Client.ConsumeAsync(options, Token)
                .Select(static record => Regex.Unescape(TextOf(record.Value!.Value))).ToListAsync(Token);
            return Count("AlterSecurity", keyId) >= 2 && Count("secret/push", "hook") >= 2
                && Count("Login", "failed") > 0;
        });
        return events;

        int Count(params string[] words) =>
            events.Count(one => words.All(word => one.Contains(word, StringComparison.Ordinal)));
    }

    private static string[] FormsOf(byte[] secret) =>
        [TextOf(secret), Convert.ToBase64String(secret).TrimEnd('='), Convert.ToHexString(secret)];

    private static string TextOf(ReadOnlyMemory<byte> bytes) => Encoding.Latin1.GetString(bytes.Span);

    private static void Configure(BrokerOptions options) => options.Push.AllowedDestinations = GatewayCluster.Host;
}
