using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client.Testing;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class RoleCommandTests : IDisposable
{
    private readonly string _passwordFile = Path.GetTempFileName();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => File.Delete(_passwordFile);

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task List_AsATenantAdministrator_LeavesOutTheAdminRole()
    {
        await File.WriteAllTextAsync(_passwordFile, "a long enough password", Token);
        await using var cluster = await TestCluster.StartAsync(new() { Configure = Secure }, Token);
        await RunAsync("admin", $"user create ann --new-password-file {_passwordFile}");
        await RunAsync("admin", "tenant create shop --admin ann");
        await RunAsync("ann", "user create shop.app --role shop.readers --no-password");

        Assert.Matches(@"^ROLE .*\nshop\.readers +0 +shop\.app\n$", await RunAsync("ann", "role list"));
        Assert.Matches(@"\nadmin +0 +admin\nshop\.readers ", await RunAsync("admin", "role list"));

        async Task<string> RunAsync(string user, string line) => (await ClusterCli.RunAsync(
            cluster, $"{line} --user {user} --password-file {_passwordFile}", ExitCode.Success, Token)).Output;
    }

    private void Secure(BrokerOptions options)
    {
        options.Authentication.Mode = AuthenticationMode.Required;
        options.Authentication.AdminPasswordFile = _passwordFile;
        options.Authorization.Mode = AuthorizationMode.Enforce;
    }
}
