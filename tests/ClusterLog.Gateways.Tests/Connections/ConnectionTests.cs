using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Gateways.Tests.Quotas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace ClusterLog.Gateways.Tests.Connections;

public sealed class ConnectionTests(SecureCluster secure)
{
    private static CancellationToken Token => GatewayCluster.Cancellation;

    private Admin Admin => secure.Admin;

    [Theory]
    [InlineData("native", ConnectionProtocol.Native)]
    [InlineData("http", ConnectionProtocol.Http)]
    [InlineData("amqp", ConnectionProtocol.Amqp)]
    [InlineData("sqs", ConnectionProtocol.Aws)]
    public async Task Producer_OfAnyProtocol_IsListedAndClosed(string name, ConnectionProtocol protocol)
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var (driver, queue) = (user.Open(name), user.Name);
        await driver.CreateAsync(queue);
        await driver.SendAsync(queue, new string('x', 5000));

        // A request's bytes are counted after it has been dispatched, so its response can come first.
        var producers = await Admin.UntilConnectionsAsync(
            new() { Topic = queue }, static all => all.Any(static one => one.BytesIn > 5000));
        var producer = producers.MaxBy(static one => one.BytesIn)!;
        Assert.Equal(new(ConnectionRole.Producer, queue, null, null), Assert.Single(producer.Uses));
        Assert.Equal((protocol, user.Name, true), (producer.Protocol, producer.User, producer.IsEncrypted));
        Assert.StartsWith("127.0.0.1:", producer.Address, StringComparison.Ordinal);
        Assert.True(producer is { BytesIn: > 5000, BytesOut: > 0 });

        // The gateways' own clients are logged in as the user too.
        var own = await Admin.UntilConnectionsAsync(new() { User = user.Name }, static all => all.Count > 0);
        Assert.All(own, one => Assert.Equal(protocol, one.Protocol));

