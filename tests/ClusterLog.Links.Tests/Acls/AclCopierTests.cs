using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Tests;
using ClusterLog.Links.Acls;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Links.Tests.Acls;

public sealed class AclCopierTests(TwoSites sites)
{
    [Fact]
    public async Task Copy_FollowsRevocations_ButNotOfAnOperatorsAcls_OrAfterThePromotion()
    {
        await using var rig = await StateRig.StartAsync(sites);
        var (earlier, adopted, revoked, kept) = (Rule("earlier"), Rule("adopted"), Rule("revoked"), Rule("kept"));
        await sites.Target.Native.Admin.Security.AddAclsAsync([earlier], KafkaCluster.Cancelled);

        rig.Acls = [earlier, adopted, revoked, kept];
        var findings = await rig.RunAsync(new AclCopier(rig.Context, rig));
        Assert.Equal([adopted, earlier, kept, revoked], Here());
        Assert.Contains(findings, static one => one is { Kind: "user", Name: "User:kept" });
        Assert.Contains(findings, static one => one.Message.Contains("does not enforce", StringComparison.Ordinal));
        var stored = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(rig.Snapshot)).Security;
        var restored = new FinishRestoreCommand(1, stored).ApplyTo(MetadataSnapshot.Empty).Snapshot.Security;
        Assert.Contains((rig.Link.Id, revoked), restored.CopiedAcls);

        await sites.Target.Native.Admin.Security.AddAclsAsync([adopted], KafkaCluster.Cancelled);
        Assert.Equal([adopted, earlier, kept, revoked], await CopyAsync(null));
        Assert.Equal([adopted, earlier, kept], await CopyAsync([kept]));

        await rig.PromoteAsync();
        Assert.Equal([adopted, earlier, kept], await CopyAsync([]));
        Assert.False(new CopyAclsCommand(rig.Link.Id, [], [kept]).ApplyTo(rig.Snapshot).Result.IsOk);

        AclEntry Rule(string user) => new($"User:{user}", AclResourceType.Topic, rig.Topic, AclOperation.Read);

        AclEntry[] Here() => [.. rig.Snapshot.Security.Acls.Entries.Where(acl => acl.ResourceName == rig.Topic)
            .OrderBy(static acl => acl.Principal, StringComparer.Ordinal)];

        async Task<AclEntry[]> CopyAsync(AclEntry[]? source)
        {
            rig.Acls = source;
            await rig.RunAsync(new AclCopier(rig.Context, rig));
            return Here();
        }
    }

    [Fact]
    public async Task Copy_OfAPrefix_IsTakenBackWhenALocalGroupOrExchangeAppearsUnderIt()
    {
        await using var rig = await StateRig.StartAsync(sites);
        var (admin, prefix, local) = (sites.Target.Native.Admin, rig.Prefix, KafkaCluster.NewName());
        AclEntry rule = new($"User:{prefix}", AclResourceType.Group, prefix, AclOperation.Read) { IsPrefix = true };
        rig.Acls = [rule, rule with { ResourceType = AclResourceType.Topic }];
        rig.Offsets = [new($"{prefix}-copied", rig.Topic, 0, 0, "")];
        await admin.Queues.CreateAsync(local, new(), KafkaCluster.Cancelled);
        Assert.Equal(["Group *", "Topic *"], await CopyAsync());

        await sites.Target.CommitAsync($"{prefix}-reader", rig.Topic, 0);
        Assert.Equal(["Group *", "Topic *"], await CopyAsync());

        await sites.Target.CommitAsync($"{prefix}-local", local, 0);
        await admin.Routes.CreateAsync(new ExchangeDefinition($"{prefix}-x", "fanout"), KafkaCluster.Cancelled);
        await admin.Routes.CreateAsync(new BindingDefinition($"{prefix}-x", local), KafkaCluster.Cancelled);
        Assert.Equal(["Group -copied", "Topic -a"], await CopyAsync());

        async Task<IEnumerable<string>> CopyAsync()
        {
            await rig.RunAsync(new AclCopier(rig.Context, rig));
            return rig.Snapshot.Security.Acls.Entries.Where(acl => acl.Principal == rule.Principal)
                .Select(acl => $"{acl.ResourceType} {acl.ResourceName[prefix.Length..]}{(acl.IsPrefix ? "*" : "")}")
                .Order(StringComparer.Ordinal);
        }
    }
}
