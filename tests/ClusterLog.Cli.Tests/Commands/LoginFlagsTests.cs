using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class LoginFlagsTests
{
    [Fact]
    public async Task Options_OverrideVariables()
    {
        using var runner = new CommandRunner();
        (runner.Variables["CLUSTERLOG_USER"], runner.Variables["CLUSTERLOG_PASSWORD"]) = ("alice", "secret");
        await runner.RunAsync("topic", "list");
        Assert.Equal(new Credentials { User = "alice", Password = "secret" }, runner.Cluster.Options!.Credentials);
        await runner.RunAsync("topic", "list", "--token-file", "token");
        Assert.Equal(new Credentials { TokenFile = "token" }, runner.Cluster.Options.Credentials);
        runner.Variables["CLUSTERLOG_TOKEN_FILE"] = "token";
        await runner.RunAsync("topic", "list", "--user", "bob", "--password-file", "bob.txt");
        Assert.Equal(new Credentials { User = "bob", PasswordFile = "bob.txt" }, runner.Cluster.Options.Credentials);
    }

    [Theory]
    [InlineData("needs a password", "--user", "alice")]
    [InlineData("needs a user", "--password-file", "file")]
    [InlineData("needs a value", "--token-file", "")]
    [InlineData("either", "--user", "alice", "--token-file", "token")]
    public async Task IncompleteOrConflictingOptions_ExitWithTwo(string reason, params string[] options)
    {
        using var runner = new CommandRunner();
        Assert.Equal(ExitCode.Usage, await runner.RunAsync(["topic", "list", .. options]));
        Assert.Contains(reason, runner.Error, StringComparison.Ordinal);
    }
}
