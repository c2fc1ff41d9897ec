using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>What an import did and did not do. Its lines are safe to print and hold no secrets. Thread safe.</summary>
internal sealed class ImportReport
{
    /// <summary>Two bytes of a file can cause a line.</summary>
    private const int LinesMax = 50_000;

    private static readonly string[] Sections = ["exchanges", "queues", "policies", "bindings"];

    private readonly ConcurrentQueue<string> _problems = [];
    private readonly ConcurrentQueue<string> _warnings = [];
    private readonly ConcurrentDictionary<(string Section, bool IsNew), int> _counts = [];

    /// <summary>The definitions that are invalid or have failed.</summary>
    public IReadOnlyCollection<string> Problems => _problems;

    /// <summary>What is left out by design, or differs from RabbitMQ.</summary>
    public IReadOnlyCollection<string> Warnings => _warnings;

    /// <summary>Whether a problem is a missing right.</summary>
    public bool IsDenied { get; private set; }

    /// <summary>Call it while the file is read, when nothing has been imported yet.</summary>
    public void RequireRoom()
    {
        if (_problems.Count + _warnings.Count > LinesMax)
        {
            throw ManagementException.BadRequest(
                $"the file has over {LinesMax} problems and warnings, such as {_problems.Concat(_warnings).First()}");
        }
    }

    public void Fail(string what, string reason) => _problems.Enqueue(PrintableText.ForError($"{what}: {reason}"));

    public void Fail(ImportItem item, Exception error, VirtualHost host)
    {
        IsDenied = IsDenied || error is ClusterLogException { Code: ErrorCode.AccessDenied };
        Fail(item.What, error is ClusterLogException refusal ? item.Explain(refusal, host) : error.Message);
    }

    public void Warn(string what, string reason) => _warnings.Enqueue(PrintableText.ForError($"{what}: {reason}"));

    public void Count(string section, bool isNew, int count = 1) =>
        _counts.AddOrUpdate((section, isNew), count, (_, known) => known + count);

    public JsonObject ToJson() => new()
    {
        ["imported"] = Counts(isNew: true),
        ["existing"] = Counts(isNew: false),
        ["problems"] = new JsonArray([.. _problems.Select(static line => JsonValue.Create(line))]),
        ["warnings"] = new JsonArray([.. _warnings.Select(static line => JsonValue.Create(line))]),
    };

    private JsonObject Counts(bool isNew) => new(Sections.Select(
        section => KeyValuePair.Create(section, (JsonNode?)_counts.GetValueOrDefault((section, isNew)))));
}
