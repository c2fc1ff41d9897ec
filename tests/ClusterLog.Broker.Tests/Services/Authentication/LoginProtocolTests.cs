using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Broker.Tests.Services.Authentication.LoginCluster;

namespace ClusterLog.Broker.Tests.Services.Authentication;

public sealed class LoginProtocolTests : IAsyncDisposable
{
    private readonly LoginCluster _login = new();

    public ValueTask DisposeAsync() => _login.DisposeAsync();

    [Fact(Timeout = HangsAfterMs)]
    public async Task BeforeLogin_OnlySmallHandshakeAndLoginRequests_AreServed()
    {
        await _login.StartAsync();
        var raw = await _login.OpenAsync();
        var hello = await raw.AskAsync<HandshakeRequest, HandshakeResponse>(RawFrames.Handshake with { WantsIds = true });
        Assert.Equal((0, "", "", 0), (hello.BrokerId, hello.ClusterId, hello.ServerVersion, hello.TimeMs));
        await raw.SendAsync(BitConverter.GetBytes((64 << 10) + 1));
        Assert.Equal(ErrorCode.FrameTooLarge, Assert.Single(await raw.ReceiveUntilClosedAsync()).Error);

        foreach (var api in ApiRegistry.All.Where(api => api.Key is not (ApiKey.Handshake or ApiKey.Authenticate)))
        {
            raw = await _login.OpenAsync();
            await raw.TryAskAsync(Sasl("SCRAM-SHA-256", "n,,n=admin,r=x"));
            await raw.SendAsync(RawFrames.WithLength([0x93, 0xCC, (byte)api.Key, 1, 9]));
            Assert.Equal(ErrorCode.AuthenticationRequired, Assert.Single(await raw.ReceiveUntilClosedAsync()).Error);
        }

        raw = await _login.OpenAsync();
        _login.Cluster.OptionsOf(1).Limits.HandshakeTimeout = TimeSpan.FromMilliseconds(100);
        Assert.Empty(await raw.ReceiveUntilClosedAsync());
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Scram_UnknownUser_LooksLikeAWrongPasswordAcrossRestarts()
    {
        await _login.StartAsync();
        var (known, unknown, other) = (await GuessAsync("alice"), await GuessAsync("nobody"), await GuessAsync("other"));
        await _login.Cluster.StopBrokerAsync(1);
        await _login.Cluster.StartBrokerAsync(1, Cancel);
        await _login.LogInAsync(Alice);

        Assert.Equal((known.Salt.Length, known.Iterations, known.Error), (unknown.Salt.Length, unknown.Iterations, unknown.Error));
        Assert.NotEqual(unknown.Salt, other.Salt);
        Assert.Equal(unknown, await GuessAsync("nobody"));
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task PlainAndBearer_NeedTls_AndCannotSwitchUser()
    {
        await _login.StartAsync();
        var (clear, raw) = (await _login.OpenAsync(), await _login.OpenAsync(isEncrypted: true));

        Assert.Equal("Login failed: PLAIN requires TLS.", (await clear.TryAskAsync(Plain("alice"))).Failure.Message);
        Assert.Equal("Login failed: OAUTHBEARER requires TLS.", (await clear.TryAskAsync(Sasl("OAUTHBEARER", ""))).Failure.Message);
        Assert.Equal(ErrorCode.AuthenticationFailed, (await raw.TryAskAsync(Plain("alice", "wrong"))).Error);
        Assert.Equal("alice", (await raw.TryAskAsync(Plain("alice"))).Body<AuthenticateResponse>().User);
        Assert.Empty(await raw.ReadAllAsync("orders", 0));
        Assert.Equal(ErrorCode.AuthenticationFailed, (await raw.TryAskAsync(Plain("admin"))).Error);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Failures_OverTheLimit_ThrottleOnlyThatUser()
    {
        await _login.StartAsync(options => options.Authentication.FailuresPerMinuteMax = 1);
        await GuessAsync("alice");
        var raw = await _login.OpenAsync(isEncrypted: true);

        Assert.Equal(ErrorCode.TooManyRequests, (await raw.TryAskAsync(Plain("alice"))).Error);
        Assert.Equal(ErrorCode.None, (await raw.TryAskAsync(Plain("admin"))).Error);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Failures_ForManyUsers_ThrottleTheAddress()
    {
        await _login.StartAsync(options => options.Authentication.FailuresPerMinuteMax = 1);

        var errors = await Task.WhenAll(Enumerable.Range(0, 60).Select(async i =>
            (await (await _login.OpenAsync(isEncrypted: true)).TryAskAsync(Plain($"guess-{i}"))).Error));

        Assert.InRange(errors.Count(error => error == ErrorCode.AuthenticationFailed), 25, 55);
        Assert.Contains(ErrorCode.TooManyRequests, errors);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Optional_AdmitsAnonymousClients_ButNotAfterAFailedLogin()
    {
        await _login.StartAsync(options => options.Authentication.Mode = AuthenticationMode.Optional);
        await _login.LogInAsync(new());
        var raw = await _login.OpenAsync();

        Assert.Equal(ErrorCode.AuthenticationFailed, (await raw.TryAskAsync(Sasl("", "c=biws"))).Error);
        Assert.Equal(ErrorCode.AuthenticationRequired, (await raw.TryAskAsync(new MetadataRequest([]))).Error);
    }

    [Fact(Timeout = HangsAfterMs)]
    [Trait("Category", "Sweep")]
    public async Task DeletionNewPasswordAndExpiry_CloseLongPolls_AndSpareOthers()
    {
        await _login.StartAsync();
        await _login.Admin.Security.CreateUserAsync("bob", Password, cancellationToken: Cancel);
        var bystander = await _login.OpenAsync(isEncrypted: true);
        await bystander.TryAskAsync(Plain("admin"));
        Task<List<RawReply>>[] polls =
        [
            await PollAsync(() => Plain("alice")),
            await PollAsync(() => Plain("bob")),
            await PollAsync(() => Sasl("OAUTHBEARER", $"n,,\u0001auth=Bearer {_login.Issuer.Issue("carol", seconds: 2)}\u0001\u0001")),
        ];

        await _login.Admin.Security.SetPasswordAsync("alice", "new", Cancel);
        await _login.Admin.Security.DeleteUserAsync("bob", Cancel);

        Assert.DoesNotContain((await Task.WhenAll(polls)).SelectMany(replies => replies), reply => reply.Error == ErrorCode.None);
        Assert.Empty(await bystander.ReadAllAsync("orders", 0));
    }

    private static AuthenticateRequest Plain(string user, string password = Password) => Sasl("PLAIN", $"\0{user}\0{password}");

    private async Task<Task<List<RawReply>>> PollAsync(Func<AuthenticateRequest> login)
    {
        var raw = await _login.OpenAsync(isEncrypted: true);
        while ((await raw.TryAskAsync(login())).Error != ErrorCode.None)
        {
            // On a loaded machine a short token can expire before it is checked.
        }

        await raw.SendAsync(99, RawFrames.Fetch("orders", 0, 0) with { MaxWaitMs = HangsAfterMs, MinBytes = 1 });
        return raw.ReceiveUntilClosedAsync();
    }

    private async Task<(string Salt, string Iterations, string Error)> GuessAsync(string user)
    {
        var raw = await _login.OpenAsync();
        var fields = TextOf(await raw.TryAskAsync(Sasl("SCRAM-SHA-256", $"n,,n={user},r=x"))).Split(',');
        var reply = await raw.TryAskAsync(Sasl("", $"c=biws,{fields[0]},p={Convert.ToBase64String(new byte[32])}"));
        Assert.Equal(ErrorCode.AuthenticationFailed, reply.Error);
        return (fields[1], fields[2], reply.Failure.Message);
    }
}
