using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Wire;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>What an import did and did not do. Its lines are safe to print and hold no secrets. Thread safe.</summary>
internal sealed class ImportReport
{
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

    public static string Describe(string kind, QueueName name) =>
        $"{kind} '{PrintableText.Shorten(name.Name)}' in vhost '{PrintableText.Shorten(name.VirtualHost)}'";

    public static string Describe(Policy policy) =>
        Describe(policy.IsOperator ? "operator policy" : "policy", new(policy.Name, policy.VirtualHost));

    public static string Describe(BindingDefinition binding) => Describe(
        $"binding of '{PrintableText.Shorten(binding.Source)}' to {(binding.ToExchange ? "exchange" : "queue")}",
        new(binding.Destination, binding.VirtualHost));

    public void Fail(string what, string reason) => _problems.Enqueue(PrintableText.ForError($"{what}: {reason}"));

    public void Fail(string what, Exception error)
    {
        IsDenied = IsDenied || error is ClusterLogException { Code: ErrorCode.AccessDenied };
        Fail(what, (error is ClusterLogException refusal ? AmqpException.From(refusal) : error).Message);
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