        await Admin.Connections.CloseAsync(producer.Id, cancellationToken: Token);
        await Admin.UntilConnectionsAsync(new() { User = user.Name }, all => all.All(one => one.Id != producer.Id));
        await AssertFailsAsync(ErrorCode.UnknownConnection, Admin.Connections.CloseAsync(producer.Id, null, Token));
    }

    [Theory]
    [InlineData("native")]
    [InlineData("http")]
    [InlineData("amqp")]
    [InlineData("sqs")]
    public async Task Consumer_OfAnyProtocol_IsListedWhileItWaits(string name)
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var (driver, queue) = (user.Open(name), user.Name);
        await driver.CreateAsync(queue);

        var receiving = driver.ReceiveAsync(queue, 1);

        await Admin.UntilConnectionsAsync(
            new() { Subscription = queue }, all => all.Has(new(ConnectionRole.Receiver, queue, queue, null)));
        await driver.SendAsync(queue, "first");
        Assert.Single(await receiving);
    }

    [Fact]
    public async Task Close_OfAnAmqpConsumer_TellsItTheReasonAndReleasesItsMessage()
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var (other, queue) = (user.Open("amqp"), user.Name);
        await other.CreateAsync(queue);
        await other.SendAsync(queue, "held");
        await using var amqp = await user.ConnectAmqpAsync();
        var channel = await amqp.CreateChannelAsync(cancellationToken: Token);
        var (consumer, held) = (new AsyncEventingBasicConsumer(channel), new TaskCompletionSource());
        consumer.ReceivedAsync += (_, _) => Task.FromResult(held.TrySetResult());
        await channel.BasicConsumeAsync(queue, autoAck: false, consumer, Token);
        await held.Task.WaitAsync(user.Token);
        var listed = Assert.Single(
            await Admin.UntilConnectionsAsync(new() { Subscription = queue }, static all => all.Count > 0));
        Assert.StartsWith("RabbitMQ ", listed.Software, StringComparison.Ordinal);
        await AssertFailsAsync(
            ErrorCode.InvalidArgument, Admin.Connections.CloseAsync(listed.Id, new string('é', 101), Token));

        await Admin.Connections.CloseAsync(listed.Id, "stuck since noon", Token);

        await GatewayCluster.UntilAsync(() => Task.FromResult(!amqp.IsOpen));
        Assert.Equal(
            (320, "CONNECTION_FORCED - closed by an administrator: stuck since noon"),
            (amqp.CloseReason!.ReplyCode, amqp.CloseReason.ReplyText));
        Assert.Equal("held", Assert.Single(await other.ReceiveAsync(queue, 1)).Body);
    }

    [Fact]
    public async Task List_WithoutRightsOnTheCluster_HidesOtherUsersAndNames()
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var (driver, queue) = (user.Open("amqp"), user.Name);
        await driver.CreateAsync(queue);
        await driver.SendAsync(queue, "own");
        var login = new Client.Credentials { User = "admin", Password = secure.Cluster.AdminPassword };
        await using var stranger = secure.Cluster.Connect(login);
        await using var producer = stranger.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord(queue, "other"u8.ToArray()), Token);
        await using var client = secure.Cluster.Connect(user.Credentials);
        var connections = client.Admin.Connections;

        var list = await connections.ListAsync(new() { Topic = queue }, Token);

        Assert.Equal(user.Name, Assert.Single(list.Connections).User);
        Assert.NotEqual(0, list.HiddenCount);
        Assert.Equal(0, (await connections.ListAsync(new() { Topic = queue, User = "admin" }, Token)).HiddenCount);
        await AssertFailsAsync(ErrorCode.UnknownTopic, connections.ListAsync(new() { Topic = $"{queue}-no" }, Token));
        await AssertFailsAsync(ErrorCode.AccessDenied, connections.ListAsync(null, Token));
        await AssertFailsAsync(ErrorCode.AccessDenied, connections.CloseAsync(list.Connections[0].Id, null, Token));
    }

    [Fact]
    public async Task TenantAdministrator_SeesAndClosesOnlyItsTenantsConnections()
    {
        await using var boss = await ContractUser.CreateAsync(secure);
        var (tenant, outside) = ($"t{Guid.NewGuid():N}", $"x{boss.Name}");
        await Admin.Tenants.CreateAsync(tenant, new() { Administrators = [$"User:{boss.Name}"] }, null, Token);
        await using var member = secure.Cluster.Connect(await secure.CreateUserAsync($"{tenant}.app"));
        await using var sharer = secure.Cluster.Connect(await secure.CreateUserAsync($"{tenant}.sharer"));
        await Admin.CreateTopicAsync(outside, 1, 1, Token);
        await Admin.Security.AddAclsAsync(
            [new($"User:{tenant}.sharer", AclResourceType.Topic, outside, AclOperation.Write)], Token);
        await secure.Cluster.SyncAsync();
        await member.Admin.ListTopicsAsync(Token);
        await using var producer = sharer.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord(outside, "shared"u8.ToArray()), Token);
        await using var client = secure.Cluster.Connect(boss.Credentials);

        var seen = await client.Admin.UntilConnectionsAsync(
            new(), static all => all.Has(new(ConnectionRole.Producer, NameFilter.Hidden, null, null)));

        Assert.All(seen, one => Assert.Equal(tenant, one.Tenant));
        var foreign = (await Admin.Connections.ListAsync(new() { User = "admin" }, Token)).Connections[0];
        var privileged = seen.First(one => one.User == $"{tenant}.sharer");
        await AssertFailsAsync(ErrorCode.AccessDenied, client.Admin.Connections.CloseAsync(foreign.Id, null, Token));
        await AssertFailsAsync(ErrorCode.AccessDenied, client.Admin.Connections.CloseAsync(privileged.Id, null, Token));
        var managed = seen.First(one => one.User == $"{tenant}.app");
        await client.Admin.Connections.CloseAsync(managed.Id, null, Token);
        await client.Admin.UntilConnectionsAsync(new(), all => all.All(one => one.Id != managed.Id));
    }

    private static async Task AssertFailsAsync(ErrorCode code, Task call) =>
        Assert.Equal(code, (await Assert.ThrowsAnyAsync<ClusterLogException>(() => call)).Code);
}
