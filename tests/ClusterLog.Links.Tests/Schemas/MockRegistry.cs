using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;

namespace ClusterLog.Links.Tests.Schemas;

/// <summary>
/// The reading routes of Confluent's REST API, on a loopback port, for user <c>ann</c>. Paths with "failing" fail.
/// </summary>
internal sealed class MockRegistry : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _serving;

    public MockRegistry()
    {
        _listener.Start();
        _serving = ServeAsync();
    }

    public string Url => $"http://{_listener.LocalEndpoint}/base/";

    public ConcurrentDictionary<(string Subject, int Version), Entry> Versions { get; } = [];

    public ConcurrentDictionary<string, string> Levels { get; } = new() { [""] = "BACKWARD" };

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _serving);
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task ServeAsync()
    {
        while (true)
        {
            using var client = await _listener.AcceptTcpClientAsync(_stop.Token);
            using var reader = new StreamReader(client.GetStream());
            var lines = new List<string>();
            while (await reader.ReadLineAsync(_stop.Token) is { Length: > 0 } line)
            {
                lines.Add(line);
            }

            if (lines.Count == 0)
            {
                continue;
            }

            var target = lines[0].Split(' ')[1].Split('?');
            var body = Answer([.. target[0].Split('/').Skip(2).Select(Uri.UnescapeDataString)], target.Length > 1);
            var isKnown = lines.Contains($"Authorization: Basic {Convert.ToBase64String("ann:secret"u8)}");
            var status = !isKnown ? 401 : target[0].Contains("failing", StringComparison.Ordinal) ? 500
                : body is null ? 404 : 200;
            var response = $"HTTP/1.1 {status} X\r\nConnection: close\r\n\r\n{JsonSerializer.Serialize(body)}";
            await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes(response), _stop.Token);
        }
    }

    private object? Answer(string[] path, bool includesDeleted)
    {
        var all = Versions.Where(one => includesDeleted || !one.Value.IsDeleted).OrderBy(one => one.Key.Version);
        return path switch
        {
            ["subjects"] => all.Select(static one => one.Key.Subject).Distinct(),
            ["subjects", var name, "versions"] =>
                all.Where(one => one.Key.Subject == name).Select(one => one.Key.Version),
            ["subjects", var name, "versions", var number] =>
                all.Where(one => (one.Key.Subject, $"{one.Key.Version}") == (name, number)).Select(ToJson)
                    .SingleOrDefault(),
            ["schemas", "ids", var id, "versions"] => all.Where(one => $"{one.Value.Id}" == id).Select(ToJson),
            ["config", .. var name] when Levels.TryGetValue(string.Concat(name), out var level) =>
                new { compatibilityLevel = level },
            _ => null,
        };
    }

    private static object ToJson(KeyValuePair<(string Subject, int Version), Entry> one) => new
    {
        subject = one.Key.Subject,
        version = one.Key.Version,
        id = one.Value.Id,
        guid = one.Value.Guid,
        schema = one.Value.Text,
        references = one.Value.Uses is { } used ? new[] { new { name = "Inner", subject = used, version = 1 } } : null,
    };

    /// <summary>A version. It references version 1 of the subject <c>Uses</c> as <c>Inner</c>.</summary>
    internal sealed record Entry(int Id, string Text, bool IsDeleted = false, string? Uses = null)
    {
        public Guid Guid { get; } = Guid.NewGuid();
    }
}
