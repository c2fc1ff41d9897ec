using System.Net;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Testing;
using ClusterLog.Web;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Web.Sessions;

public sealed class ExpiryTests(SecureCluster secure)
{
    [Fact]
    public async Task Token_Expired_EndsItsTail()
    {
        await secure.Admin.OkAsync("POST topics", "{'name':'robot'}");
        await secure.AddAclAsync("oidc/robot", "robot", "read");
        (await Bearer(600).OkAsync("GET me")).Has("user", "oidc/robot");

        // On a slow machine, a token may expire before its tail opens.
        var seconds = 1;
        await WebCluster.UntilAsync(async () =>
            await Bearer(seconds *= 2).SendAsync("GET topics/robot/tail") is { Status: 200 } tail && tail.Text.Contains("event: problem\ndata: {\"status\":401"));

        HttpCaller Bearer(int lifetime) => secure.Cluster.Connect().With("Authorization", $"Bearer {secure.Issuer.Issue("robot", lifetime)}");
    }

    [Fact]
    public async Task Pool_FullIdleOrExpired_ClosesOnlyWhatItShould()
    {
        await secure.CreateUserAsync("pooled");
        var time = new ManualTimeProvider();
        var (options, broker) = (secure.Cluster.Services.GetRequiredService<WebOptions>(), secure.Cluster.Services.GetRequiredService<ILocalBroker>());
        var sessions = new SessionStore(options, broker, time);
        await using var pool = new ClientPool(options with { ClientsMax = 2 }, broker, sessions, time);
        var session = await sessions.GetAsync(IPAddress.Loopback, "pooled", SecureCluster.Password, WebCluster.Cancellation);
        var (held, evicted) = (await RentAsync(1), await RentAsync(2));
        Assert.Same(held.Client, (await RentAsync(1)).Client);
        Assert.Equal(ErrorCode.TooManyRequests, (await Assert.ThrowsAsync<ClusterLogException>(() => RentAsync(3))).Code);

        evicted.Dispose();
        var idle = await RentAsync(3);
        Assert.True(evicted.Ended.IsCancellationRequested);
        idle.Dispose();
        time.Advance(ClientPool.IdleTimeout);
        await pool.SweepAsync();
        Assert.Equal((true, false), (idle.Ended.IsCancellationRequested, held.Ended.IsCancellationRequested));

        time.Advance(options.SessionLifetime);
        Assert.Equal(ErrorCode.AuthenticationRequired, (await Assert.ThrowsAsync<ClusterLogException>(() => RentAsync(1))).Code);

        Task<ClientLease> RentAsync(byte host) => pool.RentAsync(new(session, new([127, 0, 0, host])), WebCluster.Cancellation);
    }
}
