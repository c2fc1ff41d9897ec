using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Protocol.Security;
using StackExchange.Redis;

namespace ClusterLog.Gateways.Tests.Redis;

public sealed class RedisChannelTests(SecureCluster secure) : IAsyncLifetime
{
    private ContractUser _user = null!;

    private string Name => _user.Name;

    private AclEntry Rights => new($"User:{Name}", AclResourceType.Channel, Name, AclOperation.All) { IsPrefix = true };

    private ChannelClient Native => secure.Cluster.Client.Channels;

    public async ValueTask InitializeAsync()
    {
        _user = await ContractUser.CreateAsync(secure);
        await secure.Admin.Security.AddAclsAsync([Rights]);
        await secure.Cluster.SyncAsync();
    }

    public ValueTask DisposeAsync() => _user.DisposeAsync();

    [Fact]
    public async Task Subscriber_InResp2_GetsEachKindFromAnotherBrokerAndOnlyAFewCommands()
    {
        using var subscriber = await RespClient.ConnectAsync(_user, broker: 1);
        using var publisher = await RespClient.ConnectAsync(_user, broker: 2);

        await ExpectAsync(
            subscriber,
            ["UNSUBSCRIBE", "SUBSCRIBE $\xff $\xff", "PSUBSCRIBE $?", "SSUBSCRIBE $\xff", "PING"],
            "[unsubscribe nil :0] [subscribe $\xff :1] [subscribe $\xff :1] [psubscribe $? :2] [ssubscribe $\xff :1]",
            "[pong ]");
        Assert.StartsWith("-ERR Can't execute 'publish'", await subscriber.RunAsync("PUBLISH a b"));
        await ExpectAsync(
            publisher,
            ["PUBLISH $\xff \r\n", "SPUBLISH $\xff b", "PUBSUB CHANNELS", "PUBSUB SHARDNUMSUB $\xff $"],
            ":2 :1 [$\xff] [$\xff :1 $ :0]");
        await ExpectAsync(publisher, ["PUBSUB NUMPAT", "PUBSUB NUMSUB"], ":1 []");
        await ExpectAsync(subscriber, [], "[message $\xff \r\n] [pmessage $? $\xff \r\n] [smessage $\xff b]");
        await ExpectAsync(
            subscriber,
            ["PUNSUBSCRIBE", "UNSUBSCRIBE $ $\xff", "SUNSUBSCRIBE", "PUBLISH $\xff c", "PING"],
            "[punsubscribe $? :1] [unsubscribe $ :1] [unsubscribe $\xff :0] [sunsubscribe $\xff :0] :0 +PONG");
    }

    [Fact]
    public async Task Subscriber_InResp3_RunsOtherCommandsUntilReset()
    {
        using var redis = await RespClient.ConnectAsync(_user);
        await redis.RunAsync("HELLO 3");

        await ExpectAsync(redis, ["SUBSCRIBE $", "PING", "ECHO a"], ">[subscribe $ :1] +PONG a");
        Assert.StartsWith("-NOPERM", await redis.RunAsync($"SUBSCRIBE {Name}2 other"));
        Assert.Equal(0, await Native.PublishAsync($"{Name}2", default, _user.Token));
        Assert.Equal(1, await Native.PublishAsync(Name, "native"u8.ToArray(), _user.Token));
        await ExpectAsync(redis, [], ">[message $ native]");
        await ExpectAsync(redis, ["RESET"], "+RESET");
        await GatewayCluster.UntilAsync(async () => await Native.PublishAsync(Name, default, _user.Token) == 0);
    }

    [Fact]
    public async Task Subscriber_WhoseRightIsRevoked_IsDisconnected()
    {
        using var redis = await RespClient.ConnectAsync(_user);
        await ExpectAsync(redis, ["PSUBSCRIBE $*"], "[psubscribe $* :1]");

        await secure.Admin.Security.RemoveAclsAsync([Rights], _user.Token);
        await secure.Cluster.SyncAsync();
        await Native.PublishAsync(Name, default, _user.Token);

        Assert.Equal("closed", await redis.ReadAsync());
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Subscriber_ThatDoesNotRead_IsDisconnected()
    {
        using var redis = await RespClient.ConnectAsync(_user);
        await ExpectAsync(redis, ["SUBSCRIBE $"], "[subscribe $ :1]");

        var (value, sent) = (new byte[1 << 20], 0);
        while (await Native.PublishAsync(Name, value, _user.Token) == 1)
        {
            Assert.InRange(++sent, 0, 200);
        }

        Assert.InRange(sent, 32, 200);
        await GatewayCluster.UntilAsync(async () =>
            (await secure.Admin.Connections.ListAsync(new() { User = Name }, _user.Token)).Connections.Count == 0);
    }

    [Theory]
    [InlineData(RedisProtocol.Resp2)]
    [InlineData(RedisProtocol.Resp3)]
    public async Task StackExchangeRedis_WithoutTheRightOnItsControlChannel_Subscribes(RedisProtocol protocol)
    {
        var options = new ConfigurationOptions
        {
            EndPoints = { $"{secure.Cluster.Brokers[2].Options.Redis.Listen}" },
            User = Name,
            Password = _user.Credentials.Password,
            Protocol = protocol,
            Ssl = true,
            SslClientAuthenticationOptions = host =>
                new() { TargetHost = host, RemoteCertificateValidationCallback = _user.IsTrusted },
            ConnectTimeout = 60_000,
            AsyncTimeout = 60_000,
        };
        await using var redis = await ConnectionMultiplexer.ConnectAsync(options);
        var messages = await redis.GetSubscriber().SubscribeAsync(RedisChannel.Literal(Name));
        await using var native = await Native.SubscribeAsync([Name], null, _user.Token);

        Assert.Equal(2, await redis.GetSubscriber().PublishAsync(RedisChannel.Literal(Name), "hello"));
        Assert.Equal("hello", (await messages.ReadAsync(_user.Token)).Message);
        Assert.Equal("hello", (await native.FirstAsync(_user.Token)).ValueAsString());
    }

    /// <summary>In the commands and replies, $ stands for the user's name.</summary>
    private async Task ExpectAsync(RespClient redis, string[] commands, params string[] replies)
    {
        var expected = string.Join(' ', replies).Replace("$", Name);
        var encoded = commands.Select(command => RespClient.Encode(command.Replace("$", Name).Split(' ')));
        await redis.SendAsync(string.Concat(encoded));
        var actual = await redis.ReadAsync();
        while (actual != expected && expected.StartsWith(actual, StringComparison.Ordinal))
        {
            actual += ' ' + await redis.ReadAsync();
        }

        Assert.Equal(expected, actual);
    }
}
