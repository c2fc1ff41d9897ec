using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Client.Provisioning.Declarations;
using ClusterLog.Client.Provisioning.Planning;
using ClusterLog.Client.Provisioning.Syntax;

namespace ClusterLog.Client.Provisioning;

/// <summary>
/// The topics, queues, routes, roles, ACLs and quotas that a cluster should have, collected from files and code.
/// Mistakes are collected too, and reported together by <see cref="Validate"/> and <see cref="ApplyAsync"/>.
/// </summary>
/// <remarks>
/// docs/operations/apply.md describes the format. Adding is not thread safe; a complete definition can be applied from
/// several threads.
/// </remarks>
public sealed class ClusterDefinition
{
    private static readonly string[] Extensions = [".yaml", ".yml", ".json"];

    internal DeclarationSet Declarations { get; } = new();

    /// <summary>Adds a YAML or JSON file, or all such files in a directory. It is read now.</summary>
    public ClusterDefinition File(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        try
        {
            if (Directory.Exists(path))
            {
                return AddDirectory(path);
            }

            using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            var bytes = new MemoryStream();
            var chunk = new byte[1 << 16];
            while (bytes.Length <= FileLimits.FileBytesMax && stream.Read(chunk) is > 0 and var count)
            {
                bytes.Write(chunk, 0, count);
            }

            return Add(bytes.ToArray(), path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var isMissing = error is FileNotFoundException or DirectoryNotFoundException;
            Declarations.AddUnreadable(new(path, 0, 0), isMissing ? "the file does not exist" : error.Message);
            return this;
        }
    }

    /// <summary>Adds YAML or JSON text.</summary>
    /// <param name="text">What a file would contain.</param>
    /// <param name="name">Stands for the file's name in errors.</param>
    public ClusterDefinition Text(string text, string name = "text")
    {
        ArgumentNullException.ThrowIfNull(text);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Add(Encoding.UTF8.GetBytes(text), name);
    }

    /// <summary>Declares a topic.</summary>
    /// <param name="name">The topic's name.</param>
    /// <param name="partitions">The minimum count; null keeps an existing topic's, or uses the default.</param>
    /// <param name="replicas">The replica count; null keeps an existing topic's, or uses the default.</param>
    /// <param name="settings">Values by name; see <see cref="Protocol.TopicSetting"/>.</param>
    public ClusterDefinition Topic(
        string name,
        int? partitions = null,
        int? replicas = null,
        IReadOnlyDictionary<string, string>? settings = null) => Add(Sections.Topics, new()
        {
            ["name"] = name,
            ["partitions"] = partitions,
            ["replicas"] = replicas,
            ["settings"] = ToJson(settings),
        });

    /// <summary>Declares a queue: a subscription to a topic, or a plain queue with a topic of its own.</summary>
    /// <param name="name">The queue's name.</param>
    /// <param name="topic">The topic or pattern to subscribe to; null for a plain queue.</param>
    /// <param name="settings">Values by name; see <see cref="Protocol.SubscriptionSetting"/>.</param>
    public ClusterDefinition Queue(
        string name, string? topic = null, IReadOnlyDictionary<string, string>? settings = null) =>
        Add(Sections.Queues, new() { ["name"] = name, ["topic"] = topic, ["settings"] = ToJson(settings) });

    /// <summary>Declares an AMQP exchange in the default virtual host.</summary>
    /// <param name="name">The exchange's name.</param>
    /// <param name="type">Its type, such as <c>direct</c>, <c>fanout</c> or <c>topic</c>.</param>
    public ClusterDefinition Exchange(string name, string type) =>
        Add(Sections.Exchanges, new() { ["name"] = name, ["type"] = type });

    /// <summary>Declares a binding from an AMQP exchange to a queue in the default virtual host.</summary>
    /// <param name="exchange">The source.</param>
    /// <param name="queue">The destination.</param>
    /// <param name="routingKey">The key or pattern that messages must match.</param>
    public ClusterDefinition Binding(string exchange, string queue, string routingKey = "") =>
        Add(Sections.Bindings, new() { ["exchange"] = exchange, ["queue"] = queue, ["routingKey"] = routingKey });

    /// <summary>Reports the mistakes that can be found without a cluster. Only brokers check settings.</summary>
    /// <exception cref="DefinitionException">There is a mistake.</exception>
    public void Validate() => Declarations.Diagnostics.ThrowIfAny();

    /// <summary>
    /// Creates what is missing and changes what differs. It deletes nothing, and keeps settings that are not declared.
    /// It is safe to repeat after a failure, and to call from several processes at once.
    /// </summary>
    /// <param name="admin">The cluster's <see cref="ClusterLogClient.Admin"/>.</param>
    /// <param name="options">Null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait; some changes may have been made.</param>
    /// <exception cref="DefinitionException">The checks that precede the changes found errors.</exception>
    /// <exception cref="ClusterLogException">The cluster cannot be reached, or a change failed.</exception>
    public async Task<ApplyResult> ApplyAsync(
        Admin admin, ApplyOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(admin);
        options ??= new();
        ArgumentOutOfRangeException.ThrowIfNegative(options.ReplicasMax);
        var applier = new Applier(admin, Declarations, options);
        var plan = await applier.PlanAsync(cancellationToken).ConfigureAwait(false);
        if (options.DryRun)
        {
            return new(plan.Changes, plan.Diagnostics.Warnings);
        }

        await applier.RunAsync(plan, cancellationToken).ConfigureAwait(false);
        return new(applier.Applied, plan.Diagnostics.Warnings);
    }

    internal ClusterDefinition Add(byte[] content, string name)
    {
        Declarations.AddFile(content, name);
        return this;
    }

    private static JsonObject? ToJson(IReadOnlyDictionary<string, string>? values) =>
        values is null ? null : new(values.Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value)));

    // Code goes through the same checks as a file.
    private ClusterDefinition Add(string section, JsonObject item)
    {
        var document = new JsonObject { [section] = new JsonArray(item) };
        return Add(Encoding.UTF8.GetBytes(document.ToJsonString()), string.Empty);
    }

    private ClusterDefinition AddDirectory(string path)
    {
        var files = Directory.GetFiles(path)
            .Where(static file => Extensions.Contains(Path.GetExtension(file), StringComparer.OrdinalIgnoreCase))
            .Where(static file => !Path.GetFileName(file).StartsWith('.'))
            .Order(StringComparer.Ordinal)
            .ToList();
        if (files.Count == 0)
        {
            Declarations.AddUnreadable(new(path, 0, 0), "the directory has no .yaml, .yml or .json file");
        }

        files.ForEach(file => File(file));
        return this;
    }
}
