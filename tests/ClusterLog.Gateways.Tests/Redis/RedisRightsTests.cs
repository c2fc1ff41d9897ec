using System.Text;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Tenants;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Gateways.Tests.Redis;

/// <summary>Redis commands of a tenant's user whose rights or limits change.</summary>
public sealed class RedisRightsTests(SecureCluster secure) : TenantTest(secure)
{
    private string Key => $"{Tenant}:eu";

    private string Topic => QueueName.Resolve(Key);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Sweep")]
    public async Task Expiry_AfterItsUserIsDeniedOrDeleted_DeletesTheStreamAndIsAudited(bool isDeleted)
    {
        using var redis = await RespClient.ConnectAsync(User);
        Assert.Matches(@"^\d+-0$", await redis.RunAsync($"XADD {Key} * a 1"));
        Assert.Equal(":1", await redis.RunAsync($"EXPIRE {Key} 10000"));
        await (isDeleted
            ? Admin.Security.DeleteUserAsync(User.Name, Token)
            : DenyAsync(AclResourceType.Topic, AclOperation.All));

        // As if its time had passed. The entry keeps its writer and what the broker has checked.
        await Cluster.SyncAsync();
        var entry = Cluster.Brokers[0].Metadata.Snapshot.Catalog.Find(ExpiryEntry.KeyOf(Topic))!;
        var due = entry with { Value = new Expiry(1, 0).ToEntry(Topic).Value };
        await Cluster.CommitAsync(
            new Broker.State.Metadata.AlterCatalogCommand(Random.Shared.NextInt64() | 1, [CatalogChange.Put(due)]));

        await GatewayCluster.UntilAsync(() => IsAuditedAsync("ExpireTopic", $"User:{User.Name}", "succeeded"));
        await Cluster.SyncAsync();
        Assert.DoesNotContain(await Admin.ListTopicsAsync(Token), topic => topic.Name == Topic);
    }

    [Fact]
    public async Task Expiry_OfAUserWhoMayNotDelete_IsRefusedThroughTheCatalogToo()
    {
        using var redis = await RespClient.ConnectAsync(User);
        await redis.RunAsync($"XADD {Key} * a 1");
        await DenyAsync(AclResourceType.Topic, AclOperation.Delete);
        await using var client = Cluster.Connect(User.Credentials);
        var put = CatalogChange.Put(ExpiryEntry.MarkAuthorized(new Expiry(1, 0).ToEntry(Topic)));

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => client.Admin.Catalog.ChangeAsync([put], Token));

        Assert.Equal(ErrorCode.AccessDenied, error.Code);
        Assert.Equal(
            [$"-NOPERM User:{User.Name} needs Delete on topic '{Key}'.", ":-1"],
            await redis.PipeAsync($"EXPIRE {Key} 1", $"TTL {Key}"));
    }

    [Fact]
    public async Task CreateGroup_WithoutTheRightToCreate_GivesBusyGroupIfItExists()
    {
        using var redis = await RespClient.ConnectAsync(User);
        Assert.Equal("+OK", await redis.RunAsync($"XGROUP CREATE {Tenant} g $ MKSTREAM"));
        await DenyAsync(AclResourceType.Subscription, AclOperation.Create);
        await DenyAsync(AclResourceType.Topic, AclOperation.Create);

        var replies = await redis.PipeAsync(
            $"XGROUP CREATE {Tenant} g $ MKSTREAM", $"XGROUP CREATE {Tenant} h $ MKSTREAM", $"XADD {Key} * a 1",
            "MULTI", $"DEL {Tenant}", $"XADD {Tenant} * a 1", "EXEC", $"EXISTS {Tenant}");

        Assert.StartsWith("-BUSYGROUP", replies[0]);
        Assert.EndsWith($"needs Create on subscription '{QueueNames.Of("h", Tenant)}'.", replies[1]);
        Assert.Contains($"needs Create on topic '{Key}'", replies[2]);
        Assert.StartsWith("-EXECABORT", replies[^2]);
        Assert.Equal(":1", replies[^1]);
    }

    [Fact]
    public async Task ReadGroup_WithoutTheRight_NamesTheSubscriptionAsAclsDo()
    {
        using var redis = await RespClient.ConnectAsync(User);
        Assert.Equal("+OK", await redis.RunAsync($"XGROUP CREATE {Tenant} g $ MKSTREAM"));
        var subscriptions = Cluster.Brokers[0].Metadata.Snapshot.Subscriptions.Values;
        var stored = Assert.Single(subscriptions, subscription => subscription.Topic == Tenant);
        await DenyAsync(AclResourceType.Subscription, AclOperation.Read);

        var reply = await redis.RunAsync($"XREADGROUP GROUP g c STREAMS {Tenant} >");

        Assert.Equal($"-NOPERM User:{User.Name} needs Read on subscription '{stored.Name}'.", reply);
    }

    [Fact]
    public async Task Channel_WithAColonInTheTenantsPrefix_HasTheRulesOfBothNames()
    {
        using var redis = await RespClient.ConnectAsync(User);
        var rule = new AclEntry($"User:{User.Name}", AclResourceType.Channel, $"{Tenant}-", AclOperation.All);
        var deny = rule with { IsDeny = true };
        AclEntry[] denies = [deny with { ResourceName = $"{Tenant}-b" }, deny with { ResourceName = $"{Tenant}:c" }];
        await Admin.Security.AddAclsAsync([rule with { IsPrefix = true }, .. denies], Token);
        await Cluster.SyncAsync();

        var replies = await redis.PipeAsync(
            $"PUBLISH {Tenant}:a 1", $"PUBLISH {Tenant}:b 1", $"PUBLISH {Tenant}:c 1", $"PUBLISH {Neighbour}:a 1",
            $"PSUBSCRIBE {Tenant}:*", $"PSUBSCRIBE {Tenant}:a*");

        Assert.Equal(
            [":0", "-NOPERM", "-NOPERM", "-NOPERM", "-NOPERM", "[psubscribe"],
            replies.Select(static reply => reply.Split(' ')[0]));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task CappedAdd_AtTheStorageLimit_FailsButTrims()
    {
        using var redis = await RespClient.ConnectAsync(User);
        await redis.PipeAsync(Enumerable.Repeat($"XADD {Key} * a 1", 4));
        await MakeFullAsync();

        var replies = await redis.PipeAsync(
            $"XADD {Key} MAXLEN 3 * a 2", $"XLEN {Key}", "MULTI", $"XADD {Key} MAXLEN 2 * a 2", $"XLEN {Key}", "EXEC");

        AssertNamesTenant(replies[0]);
        Assert.Equal(":3", replies[1]);
        Assert.Matches(@"^\[-ERR .* :2\]$", replies[^1]);
    }

    private async Task DenyAsync(AclResourceType type, AclOperation operation)
    {
        var rule = new AclEntry($"User:{User.Name}", type, User.Name, operation) { IsPrefix = true, IsDeny = true };
        await Admin.Security.AddAclsAsync([rule], Token);
        await Cluster.SyncAsync();
    }

    private async Task<bool> IsAuditedAsync(params string[] words)
    {
        var options = new ConsumeOptions { Topic = "__audit", From = StartPosition.Earliest, UntilEnd = true };
        return Cluster.Brokers.TrueForAll(broker => broker.Metadata.Snapshot.Topics.ContainsKey(options.Topic))
            && await Cluster.Client.ConsumeAsync(options, Token)
                .Select(static record => Encoding.UTF8.GetString(record.Value!.Value.Span))
                .AnyAsync(line => words.All(word => line.Contains(word, StringComparison.Ordinal)), Token);
    }
}
