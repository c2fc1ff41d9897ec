using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client.Testing;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class ApplyCommandTests : IDisposable
{
    private readonly string _password = Path.GetTempFileName();
    private readonly string _file = Path.GetTempFileName();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Array.ForEach([_password, _file], File.Delete);

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Apply_AsATenantAdministrator_ChecksAppliesAndKeepsOwnAccess()
    {
        await File.WriteAllTextAsync(_password, "a long enough password", Token);
        await using var cluster = await TestCluster.StartAsync(new() { Configure = Secure }, Token);
        await RunAsync("admin", $"user create ann --new-password-file {_password}");
        await RunAsync("admin", "tenant create shop --admin ann");
        await RunAsync("admin", "topic create other");
        await File.WriteAllTextAsync(
            _file, "topics: [shop.a]\nacls: [{principal: ann, group: shop.g, allow: read}]", Token);

        Assert.StartsWith("+ topic shop.a\n+ acl ", await RunAsync("ann", $"apply -f {_file} --check", ExitCode.Drift));
        Assert.EndsWith("2 created, 0 updated, 0 deleted.\n", await RunAsync("ann", $"apply -f {_file}"));
        await File.WriteAllTextAsync(_file, await RunAsync("ann", "export -o json"), Token);
        Assert.Equal("No changes.\n", await RunAsync("ann", $"apply -f {_file} --check --prune"));

        await File.WriteAllTextAsync(_file, "topics: [shop.b, elsewhere]", Token);
        await RunAsync("ann", $"apply -f {_file}", ExitCode.Failed);
        await File.WriteAllTextAsync(_file, "topics: []\nacls: []", Token);
        await RunAsync("ann", $"apply -f {_file} --prune", ExitCode.Usage);
        Assert.Equal(
            "- topic shop.a\n0 created, 0 updated, 1 deleted.\n",
            await RunAsync("ann", $"apply -f {_file} --prune -y"));

        async Task<string> RunAsync(string user, string line, int exitCode = ExitCode.Success) =>
            (await ClusterCli.RunAsync(cluster, $"{line} --user {user} --password-file {_password}", exitCode, Token))
            .Output;
    }

    private void Secure(BrokerOptions options)
    {
        options.Authentication.Mode = AuthenticationMode.Required;
        options.Authentication.AdminPasswordFile = _password;
        options.Authorization.Mode = AuthorizationMode.Enforce;
    }
}
