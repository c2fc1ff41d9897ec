using System.Text;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Connections;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Gateways.Tests.Quotas;
using ClusterLog.Protocol;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Gateways.Tests.Redis;

public sealed class RedisConnectionTests(SecureCluster secure) : IAsyncLifetime
{
    private ContractUser _user = null!;

    public async ValueTask InitializeAsync() => _user = await ContractUser.CreateAsync(secure);

    public ValueTask DisposeAsync() => _user.DisposeAsync();

    [Fact]
    public async Task Commands_BeforeAndAfterTheLogin_AnswerInOrder()
    {
        using var redis = await RespClient.ConnectAsync(_user, logsIn: false);

        Assert.Collection(
            await redis.PipeAsync(
                "PING", "HELLO 4", $"ECHO {new string('a', 70_000)}", $"AUTH {_user.Name} wrong",
                $"HELLO 3 AUTH {_user.Name} password SETNAME app", "CLIENT GETNAME", "SET a b", "CLIENT",
                "CLIENT X", "CONFIG GET data*", "SELECT 1", "RESET", "PING", "QUIT"),
            Starts("-NOAUTH"), Starts("-NOPROTO"), Starts("-NOAUTH"), Starts("-WRONGPASS"),
            Starts("%[server redis version 7.0.15 proto :3"), Starts("app"), Starts("-ERR unknown command 'SET'"),
            Starts("-ERR wrong number of arguments for 'client'"), Starts("-ERR unknown subcommand 'X'"),
            Starts("%[databases 1]"), Starts("-ERR DB index"), Starts("+RESET"), Starts("-NOAUTH"), Starts("+OK"));
        Assert.Equal("closed", await redis.ReadAsync());
    }

    [Fact]
    public async Task Reads_OfOtherTypes_AnswerAsForAMissingKeyExceptOnAStream()
    {
        using var redis = await RespClient.ConnectAsync(_user);
        var key = _user.Name;

        Assert.Equal(
            [":0", "nil", "[]", "[]", "nil"],
            await redis.PipeAsync(
                $"ZCOUNT {key} 0 5", $"GET {key}", $"LRANGE {key} 0 -1", $"HGETALL {key}",
                "GET __Booksleeve_TieBreak"));
        Assert.Collection(
            await redis.PipeAsync(
                $"ZADD {key} 1 a", $"XGROUP CREATE {key} g $ MKSTREAM", $"ZCOUNT {key} 0 5", "HELLO 3", "HGETALL a"),
            Starts("-ERR unknown command 'ZADD'"), Starts("+OK"), Starts("-WRONGTYPE"), Starts("%["), Starts("%[]"));
    }

    [Theory]
    [InlineData("POST / HTTP/1.1\r\nPING\r\n")]
    [InlineData("*1\r\n:1\r\nPING\r\n")]
    public async Task Input_OfAnotherProtocol_EndsTheConnectionWithAnError(string input)
    {
        using var redis = await RespClient.ConnectAsync(_user);
        await redis.SendAsync(input);

        Assert.StartsWith("-ERR Protocol error", await redis.ReadAsync());
        Assert.Equal("closed", await redis.ReadAsync());
    }

    [Fact]
    public async Task Login_AtTheConnectionQuota_IsRefusedUntilOneQuits()
    {
        await _user.SetQuotaAsync(new(Connections: 1));
        using var first = await RespClient.ConnectAsync(_user);
        using var second = await RespClient.ConnectAsync(_user, logsIn: false);

        Assert.StartsWith("-ERR max number of clients", await second.RunAsync($"AUTH {_user.Name} password"));
        Assert.Equal(["+OK", "+OK"], await first.PipeAsync($"AUTH {_user.Name} password", "QUIT"));
        Assert.Equal("closed", await first.ReadAsync());
        using var third = await RespClient.ConnectAsync(_user);
    }

    [Fact]
    public async Task Connection_InTheRegistry_HasItsNameAndUsesAndCanBeClosed()
    {
        using var redis = await RespClient.ConnectAsync(_user);
        await redis.PipeAsync("CLIENT SETNAME shop", "CLIENT SETINFO LIB-NAME lib", $"XADD {_user.Name} * a 1");
        await redis.SendAsync(RespClient.Encode("XREAD", "BLOCK", "0", "STREAMS", _user.Name, "$"));

        var listed = Assert.Single(await secure.Admin.UntilConnectionsAsync(
            new() { User = _user.Name }, static all => all is [{ Uses.Count: 2 }, ..]));
        Assert.Equal((ConnectionProtocol.Redis, "shop", "lib"), (listed.Protocol, listed.ClientName, listed.Software));
        await secure.Admin.Connections.CloseAsync(listed.Id, cancellationToken: _user.Token);
        Assert.Equal("closed", await redis.ReadAsync());
    }

    [Fact]
    public async Task Connection_OfADeletedUser_IsClosed()
    {
        using var redis = await RespClient.ConnectAsync(_user);
        await secure.Admin.Security.DeleteUserAsync(_user.Name, _user.Token);

        Assert.Equal("closed", await redis.ReadAsync());
    }

    [Fact]
    public async Task Xadd_BeforeAnUnfinishedCommand_IsAnswered()
    {
        using var redis = await RespClient.ConnectAsync(_user);
        var xadd = RespClient.Encode("XADD", _user.Name, "*", "a", "b");

        await redis.SendAsync(xadd + xadd[..^5]);
        Assert.EndsWith("-0", await redis.ReadAsync());
        await redis.SendAsync(xadd[^5..]);
        Assert.EndsWith("-1", await redis.ReadAsync());
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Pipeline_ThatIsSentInFullBeforeALargeReplyIsRead_IsAnswered()
    {
        using var redis = await RespClient.ConnectAsync(_user);
        var (key, value) = (_user.Name, new string('x', 1_000_000));
        await redis.PipeAsync(Enumerable.Repeat($"XADD {key} * value {value}", 8));

        // Both directions have more than the sockets buffer.
        var replies = await redis.PipeAsync([$"XRANGE {key} - +", .. Enumerable.Repeat($"PING {value}", 12)]);

        Assert.Equal(8, replies[0].Split($"[value {value}]").Length - 1);
        Assert.True(replies[^1] == value);
    }

    [Fact]
    public async Task Pipeline_OfDeletesThatNameOneEntry_CountsItInTheFirst()
    {
        using var redis = await RespClient.ConnectAsync(_user);
        var key = _user.Name;
        var ids = await redis.PipeAsync(Enumerable.Repeat($"XADD {key} * a b", 16));

        var counts = await redis.PipeAsync(
            ids.Chunk(2).SelectMany(two => new[] { $"XDEL {key} {two[0]}", $"XDEL {key} {two[1]} {two[0]}" }));

        Assert.Equal(Enumerable.Repeat(":1", 16), counts);
    }

    [Fact]
    public async Task Push_DuringAReplyInParts_FollowsIt()
    {
        var (budget, socket) = (new MemoryBudget(1), new System.IO.Pipelines.Pipe());
        using var outbox = new Outbox(new(budget, "caller"));
        outbox.Add("a"u8, isPartial: true);
        outbox.Push("!"u8);
        outbox.Add("b"u8);
        outbox.Complete();
        await outbox.RunAsync(socket.Writer, _user.Token);

        Assert.Equal("ab!", Encoding.ASCII.GetString((await socket.Reader.ReadAsync(_user.Token)).Buffer));
        Assert.Equal(0, budget.Used);
    }

    private static Action<string> Starts(string start) => reply => Assert.StartsWith(start, reply);
}
