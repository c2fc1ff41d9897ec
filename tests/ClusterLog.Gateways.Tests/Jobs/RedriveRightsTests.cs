using System.Text;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Jobs;

public class RedriveRightsTests(SecureCluster secure)
{
    [Fact]
    public async Task Job_UserMayNotWrite_RequeuesButDoesNotCopyAndIsAudited()
    {
        const string Name = "redriver", Started = ": 2 dead letters, as copies";
        await using var client = await CreateLettersAsync(Name);
        await secure.Admin.Security.AddAclsAsync(
            [new AclEntry($"User:{Name}", AclResourceType.Topic, Name, AclOperation.Write) { IsDeny = true }],
            Cancellation);
        await secure.Cluster.SyncAsync();
        var jobs = client.Admin.Redrives;

        var copying = await jobs.StartAsync(Name, new() { Copies = true }, Cancellation);
        var denied = await jobs.WaitAsync(Name, copying.Id, Cancellation);
        Assert.Equal((Name, ErrorCode.AccessDenied, 0), (denied.User, denied.Error, denied.Redriven));
        var requeueing = await jobs.StartAsync(Name, cancellationToken: Cancellation);
        Assert.Equal(2, (await jobs.WaitAsync(Name, requeueing.Id, Cancellation)).Redriven);

        var audited = await secure.Cluster.Client.ConsumeAsync(new() { Topic = "__audit" }, Cancellation)
            .Select(static record => Encoding.UTF8.GetString(record.Value!.Value.Span))
            .FirstAsync(static text => text.Contains(Started, StringComparison.Ordinal), Cancellation);
        Assert.Contains(Name, audited, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Job_UserIsDeleted_FailsAndKeepsTheRest()
    {
        const string Name = "leaver";
        await using var client = await CreateLettersAsync(Name);
        var job = await client.Admin.Redrives.StartAsync(Name, new() { Rate = 0.0001 }, Cancellation);
        await UntilAsync(async () => (await secure.Admin.Redrives.GetAsync(Name, job.Id, Cancellation)).Redriven == 1);
        await UntilAsync(
            async () => await secure.Admin.ReadDeadLettersAsync(Name, Cancellation).CountAsync(Cancellation) == 1);

        await secure.Admin.Security.DeleteUserAsync(Name, Cancellation);

        job = await secure.Admin.Redrives.WaitAsync(Name, job.Id, Cancellation);
        Assert.Equal((ErrorCode.UnknownUser, 1), (job.Error, job.Redriven));
        Assert.Equal(1, await secure.Admin.ReadDeadLettersAsync(Name, Cancellation).CountAsync(Cancellation));
    }

    /// <summary>A user with a topic and a subscription of its name, and two dead letters.</summary>
    private async Task<ClusterLogClient> CreateLettersAsync(string name)
    {
        await Task.WhenAll(secure.Cluster.Brokers.Select(
            static broker => broker.WaitForFeatureLevelAsync(FeatureLevel.QueueModel, Cancellation)));
        var client = secure.Cluster.Connect(await secure.CreateUserAsync(name));
        await client.Admin.CreateTopicAsync(name, new CreateTopicOptions { Partitions = 1 }, Cancellation);
        await client.Admin.CreateSubscriptionAsync(name, name, cancellationToken: Cancellation);
        await secure.Cluster.SyncAsync();
        await using var producer = client.CreateProducer();
        await using var worker = client.OpenWorker(name);
        for (var i = 0; i < 2; i++)
        {
            await producer.ProduceAsync(new ProducerRecord(name, "x"u8.ToArray()), Cancellation);
            var received = await worker.ReceiveAsync(1, TimeSpan.FromMinutes(2), Cancellation);
            await worker.RejectAsync(received, "no", Cancellation);
        }

        await UntilAsync(
            async () => (await client.Admin.DescribeSubscriptionAsync(name, Cancellation)).DeadLetters == 2);
        return client;
    }
}
