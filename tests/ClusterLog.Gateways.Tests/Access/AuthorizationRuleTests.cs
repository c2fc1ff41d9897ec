using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Features;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using Microsoft.Extensions.Logging.Abstractions;
using static ClusterLog.Gateways.Tests.Access.AccessCluster;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>The rules that depend on the mode, on the audit log or on a second broker.</summary>
public sealed class AuthorizationRuleTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Denial_NamesTheRightAndIsAudited_AndAuditModeServesTheRequest()
    {
        await using var cluster = await GatewayCluster.StartAsync(1, isSecure: true);
        var admin = cluster.Client.Admin;
        await admin.CreateTopicAsync("payroll", 1, cancellationToken: Token);
        await admin.CreateSubscriptionAsync("work", "payroll", null, Token);
        await admin.Security.CreateUserAsync(User, Password, [], Token);
        await admin.Security.AddAclsAsync([Acl(AclResourceType.Subscription, "work", AclOperation.Alter)], Token);
        await using var user = cluster.Connect(new() { User = User, Password = Password });
        Dictionary<string, string> lease = new() { ["lease"] = "40s" };

        var named = await Assert.ThrowsAsync<ClusterLogException>(() => user.Admin.DeleteTopicAsync("other", Token));
        var stored = await Assert.ThrowsAsync<ClusterLogException>(
            () => user.Admin.AlterSubscriptionAsync("work", lease, Token));
        var unnamed = await Assert.ThrowsAsync<ClusterLogException>(
            () => user.Access.CallAnyOnceAsync<InitProducerRequest, InitProducerResponse>(new("p"), Token));
        await admin.Security.AddAclsAsync([Acl(AclResourceType.Topic, "payroll", AclOperation.Describe)], Token);
        var unread = await Assert.ThrowsAsync<ClusterLogException>(
            () => user.ConsumeAsync(new ConsumeOptions { Topic = "payroll" }, Token).FirstAsync(Token).AsTask());
        cluster.Brokers[0].Options.Authorization.Mode = AuthorizationMode.Audit;
        await user.Admin.CreateTopicAsync("served", 1, cancellationToken: Token);

        Assert.Contains("needs Delete on topic 'other'", named.Message, StringComparison.Ordinal);
        Assert.Contains("needs Read on the topics of subscription 'work'", stored.Message, StringComparison.Ordinal);
        Assert.Contains("needs Write on at least one topic", unnamed.Message, StringComparison.Ordinal);
        Assert.EndsWith("needs Read on topic 'payroll'.", unread.Message, StringComparison.Ordinal);
        await GatewayCluster.UntilAsync(async () =>
        {
            var events = await ReadAuditAsync(cluster);
            return events.Contains("needs Read on topic 'payroll'", StringComparison.Ordinal)
                && events.Contains("needs Create on topic 'served'", StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task Subscription_AfterItsCreatorIsDeleted_KeepsDeadLettering()
    {
        await using var cluster = await GatewayCluster.StartAsync(1, isSecure: true);
        var admin = cluster.Client.Admin;
        await admin.CreateTopicAsync("jobs", 1, cancellationToken: Token);
        await admin.Security.CreateUserAsync(User, Password, ["admin"], Token);
        await using var creator = cluster.Connect(new() { User = User, Password = Password });
        await creator.Admin.CreateSubscriptionAsync("jobs", "jobs", null, Token);
        await admin.Security.DeleteUserAsync(User, Token);

        await using var producer = cluster.Client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord("jobs", "x"u8.ToArray()), Token);
        await using var worker = cluster.Client.OpenWorker("jobs");
        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "no", Token);

        await GatewayCluster.UntilAsync(
            async () => (await admin.DescribeSubscriptionAsync("jobs", Token)).DeadLetters == 1);
    }

    [Fact]
    public async Task Broker_WithoutAMetadataLeader_KeepsItsAclsUntilItRestarts()
    {
        await using var cluster = await GatewayCluster.StartAsync(2, AllowAnonymous, isSecure: true);
        var acl = new AclEntry($"User:{SecurityNames.Anonymous}", AclResourceType.Topic, "open", AclOperation.Write);
        await cluster.Client.Admin.Security.AddAclsAsync([acl], Token);
        await cluster.SyncAsync();
        var options = cluster.Brokers[0].Options;

        await cluster.Brokers[1].DisposeAsync();
        cluster.Brokers.RemoveAt(1);
        Assert.Equal((ErrorCode.UnknownTopic, ErrorCode.AccessDenied),
            (await AskAsync("open"), await AskAsync("shut")));

        await cluster.Brokers[0].DisposeAsync();
        cluster.Brokers[0] = await BrokerHost.StartAsync(
            options, BrokerFeatures.All, NullLoggerFactory.Instance, TimeProvider.System, Token);
        Assert.Equal(ErrorCode.MetadataNotAvailable, await AskAsync("open"));

        async Task<ErrorCode> AskAsync(string topic)
        {
            await using var client = await RawClient.OpenAsync(cluster.Brokers[0].ClientEndPoint, Token);
            return (await client.TryAskAsync(new DescribeTopicRequest(topic))).Error;
        }

        static void AllowAnonymous(BrokerOptions options) =>
            (options.Tls.ClientMode, options.Authentication.Mode) = (TlsMode.Optional, AuthenticationMode.Optional);
    }

    private static AclEntry Acl(AclResourceType type, string name, AclOperation operation) =>
        new($"User:{User}", type, name, operation);

    private static async Task<string> ReadAuditAsync(GatewayCluster cluster)
    {
        if (!cluster.Brokers[0].Metadata.Snapshot.Topics.ContainsKey("__audit"))
        {
            return "";
        }

        var options = new ConsumeOptions { Topic = "__audit", From = StartPosition.Earliest, UntilEnd = true };
        var records = await cluster.Client.ConsumeAsync(options, Token).ToListAsync(Token);
        return string.Concat(records.Select(static one => Encoding.UTF8.GetString(one.Value!.Value.Span)))
            .Replace(@"\u0027", "'", StringComparison.Ordinal);
    }
}
