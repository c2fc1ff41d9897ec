using System.Text;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Tests.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class KafkaTenantTests(SecureBroker cluster) : IClassFixture<SecureBroker>
{
    [Fact]
    public async Task Administrator_ThroughKafka_ManagesItsTenantWithinItsLimit()
    {
        await cluster.CreateUserAsync();
        await cluster.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.Tenants, Cancelled);
        var settings = new TenantUpdate { Administrators = ["User:ann"], Partitions = 2 };
        await cluster.Native.Admin.Tenants.CreateAsync("a", settings, cancellationToken: Cancelled);
        await cluster.Native.Admin.Security.CreateUserAsync("ann", SecureBroker.Password, cancellationToken: Cancelled);
        using var client = cluster.Connect();
        await client.AskAsync<SaslHandshakeResponse>(new SaslHandshakeRequest("SCRAM-SHA-256"));
        var scram = new Protocol.Sasl.ScramClient("ann", new(ScramMechanism.Sha256, SecureBroker.Password), "a-nonce");
        scram.Verify(await StepAsync(scram.Prove(await StepAsync(scram.First))));

        var created = await client.AskAsync<CreateTopicsResponse>(
            new CreateTopicsRequest([new("a.t", 2, 1, [], []), new("b.t", 1, 1, [], [])], 60_000, false));
        var refused = await client.AskAsync<CreateTopicsResponse>(
            new CreateTopicsRequest([new("a.u", 1, 1, [], [])], 60_000, false));
        var grown = await client.AskAsync<CreatePartitionsResponse>(
            new CreatePartitionsRequest([new("a.t", 3, null)], 60_000, false));
        var automatic = await client.AskAsync<MetadataResponse>(
            new MetadataRequest([new(default, "a.auto")], true, false, false));

        Assert.Equal([KafkaError.None, KafkaError.TopicAuthorizationFailed], created.Topics.Select(one => one.Error));
        Assert.All(
            [refused.Topics[0].Error, grown.Topics[0].Error, automatic.Topics[0].Error],
            error => Assert.Equal(KafkaError.PolicyViolation, error));
        Assert.All(
            [refused.Topics[0].Message, grown.Topics[0].Message],
            text => Assert.StartsWith("Tenant 'a' uses 2 of its 2 partitions", text, StringComparison.Ordinal));

        var own = AclBinding.Of(new("User:a.app", AclResourceType.Topic, "a.t", AclOperation.Read));
        var granted = await client.AskAsync<CreateAclsResponse>(
            new CreateAclsRequest([own, own with { Name = "b.t" }]));
        var all = new AclBinding(1, null, AclPattern.Any, null, null, 1, AclPermission.Any);
        var deleted = await client.AskAsync<DeleteAclsResponse>(new DeleteAclsRequest([all]));

        Assert.Equal(
            [KafkaError.None, KafkaError.ClusterAuthorizationFailed], granted.Results.Select(one => one.Error));
        Assert.Equal("a.t", Assert.Single(deleted.Results[0].Deleted).Name);
        Assert.Equal(2, (await cluster.Native.Admin.Security.ListAclsAsync(Cancelled)).Count);

        async Task<string> StepAsync(string message) => Encoding.UTF8.GetString((await client
            .AskAsync<SaslAuthenticateResponse>(new SaslAuthenticateRequest(Encoding.UTF8.GetBytes(message)))).Token);
    }
}
