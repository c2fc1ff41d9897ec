using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Services.Authentication;

/// <summary>One broker that requires logins, with optional TLS, a token issuer, the user alice and the topic orders.</summary>
internal sealed class LoginCluster : IAsyncDisposable
{
    public const string Password = "pässword, =1";
    public const int HangsAfterMs = 120_000;

    private readonly ConcurrentStack<IAsyncDisposable> _owned = [];

    public static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static Credentials Alice => new() { User = "alice", Password = Password };

    public static ProducerRecord Order => new("orders", "x"u8.ToArray());

    public TestCertificates Certificates { get; } = new();

    public LoopbackIssuer Issuer { get; } = new();

    public TestCluster Cluster { get; private set; } = null!;

    public Admin Admin { get; private set; } = null!;

    public static AuthenticateRequest Sasl(string mechanism, string text) => new(mechanism, new(Encoding.UTF8.GetBytes(text)));

    public static string TextOf(RawReply reply) => Encoding.UTF8.GetString(reply.Body<AuthenticateResponse>().Data.ToArray());

    public static async Task AssertFailsAsync(Task call, string reason, ErrorCode code = ErrorCode.AuthenticationFailed)
    {
        var error = await Assert.ThrowsAnyAsync<ClusterLogException>(() => call);
        Assert.True(error.Message.Contains(reason, StringComparison.Ordinal), error.Message);
        Assert.Equal((code, false), (error.Code, error.IsTransient));
    }

    public async Task StartAsync(Action<BrokerOptions>? configure = null)
    {
        var file = Certificates.PathOf("admin");
        await File.WriteAllTextAsync(file, Password + "\r\n", Cancel);
        await Own(Issuer).StartAsync();
        Cluster = Own(await TestCluster.StartAsync(1, Cancel, options =>
        {
            Certificates.Apply(options, TlsMode.Optional);
            (options.Authentication.Mode, options.Authentication.AdminPasswordFile) = (AuthenticationMode.Required, file);
            (options.Authentication.Oidc.Issuer, options.Authentication.Oidc.Audience) = (Issuer.Url, LoopbackIssuer.Audience);
            configure?.Invoke(options);
        }));
        Admin = Connect(new() { User = "admin", PasswordFile = file }).Admin;
        await Admin.Security.CreateUserAsync("alice", Password, cancellationToken: Cancel);
        await Admin.CreateTopicAsync("orders", 1, 1, Cancel);
    }

    /// <summary>Its retries outlast the test, so a call that fails was not retried.</summary>
    public ClusterLogClient Connect(Credentials credentials, TlsOptions? tls = null) => Own(new ClusterLogClient(new()
    {
        Bootstrap = [$"{Cluster[1].ClientEndPoint}"],
        Tls = tls ?? Certificates.Trust(),
        Credentials = credentials,
        RequestTimeout = TimeSpan.FromMinutes(5),
    }));

    public Task LogInAsync(Credentials credentials, TlsOptions? tls = null) => Connect(credentials, tls).Admin.ListTopicsAsync(Cancel);

    public async Task<RawClient> OpenAsync(bool isEncrypted = false)
    {
        var raw = Own(await RawClient.ConnectAsync(Cluster[1].ClientEndPoint, Cancel));
        await (isEncrypted ? raw.StartTlsAsync(Certificates.Trust().CaFile!) : Task.CompletedTask);
        await raw.TryAskAsync(RawFrames.Handshake);
        return raw;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var owned in _owned)
        {
            await owned.DisposeAsync();
        }

        Certificates.Dispose();
    }

    private T Own<T>(T owned)
        where T : IAsyncDisposable
    {
        _owned.Push(owned);
        return owned;
    }
}
