using System.Net;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Authentication;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using static ClusterLog.Broker.Tests.Services.Authentication.LoginCluster;

namespace ClusterLog.Broker.Tests.Services.Authentication;

public sealed class LoginAvailabilityTests
{
    [Fact(Timeout = HangsAfterMs)]
    public async Task Broker_WithoutAMajority_UsesItsAccountsUntilItRestarts()
    {
        await using var cluster = await TestCluster.StartAsync(
            2, Cancel, static options => options.Authentication.Mode = AuthenticationMode.Optional);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Security, Cancel);
        await using var client = cluster.CreateClient();
        await client.Admin.Security.CreateUserAsync("alice", Password, cancellationToken: Cancel);
        while (cluster[1].Metadata is not { HasCaughtUp: true, Snapshot.Security.Users.IsEmpty: false })
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancel);
        }

        await cluster.StopBrokerAsync(2, abruptly: true);
        await using var pool = PoolOf(Alice, new());
        Assert.Equal(ErrorCode.None, await LogInAsync(pool, cluster));

        await cluster.StopBrokerAsync(1, abruptly: true);
        await cluster.StartBrokerAsync(1, Cancel);
        await using var later = PoolOf(Alice, new());
        Assert.Equal(ErrorCode.MetadataNotAvailable, await LogInAsync(later, cluster));
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task RejectedPassword_IsNotRepeatedForFiveSeconds()
    {
        await using var login = new LoginCluster();
        await login.StartAsync(options => options.Authentication.FailuresPerMinuteMax = 1);
        var time = new ManualTimeProvider();
        await using var pool = PoolOf(Alice with { Password = "wrong" }, time);
        Assert.Equal(ErrorCode.AuthenticationFailed, await LogInAsync(pool, login.Cluster));

        // A second attempt that reaches the broker is throttled.
        time.Advance(TimeSpan.FromSeconds(4));
        Assert.Equal(ErrorCode.AuthenticationFailed, await LogInAsync(pool, login.Cluster));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.TooManyRequests, await LogInAsync(pool, login.Cluster));
    }

    [Fact(Timeout = HangsAfterMs)]
    [Trait("Category", "Sweep")]
    public async Task RejectedPassword_ThrottledOrNot_IsAnsweredAfter250Milliseconds()
    {
        await using var login = new LoginCluster();
        await login.StartAsync(options => options.Authentication.FailuresPerMinuteMax = 1);
        var time = new ManualTimeProvider();
        var services = LoginServicesOf(login.Cluster[1], time);
        await using var authenticator = new Authenticator(services);
        var caller = new Caller(new IPEndPoint(IPAddress.Loopback, 1), null!, Cancel);
        var session = new LoginSession(authenticator, services, caller, isEncrypted: true, certificate: null);

        foreach (var expected in new[] { ErrorCode.AuthenticationFailed, ErrorCode.TooManyRequests })
        {
            var attempt = session.StepAsync(SaslMechanisms.Plain, "\0alice\0wrong"u8.ToArray());
            while (time.TimerCount == 0 && !attempt.IsCompleted)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancel);
            }

            time.Advance(TimeSpan.FromMilliseconds(249));
            Assert.Equal((false, 1), (attempt.IsCompleted, time.TimerCount));
            time.Advance(TimeSpan.FromMilliseconds(1));
            Assert.Equal(expected, (await Assert.ThrowsAsync<BrokerException>(() => attempt)).Code);
        }
    }

    /// <summary>Only what a login uses, so that the broker's own timers stay off the manual clock.</summary>
    internal static ClientServices LoginServicesOf(BrokerHost broker, TimeProvider time, AuditLog? log = null) => new()
    {
        Options = broker.Options,
        Metadata = broker.Metadata,
        Audit = log ?? new(isEnabled: false, []),
        Time = time,
        Logger = NullLogger.Instance,
        StartedAt = 0,
        Shards = null!,
        MetadataService = null!,
        Leaders = null!,
        Watches = null!,
        Peers = null!,
        Storage = null!,
        Throttle = null!,
        ProduceWindow = null!,
        Payloads = null!,
        Metrics = null!,
        BytesWaiting = null!,
        BytesBuffered = null!,
        ColdFetches = null!,
        ReadAhead = null!,
        Keys = null!,
        Usage = null!,
        Groups = null!,
        Transactions = null!,
        RandomOf = null!,
    };

    private static ConnectionPool PoolOf(Credentials credentials, ManualTimeProvider time) =>
        new(new ClusterLogClientOptions { Credentials = credentials, TimeProvider = time }, NullLogger.Instance);

    private static async Task<ErrorCode> LogInAsync(ConnectionPool pool, TestCluster cluster)
    {
        var address = BrokerAddress.Parse($"{cluster[1].ClientEndPoint}");
        var error = await Record.ExceptionAsync(() => pool.GetAsync(address));
        return error is null ? ErrorCode.None : Assert.IsType<ClusterLogException>(error).Code;
    }
}
