using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Gateways.Tests.Redis;

public sealed class RedisTransactionTests(SecureCluster secure) : IAsyncLifetime
{
    private ContractUser _user = null!;
    private RespClient _redis = null!;

    private string A => $"{_user.Name}-a";

    private string B => $"{_user.Name}-b";

    public async ValueTask InitializeAsync()
    {
        _user = await ContractUser.CreateAsync(secure);
        _redis = await RespClient.ConnectAsync(_user);
    }

    public ValueTask DisposeAsync()
    {
        _redis.Dispose();
        return _user.DisposeAsync();
    }

    [Fact]
    public async Task Exec_WithAddsToTwoStreams_StoresAllOrNone()
    {
        var right = new AclEntry($"User:{_user.Name}", AclResourceType.TransactionalId, A, AclOperation.Write);
        await secure.Admin.Security.AddAclsAsync([right with { IsPrefix = true }], _user.Token);
        await secure.Cluster.SyncAsync();
        string[] commands = [$"XADD {A} * n 1", $"XADD {B} * n {new string('x', 2000)}", $"XLEN {A}", $"XLEN {B}"];
        await _redis.RunAsync($"XGROUP CREATE {B} g $ MKSTREAM");
        await LimitAsync(B, "1000");

        Assert.Matches(@"^\[-ERR .* -ERR .* :0 :0\]$", await ExecAsync(commands));
        await LimitAsync(B, "default");
        Assert.Matches(@"^\[\d+-\d+ \d+-\d+ :1 :1\]$", await ExecAsync(commands));
    }

    [Fact]
    public async Task Exec_WhoseAddFails_AcknowledgesNothing()
    {
        await _redis.RunAsync($"XGROUP CREATE {A} g $ MKSTREAM");
        await LimitAsync(A, "1000");
        var id = (await _redis.PipeAsync($"XADD {A} * n 1", $"XREADGROUP GROUP g c STREAMS {A} >"))[0];
        string[] settle = [$"XACK {A} g {id}", $"XDEL {A} {id}"];

        Assert.Matches(
            @"^\[-EXECABORT .* -EXECABORT .* -ERR .*\]$",
            await ExecAsync([.. settle, $"XADD {A} * n {new string('x', 2000)}"]));
        Assert.Matches(
            @"^\[:1 :1 (\d+)-1 \1-2 :2\]$",
            await ExecAsync([.. settle, $"XADD {A} * n 2", $"XADD {A} * n 3", $"XLEN {A}"]));
    }

    [Theory]
    [InlineData("XADD A * n 1,XADD B * n 1", "-NOPERM")]
    [InlineData("XADD A * n 1,XLEN A,XADD A * n 1", "-ERR This transaction cannot be atomic")]
    [InlineData("DEL A,XADD A * n 1", "-ERR This transaction cannot be atomic")]
    [InlineData("XADD A * n 1,XADD A 1-1 n 1", "-ERR Explicit IDs")]
    [InlineData("XADD A * n 1,INCR B", "-ERR unknown command")]
    public async Task Queue_OfACommandThatCannotBeHonoured_DiscardsTheTransaction(string script, string error)
    {
        var commands = script.Split(',').Select(line =>
            string.Join(' ', line.Split(' ').Select(word => word == "A" ? A : word == "B" ? B : word)));

        var replies = await _redis.PipeAsync(["MULTI", .. commands, "EXEC", $"EXISTS {A} {B}"]);

        Assert.StartsWith(error, replies[^3]);
        Assert.StartsWith("-EXECABORT", replies[^2]);
        Assert.Equal(":0", replies[^1]);
    }

    private async Task<string> ExecAsync(string[] commands) =>
        (await _redis.PipeAsync(["MULTI", .. commands, "EXEC"]))[^1];

    private async Task LimitAsync(string topic, string bytes)
    {
        Dictionary<string, string> limit = new() { [TopicSetting.MaxRecordBytes] = bytes };
        await secure.Admin.AlterTopicAsync(topic, limit, _user.Token);
        await secure.Cluster.SyncAsync();
    }
}
