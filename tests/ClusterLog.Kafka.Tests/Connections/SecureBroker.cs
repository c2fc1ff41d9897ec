using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Broker.Tests.Services.Authentication;
using ClusterLog.Client;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Tests.Connections;

/// <summary>Requires logins and enforces ACLs. TLS is optional, so that the raw client can connect.</summary>
public sealed class SecureBroker : KafkaCluster
{
    public const string Password = "a long test password";

    public SecureBroker() => Size = 1;

    internal LoopbackIssuer Issuer { get; } = new();

    public override async ValueTask InitializeAsync()
    {
        await Issuer.StartAsync();
        await base.InitializeAsync();
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Issuer.DisposeAsync();
    }

    /// <summary>Creates a user with all rights on a topic of the same name.</summary>
    public async Task<string> CreateUserAsync()
    {
        var name = await CreateTopicAsync();
        await Native.Admin.Security.CreateUserAsync(name, Password, cancellationToken: Cancelled);
        await Native.Admin.Security.AddAclsAsync(
            [new($"User:{name}", AclResourceType.Topic, name, AclOperation.All), new($"User:oidc/{name}", AclResourceType.Topic, name, AclOperation.All)], Cancelled);
        return name;
    }

    public string[] Login(string user, string mechanism = "SCRAM-SHA-256") =>
        ["security.protocol=sasl_ssl", $"ssl.ca.location={Folder}/ca.crt", $"sasl.mechanism={mechanism}", $"sasl.username={user}", $"sasl.password={Password}"];

    internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
    {
        using var ca = CertificateAuthority.OpenOrCreate(Folder, TimeProvider.System);
        (broker.Tls.CertificateFile, broker.Tls.KeyFile) = ca.IssueBroker("broker", ["127.0.0.1"]);
        (broker.Tls.CaFile, broker.Tls.ClientMode) = (ca.CaFile, TlsMode.Optional);
        File.WriteAllText(broker.Authentication.AdminPasswordFile = Path.Combine(Folder, "password"), Password);
        (broker.Authentication.Mode, broker.Authorization.Mode, broker.Audit.Enabled) = (AuthenticationMode.Required, AuthorizationMode.Enforce, true);
        (broker.Authentication.Oidc.Issuer, broker.Authentication.Oidc.Audience) = (Issuer.Url, LoopbackIssuer.Audience);
        client.Credentials = new() { User = "admin", Password = Password };
    }
}
