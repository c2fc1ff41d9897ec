using System.Globalization;
using System.Reflection;
using System.Text.Json.Nodes;

namespace ClusterLog.Aspire.Hosting;

/// <summary>The command line of one <c>clusterlog-server dev</c>, and the files that it needs.</summary>
internal sealed class DevServer(string appHostDirectory)
{
    private const string PortFileName = "port-base";

    private static readonly string Version = typeof(DevServer).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(static one => one.Key == "ServerVersion").Value!;

    private readonly JsonArray _topics = [];
    private readonly JsonArray _queues = [];

    /// <summary>The arguments before <c>dev</c>. By default the SDK fetches the tool package, and caches it.</summary>
    public string[] Launcher { get; set; } = ["tool", "exec", $"ClusterLog.Server@{Version}", "--yes", "--"];

    public int PortBase { get; set; }

    public bool HasExplicitPorts { get; set; }

    /// <summary>Null to start empty in every run.</summary>
    public string? DataDirectory { get; set; }

    public List<string> ApplyFiles { get; } = [];

    public string RunPath { get; } = Path.Combine(appHostDirectory, "obj", "clusterlog", Guid.NewGuid().ToString("N"));

    private string DeclaredFile => Path.Combine(RunPath, "declared.json");

    private bool HasDeclarations => _topics.Count + _queues.Count > 0;

    public void DeclareTopic(JsonObject topic) => _topics.Add(WithoutNulls(topic));

    public void DeclareQueue(JsonObject queue) => _queues.Add(WithoutNulls(queue));

    public IEnumerable<string> Arguments() =>
    [
        .. Launcher,
        "dev",
        "--port-base",
        PortBase.ToString(CultureInfo.InvariantCulture),
        "--data-dir",
        DataDirectory ?? Path.Combine(RunPath, "data"),
        .. ApplyFiles.SelectMany(static file => new[] { "--apply", file }),
        .. HasDeclarations ? ["--apply", DeclaredFile] : Array.Empty<string>(),
    ];

    /// <summary>The port base that the data was created with, if known. Brokers cannot open it with another.</summary>
    public int? ReadSavedPortBase()
    {
        var file = Path.Combine(DataDirectory!, PortFileName);
        if (!File.Exists(file))
        {
            return null;
        }

        return int.TryParse(File.ReadAllText(file), CultureInfo.InvariantCulture, out var port)
            && port is >= 1 and <= Ports.BaseMax
            ? port
            : throw new InvalidOperationException($"{file} must contain a port from 1 to {Ports.BaseMax}.");
    }

    /// <summary>Requires that <see cref="RunPath"/> exists.</summary>
    public async Task WriteFilesAsync(CancellationToken cancellationToken)
    {
        if (HasDeclarations)
        {
            var declared = new JsonObject { ["topics"] = _topics.DeepClone(), ["queues"] = _queues.DeepClone() };
            await File.WriteAllTextAsync(DeclaredFile, declared.ToString(), cancellationToken);
        }

        // Once the brokers have data, their ports are settled, whatever this run asks for.
        if (DataDirectory is not null && !Directory.Exists(Path.Combine(DataDirectory, "broker-1")))
        {
            Directory.CreateDirectory(DataDirectory);
            var port = PortBase.ToString(CultureInfo.InvariantCulture);
            await File.WriteAllTextAsync(Path.Combine(DataDirectory, PortFileName), port, cancellationToken);
        }
    }

    private static JsonObject WithoutNulls(JsonObject entry) => new(
        entry.Where(static pair => pair.Value is not null)
            .Select(static pair => KeyValuePair.Create<string, JsonNode?>(pair.Key, pair.Value!.DeepClone())));
}
