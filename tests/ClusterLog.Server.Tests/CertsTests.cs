using System.Collections;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Server.Commands;

namespace ClusterLog.Server.Tests;

public sealed class CertsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-certs-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Certs_RunAgain_KeepsTheCaAndReplacesOnlyWithForce()
    {
        Assert.Equal(0, await RunAsync("--broker", "b=*.example.com, ::1", "--client", "alice"));
        var (ca, key) = (Read("ca.key"), Read("alice.key"));
        using var broker = X509Certificate2.CreateFromPem(Read("b.crt"), Read("b.key"));
        Assert.True(broker.MatchesHostname("b1.example.com") && broker.MatchesHostname("::1"));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(PathOf("ca.key")) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));

        Assert.Equal((2, key), (await RunAsync("--client", "alice"), Read("alice.key")));
        Assert.Equal((0, ca), (await RunAsync("--client", "alice", "--force", "--days", "3650"), Read("ca.key")));
        Assert.NotEqual(key, Read("alice.key"));

        File.Delete(PathOf("ca.crt"));
        Assert.Equal((1, ca), (await RunAsync("--force"), Read("ca.key")));
    }

    [Theory]
    [InlineData("--client", "CA")]
    [InlineData("--client", "a/b")]
    [InlineData("--broker", "b=host:9400")]
    [InlineData("--broker", "b=")]
    [InlineData("--days", "0")]
    public async Task Certs_WithAnInvalidArgument_WritesNothing(string option, string value)
    {
        Assert.Equal(2, await RunAsync(option, value));
        Assert.Empty(_folder.GetFileSystemInfos());
    }

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);

    private string Read(string name) => File.ReadAllText(PathOf(name));

    private Task<int> RunAsync(params string[] args) =>
        ServerCommand.InvokeAsync(["certs", "--out", _folder.FullName, .. args], new ServerConsole(TextWriter.Null, TextWriter.Null, new Hashtable()));
}
