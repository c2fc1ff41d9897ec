using System.Net;
using System.Net.Sockets;
using System.Text;
using ClusterLog.Client.Spool;

namespace ClusterLog.Client.Testing.Tests.Spooling;

/// <summary>A temporary spool directory, and a client whose broker refuses connections.</summary>
internal sealed class SpoolFixture : IAsyncDisposable
{
    private readonly Socket _reserved = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly ClusterLogClient _offline;

    public SpoolFixture()
    {
        _reserved.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _offline = new(new ClusterLogClientOptions { Bootstrap = [_reserved.LocalEndPoint!.ToString()!] });
    }

    public static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public SpoolOptions Options { get; set; } = new() { Directory = Directory.CreateTempSubdirectory("spool-").FullName };

    public static ProducerRecord Numbered(int number, int bytes = 0) => new("t", Encoding.UTF8.GetBytes($"{number}".PadRight(bytes)));

    public static async Task UntilAsync(Func<bool> condition)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!condition())
        {
            await Task.Delay(5, timeout.Token);
        }
    }

    public string PathOf(string name) => Path.Combine(Options.Directory, name);

    public Task<ProducerSpool> OpenAsync(ClusterLogClient? client = null) => ProducerSpool.OpenAsync(client ?? _offline, Options, Cancelled);

    public async Task FillAsync(IEnumerable<ProducerRecord> records)
    {
        await using var spool = await OpenAsync();
        await Task.WhenAll(records.Select(record => spool.AppendAsync(record, Cancelled).AsTask()));
    }

    public async Task<SpoolStatus> DrainAsync(TestCluster cluster)
    {
        await using var client = cluster.CreateClient();
        await using var spool = await OpenAsync(client);
        await spool.DrainAsync(Cancelled).WaitAsync(TimeSpan.FromMinutes(1), Cancelled);
        return spool.GetStatus();
    }

    public async ValueTask DisposeAsync()
    {
        await _offline.DisposeAsync();
        _reserved.Dispose();
        Directory.Delete(Options.Directory, recursive: true);
    }
}
