using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.Tests.Services.Authentication;
using ClusterLog.Gateways.Tests.Clusters;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class AmqpTokenTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Token_IsNotRefusedWhileTheIssuerIsDown_AndLosesItsConnectionWithItsKey()
    {
        await using var issuer = new LoopbackIssuer { IsDown = true };
        await issuer.StartAsync();
        await using var cluster = await GatewayCluster.StartAsync(1, isSecure: true, configure: options =>
            (options.Authentication.Oidc.Issuer, options.Authentication.Oidc.Audience) =
                (issuer.Url, LoopbackIssuer.Audience));

        var down = await Assert.ThrowsAsync<BrokerUnreachableException>(() => ConnectAsync(cluster, issuer));
        Assert.IsNotType<AuthenticationFailureException>(down.InnerException);
        Assert.Contains("code=506", down.ToString(), StringComparison.Ordinal);

        issuer.IsDown = false;
        await using var old = await RetryAsync(cluster, issuer);
        issuer.Key = LoopbackIssuer.NewKey();
        await using var current = await RetryAsync(cluster, issuer);

        await GatewayCluster.UntilAsync(() => Task.FromResult(!old.IsOpen));
        Assert.Equal((320, true), (old.CloseReason!.ReplyCode, current.IsOpen));
    }

    private static async Task<IConnection> RetryAsync(GatewayCluster cluster, LoopbackIssuer issuer)
    {
        IConnection? connection = null;
        await GatewayCluster.UntilAsync(async () =>
            await Record.ExceptionAsync(async () => connection = await ConnectAsync(cluster, issuer)) is null);
        return connection!;
    }

    private static Task<IConnection> ConnectAsync(GatewayCluster cluster, LoopbackIssuer issuer)
    {
        using var ca = X509CertificateLoader.LoadCertificateFromFile(cluster.CaFile!);
        var caName = ca.Subject;
        return new ConnectionFactory
        {
            HostName = GatewayCluster.Host,
            Port = cluster.AmqpPort(),
            UserName = "",
            Password = issuer.Issue("carol"),
            AutomaticRecoveryEnabled = false,
            Ssl = new(GatewayCluster.Host, enabled: true)
            {
                CertificateValidationCallback = (_, certificate, _, _) => certificate?.Issuer == caName,
            },
        }.CreateConnectionAsync();
    }
}
