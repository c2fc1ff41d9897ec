using System.Security.Cryptography.X509Certificates;
using ClusterLog.Amqp.Tests.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Security;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;
using static ClusterLog.Amqp.Tests.Clusters.Rabbit;

namespace ClusterLog.Amqp.Tests.Clients;

public sealed class SecurityTests
{
    [Fact]
    public async Task User_OverTls_IsConfinedToItsVirtualHostUntilDeleted()
    {
        await using var cluster = await GatewayCluster.StartAsync(1, isSecure: true);
        var security = cluster.Client.Admin.Security;
        await security.CreateUserAsync("ann", "password");
        await security.AddAclsAsync(new[] { AclResourceType.Topic, AclResourceType.Subscription }
            .Select(static type => new AclEntry("User:ann", type, "shop._.", AclOperation.All) { IsPrefix = true }));
        var refused = await Assert.ThrowsAsync<BrokerUnreachableException>(() => ConnectAsync(cluster, "shop", "wrong"));
        Assert.IsType<AuthenticationFailureException>(refused.InnerException);

        await using var own = await ConnectAsync(cluster, "shop", "password");
        var channel = await own.CreateChannelAsync(new(true, true));
        await channel.DeclareAsync("dead");
        await channel.QueueBindAsync("dead", "amq.fanout", "");
        await channel.DeclareAsync("q", ("x-dead-letter-exchange", "amq.fanout"));
        await channel.SendAsync("q", "a", new() { UserId = "ann" });
        await channel.BasicRejectAsync((await channel.BasicGetAsync("q", false))!.DeliveryTag, false);
        Assert.Equal("a", (await (await channel.ListenAsync("dead")).NextAsync()).Body);

        await cluster.Client.Admin.Queues.CreateAsync("q");
        await using var foreign = await ConnectAsync(cluster, "/", "password");
        foreach (var call in new Func<IChannel, Task>[]
        {
            static one => one.SendAsync("q", ""), static one => one.SendAsync("", "", exchange: "amq.topic"), static one => one.ListenAsync("q"),
            static one => one.QueueDeclarePassiveAsync("missing"), static one => one.QueueDeleteAsync("q"), static one => one.ExchangeDeclareAsync("x", "topic"),
        })
        {
            await FailsAsync(403, async () => await call(await foreign.CreateChannelAsync(new(true, true))));
        }

        await security.DeleteUserAsync("ann");
        await GatewayCluster.UntilAsync(() => Task.FromResult(!own.IsOpen && !foreign.IsOpen));
        Assert.Equal(320, foreign.CloseReason!.ReplyCode);
    }

    private static Task<IConnection> ConnectAsync(GatewayCluster cluster, string host, string password) => new ConnectionFactory
    {
        Uri = new($"amqp://ann:{password}@{GatewayCluster.Host}:{cluster.AmqpPort()}"),
        VirtualHost = host,
        AutomaticRecoveryEnabled = false,
        Ssl = new(GatewayCluster.Host, enabled: true)
        {
            CertificateValidationCallback = (_, certificate, chain, _) =>
            {
                chain!.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
                chain.ChainPolicy.CustomTrustStore.ImportFromPemFile(cluster.CaFile!);
                return chain.Build((X509Certificate2)certificate!);
            },
        },
    }.CreateConnectionAsync();
}
