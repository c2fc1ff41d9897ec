using System.Diagnostics.Metrics;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client.EntityFrameworkCore;
using ClusterLog.Protocol.Security;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static ClusterLog.Client.Testing.Tests.Outboxes.Shop;

namespace ClusterLog.Client.Testing.Tests.Outboxes;

[Collection(nameof(OutboxCluster))]
public sealed class OutboxFailureTests(OutboxCluster fixture)
{
    [Fact]
    public async Task Relay_OversizedRecord_BlocksOnlyItsKeyVisiblyUntilItIsDropped()
    {
        await using var shop = new Shop(fixture.Cluster);
        await shop.CreateTopicAsync(1, ("max.record.bytes", "2048"));
        await shop.CommitAsync("a1", "b1", new string('a', 4000), "a3", "b2");
        var host = await shop.StartRelayAsync(Options with { BatchSize = 4 });
        await shop.WaitForStatusAsync(pending: 2, failed: 1);
        await shop.CommitAsync("a4", "a5", "a6", "a7", "b3");
        await shop.WaitForStatusAsync(pending: 6, failed: 1);

        Assert.Equal(["a1", "b1", "b2", "b3"], (await shop.ReadAsync()).Select(Text));
        var health = host.Services.GetRequiredService<HealthCheckService>();
        Assert.Equal(HealthStatus.Degraded, (await health.CheckHealthAsync(Token)).Status);
        Assert.Contains(shop.Logs.Warnings, static line => line.Contains("RecordTooLarge", StringComparison.Ordinal));
        await WaitForGaugeAsync("clusterlog.client.outbox.failed", 1);

        await using var context = shop.Open();
        var failed = Assert.Single(await context.Outbox().ListFailedAsync(cancellationToken: Token));
        Assert.False(await context.Outbox().DropFailedAsync(failed.Id + 1, Token));
        Assert.True(await context.Outbox().DropFailedAsync(failed.Id, Token));
        Assert.Equal(["a3", "a4", "a5", "a6", "a7"], (await shop.DrainAsync())[4..]);
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync(Token)).Status);
    }

    [Fact]
    public async Task Relay_RowsFixedBeforeAGrowth_FollowTheirKeysAndAreStoredOnce()
    {
        await using var shop = new Shop(fixture.Cluster);
        await shop.CreateTopicAsync();
        string[] Values(int round) => [.. "abcdefgh".Select(key => $"{key}{round}")];
        await shop.CommitAsync([.. Values(1), .. Values(2)]);

        // A relay has fixed all rows, stored the first half, and died before it could delete them.
        var id = (await shop.Client.Admin.DescribeTopicAsync(shop.Topic, Token)).Id;
        await using var context = shop.Open();
        await context.Database.ExecuteSqlAsync($"UPDATE ClusterLogOutbox SET Partition = 0, TopicId = {id}", Token);
        var ids = await context.Database
            .SqlQuery<string>($"SELECT MessageId AS Value FROM ClusterLogOutbox ORDER BY Id").ToListAsync(Token);
        await using var producer = shop.Client.CreateProducer();
        foreach (var (value, messageId) in Values(1).Zip(ids))
        {
            var bytes = System.Text.Encoding.UTF8.GetBytes(value);
            var key = bytes.AsMemory(0, 1);
            await producer.ProduceAsync(new(shop.Topic, bytes) { Key = key, MessageId = messageId }, Token);
        }

        await shop.Client.Admin.GrowTopicAsync(shop.Topic, 4, cancellationToken: Token);
        await shop.CommitAsync(Values(3));
        await shop.StartRelayAsync(Options with { BatchSize = 4 });

        var byKey = (await shop.DrainAsync()).GroupBy(value => value[0], value => value[1]).ToList();
        Assert.Equal(Enumerable.Repeat("123", 8), byKey.Select(rounds => string.Concat(rounds)));
        var partitions = (await shop.ReadAsync()).ToDictionary(Text, record => record.Partition.Partition);
        Assert.Equal(Values(3).Select(value => partitions[value]), Values(2).Select(value => partitions[value]));
        Assert.Contains(Values(2), value => partitions[value] != 0);
    }

    [Fact]
    public async Task Relay_UnknownTopicAndDamagedRow_BlockNoOthersAndTheTopicIsRetried()
    {
        await using var shop = new Shop(fixture.Cluster);
        var other = shop.Topic + "-other";
        await shop.Client.Admin.CreateTopicAsync(other, 1, cancellationToken: Token);
        await shop.CommitAsync("a1", "a2", "a3");
        await using var context = shop.Open();
        var damaged = context.Outbox().Add(other, "x", "damaged");
        context.Outbox().Add(other, "a", "other");
        await context.SaveChangesAsync(Token);
        await context.Database.ExecuteSqlAsync(
            $"UPDATE ClusterLogOutbox SET Record = x'0102' WHERE MessageId = {damaged}", Token);
        await shop.StartRelayAsync(Options with { BatchSize = 2, RetryInterval = TimeSpan.FromMilliseconds(100) });
        await shop.WaitForStatusAsync(pending: 4, failed: 2);
        Assert.Equal(["other"], (await shop.ReadAsync(other)).Select(Text));

        await shop.CreateTopicAsync();

        await shop.WaitForStatusAsync(pending: 1, failed: 1);
        Assert.Equal(["a1", "a2", "a3"], (await shop.ReadAsync()).Select(Text));
    }

    [Fact]
    public async Task Relay_MoreFailedKeysThanFitARetryInterval_SendsTheOthersAndRetriesAll()
    {
        await using var shop = new Shop(fixture.Cluster);
        await shop.CreateTopicAsync(1, ("max.record.bytes", "2048"));
        await shop.CommitAsync([.. "abcdefg".Select(static key => new string(key, 4000)), "z1"]);

        await shop.StartRelayAsync(Options with { BatchSize = 2, RetryInterval = TimeSpan.FromMilliseconds(1) });

        await shop.WaitForStatusAsync(pending: 7, failed: 7);
        Assert.Equal(["z1"], (await shop.ReadAsync()).Select(Text));
        await shop.Client.Admin.DeleteTopicAsync(shop.Topic, Token);
        await shop.CreateTopicAsync();
        Assert.Equal(7, (await shop.DrainAsync()).Length);
    }

    [Fact]
    public async Task Relay_WriteDenied_SendsAfterTheGrantAndARetry()
    {
        var passwordFile = Path.GetTempFileName();
        await File.WriteAllTextAsync(passwordFile, "a password for tests", Token);
        await using var cluster = await TestCluster.StartAsync(new() { Configure = Secure }, Token);
        var admin = new Credentials { User = "admin", Password = "a password for tests" };
        await using var shop = new Shop(cluster, admin);
        await shop.CreateTopicAsync();
        await shop.Client.Admin.Security.CreateUserAsync("app", admin.Password, cancellationToken: Token);
        File.Delete(passwordFile);
        var right = new AclEntry("User:app", AclResourceType.Topic, shop.Topic, AclOperation.Describe);
        await shop.Client.Admin.Security.AddAclsAsync([right], Token);
        await shop.CommitAsync("a1", "a2", "b1");
        await shop.StartAsync((services, clusterLog) =>
        {
            services.Configure<ClusterLogClientOptions>(client => client.Credentials = admin with { User = "app" });
            clusterLog.AddOutbox<ShopContext>(Options);
        });
        await shop.WaitForStatusAsync(pending: 3, failed: 2);
        await shop.WaitForLogAsync("AccessDenied");

        // With Write on another topic, the relay gets a producer id, and the partition refuses its batch.
        right = right with { Operation = AclOperation.Write };
        await shop.Client.Admin.Security.AddAclsAsync([right with { ResourceName = "other" }], Token);
        await using var context = shop.Open();
        Assert.Equal(2, await context.Outbox().RetryFailedAsync(Token));
        await shop.WaitForLogAsync("AccessDenied", 2);

        await shop.Client.Admin.Security.AddAclsAsync([right], Token);
        Assert.Equal(2, await context.Outbox().RetryFailedAsync(Token));

        Assert.Equal(["a1", "a2", "b1"], (await shop.DrainAsync()).OrderBy(static value => value[0]));

        void Secure(BrokerOptions options)
        {
            options.Authentication.Mode = AuthenticationMode.Required;
            options.Authentication.AdminPasswordFile = passwordFile;
            options.Authorization.Mode = AuthorizationMode.Enforce;
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Relay_PartitionWithoutALeader_StopsNoOtherPartition()
    {
        await using var cluster = await TestCluster.StartAsync(new() { Brokers = 3 }, Token);
        await using var shop = new Shop(cluster);
        var topic = await shop.Client.Admin.CreateTopicAsync(shop.Topic, partitions: 3, replicas: 1, Token);
        var down = topic.Partitions[0].Replicas[0];
        var up = topic.Partitions.First(partition => partition.Replicas[0] != down).Partition;
        await cluster.KillBrokerAsync(down.Value);
        await using var context = shop.Open();
        var values = Enumerable.Range(0, 20).Select(static number => $"{number}").ToArray();
        foreach (var value in values)
        {
            context.Outbox().Add(new ProducerRecord(shop.Topic) { Partition = 0 }, "a", value);
        }

        await context.SaveChangesAsync(Token);
        context.Outbox().Add(new ProducerRecord(shop.Topic) { Partition = up }, "b", "other");
        await context.SaveChangesAsync(Token);
        await shop.StartRelayAsync(Options with { BatchSize = 5 });

        await shop.WaitForStatusAsync(pending: 20);
        await cluster.StartBrokerAsync(down.Value, Token);

        Assert.Equal(values, (await shop.DrainAsync()).Where(static value => value != "other"));
    }

    private static async Task WaitForGaugeAsync(string name, double expected)
    {
        var value = double.NaN;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == name)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, measured, _, _) => value = measured);
        listener.Start();
        await UntilAsync(() =>
        {
            listener.RecordObservableInstruments();
            return Task.FromResult(value == expected);
        });
    }
}
