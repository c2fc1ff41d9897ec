using System.Text;
using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Gateways.Tests.Channels;

public sealed class ChannelTests(SecureCluster secure)
{
    private readonly string _name = $"user{Guid.NewGuid():N}";

    private static CancellationToken Token => GatewayCluster.Cancellation;

    private ChannelClient Channels => secure.Cluster.Client.Channels;

    private AclEntry Rights =>
        new($"User:{_name}", AclResourceType.Channel, _name, AclOperation.All) { IsPrefix = true };

    [Fact]
    public async Task Publish_ThroughEachBroker_ArrivesInOrderRightAfterSubscribing()
    {
        var credentials = await CreateUserAsync();
        var sent = Enumerable.Range(0, 1500).Select(static i => $"{i}").ToList();
        foreach (var broker in secure.Cluster.Brokers)
        {
            await using var publisher = new ClusterLogClient(new()
            {
                Bootstrap = [broker.ClientEndPoint.ToString()],
                Tls = secure.Cluster.Client.Options.Tls,
                Credentials = credentials,
            });
            var channel = $"{_name}.{broker.Options.BrokerId}";
            Assert.Equal(0, await publisher.Channels.PublishAsync(channel, default, Token));
            await using var subscription = await Channels.SubscribeAsync([channel], null, Token);

            var receivers = await Task.WhenAll(
                sent.ConvertAll(text => publisher.Channels.PublishAsync(channel, Encoding.UTF8.GetBytes(text), Token)));

            Assert.All(receivers, static count => Assert.Equal(1, count));
            Assert.Equal(sent, (await ReadAsync(subscription, sent.Count)).Select(static one => one.ValueAsString()));
        }
    }

    [Fact]
    public async Task Subscribe_ToManyChannelsAndAPattern_IsListedUntilDisposed()
    {
        string[] names = [.. Enumerable.Range(1000, 1200).Select(i => $"{_name}.{i}")];
        var subscription = await Channels.SubscribeAsync(names, [$"{_name}.1?00"], Token);

        Assert.Equal(2, await Channels.PublishAsync(names[0], default, Token));
        Assert.Equal([null, $"{_name}.1?00"], (await ReadAsync(subscription, 2)).Select(static one => one.Pattern));
        Assert.Equal(
            [.. names.Select(static name => new ChannelDescription(name, false, 1)), new($"{_name}.1?00", true, 1)],
            await Channels.ListAsync($"{_name}*", Token));

        await subscription.DisposeAsync();
        Assert.Empty(await ReadAsync(subscription, 1));
        await GatewayCluster.UntilAsync(async () => (await Channels.ListAsync($"{_name}*", Token)).Count == 0);
    }

    [Fact]
    public async Task Subscribe_PatternThatCanMatchADeniedChannel_IsRefused()
    {
        var credentials = await CreateUserAsync(Rights with { ResourceName = $"{_name}.é", IsDeny = true });
        await using var client = secure.Cluster.Connect(credentials);
        await using var subscriber = client.Channels.OpenSubscriber();
        byte[] halfACharacter = [.. Encoding.UTF8.GetBytes($"{_name}.é")[..^1], (byte)'*'];

        foreach (var pattern in new[] { "*"u8.ToArray(), Encoding.UTF8.GetBytes($"{_name}.*"), halfACharacter })
        {
            var refused = subscriber.SubscribeAsync([new(ChannelKind.Pattern, pattern)], Token);
            await FailsAsync(ErrorCode.AccessDenied, refused);
        }

        await subscriber.SubscribeAsync([ChannelKey.Of(ChannelKind.Pattern, $"{_name}.a*")], Token);
        var denied = client.Channels.PublishAsync($"{_name}.é", default, Token);
        Assert.Equal(1, await client.Channels.PublishAsync($"{_name}.ab", default, Token));
        await FailsAsync(ErrorCode.AccessDenied, denied);
    }

    [Fact]
    public async Task Subscription_WhoseRightIsRevoked_EndsBeforeTheNextMessage()
    {
        await using var client = secure.Cluster.Connect(await CreateUserAsync());
        await using var subscription = await client.Channels.SubscribeAsync([_name], null, Token);

        await secure.Admin.Security.RemoveAclsAsync([Rights], Token);
        await secure.Cluster.SyncAsync();
        await Channels.PublishAsync(_name, default, Token);

        await FailsAsync(ErrorCode.AccessDenied, ReadAsync(subscription, 1));
    }

    [Fact]
    public async Task Publish_BeyondTheQuota_IsDelayedAndKeepsItsOrder()
    {
        await using var client = secure.Cluster.Connect(await CreateUserAsync());
        await secure.Admin.Security.SetQuotaAsync(_name, new() { ProduceBytesPerSecond = 400_000 }, Token);
        await secure.Cluster.SyncAsync();
        await using var subscription = await Channels.SubscribeAsync([_name], null, Token);
        int[] sizes = [500_000, 300_000, 1, 2];

        await Task.WhenAll(Array.ConvertAll(sizes, size => client.Channels.PublishAsync(_name, new byte[size], Token)));

        Assert.Equal(sizes, (await ReadAsync(subscription, 4)).Select(static one => one.Value.Length));
        await FailsAsync(ErrorCode.RecordTooLarge, Channels.PublishAsync(_name, new byte[(4 << 20) + 1], Token));
        await FailsAsync(ErrorCode.InvalidArgument, Channels.SubscribeAsync([new('x', 1025)], null, Token));
    }

    [Fact]
    public async Task Subscription_WhoseConnectionsAreClosed_RegistersAgain()
    {
        await using var client = secure.Cluster.Connect(await CreateUserAsync());
        await using var subscription = await client.Channels.SubscribeAsync([_name], null, Token);

        foreach (var broker in secure.Cluster.Brokers)
        {
            var address = BrokerAddress.Parse(broker.ClientEndPoint.ToString());
            await (await client.Access.Connections.GetAsync(address, Lane.Channels)).DisposeAsync();
        }

        // A broker may still count the old registration, so only a delivery proves the new one.
        var read = ReadAsync(subscription, 1);
        await GatewayCluster.UntilAsync(
            async () => await Channels.PublishAsync(_name, default, Token) > 0 && read.IsCompleted);
        Assert.Equal(_name, Assert.Single(await read).Channel);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Channels_WithTwoOfThreeBrokersStopped_KeepWorking()
    {
        await using var cluster = await GatewayCluster.StartAsync(3);
        var channels = cluster.Client.Channels;
        await using var before = await channels.SubscribeAsync(["c"], null, Token);
        foreach (var broker in cluster.Brokers[1..])
        {
            cluster.Brokers.Remove(broker);
            await broker.DisposeAsync();
        }

        await using var after = await channels.SubscribeAsync(["c"], null, Token);
        Assert.Equal(2, await channels.PublishAsync("c", default, Token));
        Assert.Single(await ReadAsync(before, 1));
        Assert.Single(await ReadAsync(after, 1));
    }

    private static async Task<List<ChannelMessage>> ReadAsync(ChannelSubscription subscription, int count) =>
        await subscription.Take(count).ToListAsync(Token).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Token);

    private static async Task FailsAsync(ErrorCode code, Task task) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<ClusterLogException>(() => task)).Code);

    private async Task<Credentials> CreateUserAsync(params AclEntry[] more)
    {
        await secure.Admin.Security.AddAclsAsync([Rights, .. more], Token);
        return await secure.CreateUserAsync(_name);
    }
}
