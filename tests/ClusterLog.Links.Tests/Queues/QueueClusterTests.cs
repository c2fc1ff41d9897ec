using ClusterLog.Client;
using ClusterLog.Links.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Queues.QueueScene;

namespace ClusterLog.Links.Tests.Queues;

/// <summary>Queues between clusters of three brokers, and between clusters that enforce ACLs.</summary>
[Trait("Category", "Sweep")]
public sealed class QueueClusterTests
{
    private const string Password = "a long test password";

    [Fact]
    public async Task Promote_AfterALeaderIsLostOnEachSide_LeavesExactlyTheUnfinishedRecords()
    {
        await using Site source = new() { Size = 3 }, target = new() { Size = 3 };
        await Task.WhenAll(source.InitializeAsync().AsTask(), target.InitializeAsync().AsTask());
        var scene = new QueueScene(source, target);
        var options = new QueueOptions { Partitions = 3, Settings = Settings("lease=1h") };
        await scene.Source.Admin.Queues.CreateAsync(scene.Name, options, Token);
        await scene.Target.Admin.Queues.CreateAsync(scene.Name, options, Token);
        await scene.ProduceAsync(Enumerable.Range(0, 12).Select(i => scene.Record($"{i}") with { Partition = i % 3 }));
        await scene.LinkAsync();
        await using var old = scene.Source.OpenWorker(scene.Name);
        var taken = await ReceiveAsync(old, 12);
        await old.AckAsync(taken[..4], Token);
        await UntilReadyAsync(8);

        await Task.WhenAll(KillLeaderAsync(source), KillLeaderAsync(target));
        await old.AckAsync(taken[4..7], Token);
        await UntilReadyAsync(5);
        await old.AckAsync(taken[7..9], Token);
        await scene.PromoteAsync();

        await using var worker = scene.Target.OpenWorker(scene.Name);
        var rest = await ReceiveAsync(worker, 3);
        Assert.Equivalent(taken[9..].Select(TextOf), rest.Select(TextOf), strict: true);
        await UntilReadyAsync(0);
        Assert.Empty(target.Faults);

        Task UntilReadyAsync(int count) => UntilAsync(async () =>
            await scene.Target.Admin.Queues.CountAsync(scene.Name, Token) is var depth
            && depth.Ready + depth.Retrying == count);

        async Task KillLeaderAsync(Site site)
        {
            var (group, leader) = (site.Snapshot.Topics[scene.Name].Partitions[0].Group, 0);
            await UntilAsync(() => (leader = site.Services[1].Leaders.LeaderOf(group).Leader.Value) > 0);
            await site.KillAsync(leader);
        }
    }

    [Fact]
    public async Task Promote_WithEnforcedAcls_NeedsOnlyTheDocumentedRights_AndLetsTheWorkerContinue()
    {
        await using SecureSourceTests.SecureSite source = new(), target = new();
        await Task.WhenAll(source.InitializeAsync().AsTask(), target.InitializeAsync().AsTask());
        var (scene, local) = (new QueueScene(source, target), NewName());
        var (name, security) = (scene.Name, source.Native.Admin.Security);
        await scene.CreateQueueAsync("", "lease=1h");
        await scene.ProduceAsync(scene.Record("done"), scene.Record("left"));
        await security.CreateUserAsync("link", Password, cancellationToken: Token);
        await scene.Target.Admin.Security.CreateUserAsync("app", Password, cancellationToken: Token);
        await scene.Target.Admin.Queues.CreateAsync(local, new(), Token);
        AclEntry[] rights =
        [
            new("User:link", AclResourceType.Topic, name, AclOperation.Read) { IsPrefix = true },
            new("User:link", AclResourceType.Cluster, "*", AclOperation.Describe),
            new("User:app", AclResourceType.Topic, "*", AclOperation.Read),
            new("User:app", AclResourceType.Subscription, "*", AclOperation.Read),
        ];
        await security.AddAclsAsync(rights, Token);
        var link = scene.Definition with { User = "link", Topics = ["*"], CopiesAcls = true };
        await scene.Target.Admin.Links.CreateAsync(link, new() { Password = Password }, Token);
        await scene.UntilFindingAsync("", "may not describe some");

        AclEntry describe = new("User:link", AclResourceType.Subscription, name, AclOperation.Describe);
        await security.AddAclsAsync([describe], Token);
        await using var old = scene.Source.OpenWorker(name);
        await old.AckAsync(await ReceiveAsync(old, 1), Token);
        await scene.PromoteAsync();

        await using var app = new ClusterLogClient(new()
        {
            Bootstrap = [$"{target.Hosts[0].Options.ClientListen}"],
            Credentials = new() { User = "app", Password = Password },
        });
        await using Worker worker = app.OpenWorker(name), other = app.OpenWorker(local);
        Assert.Equal("left", TextOf((await ReceiveAsync(worker, 1))[0]));
        var denial = await Assert.ThrowsAsync<ClusterLogException>(() => ReceiveAsync(other, 1));
        Assert.Equal(ErrorCode.AccessDenied, denial.Code);

        // The promoted queue deletes what was finished at the source.
        await UntilAsync(async () => (await target.ReadNativeAsync(name)).Length == 1);
    }
}
