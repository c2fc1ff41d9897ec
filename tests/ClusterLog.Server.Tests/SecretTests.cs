using ClusterLog.Client;
using ClusterLog.Server.Configuration;

namespace ClusterLog.Server.Tests;

public sealed class SecretTests : IDisposable
{
    private const string Secret = "marker-0123456789-abcdefghij";

    private readonly string _data = Directory.CreateTempSubdirectory("clusterlog-secret-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Theory(Timeout = 120_000)]
    [InlineData("{}", "(a secret)", "--set", $"JoinToken={Secret}", "--otlp-endpoint", $"http://user:{Secret}@127.0.0.1:1")]
    [InlineData("{}", "--join-token=***", $"--join-token={Secret}")]
    [InlineData("{}", "JoinToken:***", "--set", $"JoinToken:{Secret}", "--set", $"JoinTokn={Secret}")]
    [InlineData($$"""{"Shards": two, "JoinToken": "{{Secret}}"}""", "invalid JSON at line 1, column 13")]
    public async Task PrintConfig_ValidOrMistypedSecret_IsNotEchoed(string json, string expected, params string[] arguments)
    {
        var (file, cancellation) = (Path.Combine(_data, "broker.json"), TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(file, json, cancellation);
        await using var server = ServerProcess.Start(
            ["run", "--print-config", "--config", file, "--data-dir", _data, "--set", "BrokerId=1", "--set", "Cluster=1=127.0.0.1:9401", .. arguments]);
        await server.ExitCodeAsync(cancellation);

        var text = string.Join('\n', server.Output.Concat(server.Error));
        Assert.True(text.Contains(expected, StringComparison.Ordinal), text);
        Assert.DoesNotContain("marker", text, StringComparison.Ordinal);
    }

    [Fact(Timeout = 120_000)]
    [Trait("Category", "Sweep")]
    public async Task Log_LoginsAndAccountChanges_AreAuditedWithoutPasswords()
    {
        var (port, file, cancellation) = (FreePorts.FindBase(), Path.Combine(_data, "password"), TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(file, Secret, cancellation);
        await using var server = ServerProcess.Start(
            "run", "--broker-id", "1", "--cluster", $"1=127.0.0.1:{port + 1}", "--data-dir", Path.Combine(_data, "broker"),
            "--client-listen", $"127.0.0.1:{port}", "--peer-listen", $"127.0.0.1:{port + 1}", "--http-listen", "127.0.0.1:0",
            "--log-level", "debug", "--set", "Audit.Enabled=true",
            "--set", "Authentication.Mode=optional", "--set", $"Authentication.AdminPasswordFile={file}", "--set", $"JoinToken={Secret}");
        await server.WaitForOutputAsync("Broker 1 is ready", cancellation);
        await using var admin = Connect("admin", Secret);
        await admin.Admin.Security.CreateUserAsync("bob", Secret + "bob", null, cancellation);
        await using var bob = Connect("bob", Secret + "wrong");
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => bob.Admin.ListTopicsAsync(cancellation));

        await server.WaitForOutputAsync("Audit: AlterSecurity user:bob by User:admin from 127.0.0.1: succeeded", cancellation);
        await server.WaitForOutputAsync("Audit: Login user:bob by User:ANONYMOUS from 127.0.0.1: failed", cancellation);
        Assert.DoesNotContain(Secret, string.Join('\n', [.. server.Output, .. server.Error, error.ToString()]), StringComparison.Ordinal);

        ClusterLogClient Connect(string user, string password) =>
            new(new() { Bootstrap = [$"127.0.0.1:{port}"], Credentials = new() { User = user, Password = password } });
    }

    [Theory(Timeout = 120_000)]
    [Trait("Category", "Sweep")]
    [InlineData(null)]
    [InlineData("")]
    public async Task Run_MissingOrEmptyAdminPasswordFile_StopsAndNamesIt(string? content)
    {
        var (port, file) = (FreePorts.FindBase(), Path.Combine(_data, "password"));
        var cancellation = TestContext.Current.CancellationToken;
        await (content is null ? Task.CompletedTask : File.WriteAllTextAsync(file, content, cancellation));
        await using var server = ServerProcess.Start(
            "run", "--broker-id", "1", "--cluster", $"1=127.0.0.1:{port + 1}", "--data-dir", Path.Combine(_data, "b"),
            "--client-listen", $"127.0.0.1:{port}", "--peer-listen", $"127.0.0.1:{port + 1}",
            "--http-listen", "127.0.0.1:0", "--set", "Authentication.Mode=required",
            "--set", $"Authentication.AdminPasswordFile={file}");

        Assert.Equal(1, await server.ExitCodeAsync(cancellation));
        var text = string.Join('\n', server.Output.Concat(server.Error));
        Assert.Contains("The admin password file cannot be used.", text, StringComparison.Ordinal);
        Assert.Contains(file, text, StringComparison.Ordinal);
    }

    [Fact]
    public void Settings_NamedLikeASecret_AreMarked()
    {
        string[] endings = ["Token", "Password", "Secret", "Key"];
        Assert.All(
            SettingTable.All.Where(setting => endings.Any(ending => setting.Path.EndsWith(ending, StringComparison.Ordinal))),
            static setting => Assert.True(setting.IsSecret, setting.Path));
    }
}
