using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Server.Hosting;

namespace ClusterLog.Server.Tests;

public sealed class SecureDevTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("clusterlog-secure-").FullName;

    private string AdminFile => Path.Combine(_data, "admin.env");

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact(Timeout = 180_000)]
    [Trait("Category", "Sweep")]
    public async Task Dev_Secure_AdmitsOnlyTheAdminAndNeedsTheFlagAgain()
    {
        var cancellation = TestContext.Current.CancellationToken;
        var port = FreePorts.FindBase();
        string[] arguments = ["dev", "--port-base", $"{port}", "--data-dir", _data];
        await using var dev = ServerProcess.Start([.. arguments, "--secure"]);
        Assert.Contains(AdminFile, await dev.ReadyLine.WaitAsync(cancellation));
        var login = File.ReadLines(AdminFile).Select(line => line["export ".Length..].Split('=', 2)).ToDictionary(p => p[0], p => p[1].Trim('\''));

        await using var admin = Connect(login["CLUSTERLOG_USER"], login["CLUSTERLOG_PASSWORD"]);
        await admin.Admin.Security.CreateUserAsync("ann", "ann's password", [], cancellation);
        await using var ann = Connect("ann", "ann's password");
        await using var anonymous = Connect(null, null);

        Assert.Equal(ErrorCode.AccessDenied, await RefusalAsync(ann));
        Assert.Equal(ErrorCode.AuthenticationRequired, await RefusalAsync(anonymous));
        Assert.Equal(0, await ProbeAsync(port + 2, cancellation));
        await using var plain = ServerProcess.Start(arguments);
        Assert.Equal(2, await plain.ExitCodeAsync(cancellation));
        Assert.Contains("Add --secure", Assert.Single(plain.Error));

        ClusterLogClient Connect(string? user, string? password) => new(new ClusterLogClientOptions
        {
            Bootstrap = [login["CLUSTERLOG_BOOTSTRAP"]],
            Tls = new() { CaFile = login["CLUSTERLOG_TLS_CA"] },
            Credentials = new() { User = user, Password = password },
        });

        async Task<ErrorCode> RefusalAsync(ClusterLogClient client) =>
            (await Assert.ThrowsAnyAsync<ClusterLogException>(() => client.Admin.Security.DeleteUserAsync("ann", cancellation))).Code;
    }

    [Fact]
    public void Enable_Again_KeepsTheSecretsAndKeepsThemPrivate()
    {
        var brokers = DevCluster.Create(9400, _data);
        var security = new DevSecurity(_data, brokers);
        security.Enable(TimeProvider.System);
        string[] files = [AdminFile, brokers[0].Encryption.KeyFile, Path.Combine(_data, "secrets", "ca.key")];
        var before = files.Select(File.ReadAllText).ToList();
        Directory.CreateDirectory(brokers[0].DataDirectory);

        security.Enable(TimeProvider.System);

        Assert.Null(security.FindMismatch(isSecure: true));
        Assert.Equal(before, files.Select(File.ReadAllText));
        Assert.All(files, file => Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite)));
    }

    [Fact]
    public void FindMismatch_PlainData_RejectsOnlySecure()
    {
        Directory.CreateDirectory(Path.Combine(_data, "broker-2"));
        var security = new DevSecurity(_data, DevCluster.Create(9400, _data));

        Assert.Null(security.FindMismatch(isSecure: false));
        Assert.Contains("Omit --secure", security.FindMismatch(isSecure: true));
    }

    /// <summary>A probe gives up after 4 s, which a broker's first HTTPS request can take on a busy machine.</summary>
    private static async Task<int> ProbeAsync(int port, CancellationToken cancellation)
    {
        var exitCode = 1;
        for (var attempt = 0; exitCode == 1 && attempt < 5; attempt++)
        {
            await using var health = ServerProcess.Start(["health", "--live", "--http-listen", $"127.0.0.1:{port}"]);
            exitCode = await health.ExitCodeAsync(cancellation);
        }

        return exitCode;
    }
}
