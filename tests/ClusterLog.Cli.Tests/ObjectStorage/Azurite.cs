using System.Diagnostics;
using Azure.Storage.Blobs;
using ClusterLog.ObjectStorage;
using ClusterLog.Testing;

namespace ClusterLog.Cli.Tests.ObjectStorage;

/// <summary>The emulator of Azure Blob Storage on loopback, in memory. It starts when it is first needed.</summary>
public sealed class Azurite : IDisposable
{
    public const string Account = "acme";

    private const string Key = "c2VjcmV0";
    private const string Listening = "successfully listens on ";

    private Process? _process;
    private string? _endpoint;

    /// <summary>Not thread safe.</summary>
    internal async Task<BlobServiceClient> ConnectAsync(CancellationToken cancellationToken)
    {
        _endpoint ??= await StartAsync(cancellationToken);
        return AzureAccount.Connect(Account, _endpoint, static name => name == "AZURE_STORAGE_KEY" ? Key : null);
    }

    public void Dispose()
    {
        _process?.Kill();
        _process?.Dispose();
    }

    private async Task<string> StartAsync(CancellationToken cancellationToken)
    {
        var program = Path.Combine(RepositoryRoot.Path, "tests/azurite/node_modules/azurite/dist/src/blob/main.js");
        Assert.True(File.Exists(program), "Run npm ci in tests/azurite.");
        string[] arguments =
        [
            program, "--blobHost", "127.0.0.1", "--blobPort", "0", "--inMemoryPersistence", "--silent",
            "--disableTelemetry",
        ];
        var start = new ProcessStartInfo("node", arguments) { RedirectStandardOutput = true };
        start.Environment["AZURITE_ACCOUNTS"] = $"{Account}:{Key}";
        _process = Process.Start(start)!;
        while (await _process.StandardOutput.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.Split(Listening) is [_, var address])
            {
                return $"{address}/{Account}";
            }
        }

        throw new InvalidOperationException("Azurite ended before it listened.");
    }
}
