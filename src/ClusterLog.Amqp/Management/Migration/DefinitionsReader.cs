using System.Text.Json;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;
using static ClusterLog.Amqp.Management.Migration.UncheckedJson;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>
/// Reads the definitions that RabbitMQ 3.8 to 4.2 export, without I/O. An invalid one goes into the report, and the
/// others are still read.
/// </summary>
/// <param name="targetHost">The virtual host that takes all definitions; null for those that the file names.</param>
/// <param name="report">Takes the problems and warnings.</param>
/// <param name="defaultTypeOf">The current default queue type of a virtual host.</param>
internal sealed class DefinitionsReader(string? targetHost, ImportReport report, Func<string, string> defaultTypeOf)
{
    private const string Reserved = "amq.";
    private const string NoAcls = "not imported, because ACLs cannot express regular expressions; use 'clusterlog acl'";

    private readonly DefinitionsFile _file = new();
    private readonly Dictionary<string, VirtualHostDefinition> _hosts = [];
    private readonly Dictionary<(string Kind, QueueName Name), JsonElement> _seen = [];
    private string? _fileHost;

    public DefinitionsFile Read(JsonElement root)
    {
        // Virtual hosts are first, because they have the default queue types.
        (string Name, string Kind, Action<JsonBody, string> Read)[] sections =
        [
            ("vhosts", "vhost", (item, what) => ReadHost(item, item.RequiredText("name"), what)),
            ("exchanges", "exchange", ReadExchange),
            ("queues", "queue", ReadQueue),
            ("bindings", "binding", ReadBinding),
            ("policies", "policy", (item, what) => ReadPolicy(item, item, isOperator: false, what)),
            ("parameters", "parameter", ReadParameter),
            ("global_parameters", "global parameter", ReadGlobalParameter),
            ("users", "user", (_, what) => report.Warn(
                what, "not imported, because its password hash cannot be converted; use 'clusterlog user create'")),
            ("permissions", "permissions of user", SkipPermissions),
            ("topic_permissions", "topic permissions of user", SkipPermissions),
        ];
        Try("the file", () => ReadHeader(new(root)));
        foreach (var (name, kind, read) in sections)
        {
            ReadSection(root, name, kind, read);
        }

        foreach (var other in root.EnumerateObject().Where(one => !Array.Exists(sections, s => s.Name == one.Name)))
        {
            if (other.Value.ValueKind == JsonValueKind.Array && other.Name is not ("limits" or "tags"))
            {
                report.RequireRoom();
                report.Warn($"section '{PrintableText.Shorten(other.Name)}'", "not imported, because it is unknown");
            }
        }

        if (!Array.Exists(sections, section => root.TryGetProperty(section.Name, out _)))
        {
            report.Fail("the file", "it has none of the sections of a definitions file, such as 'queues'");
        }

        _file.Hosts.AddRange(
            from host in _hosts.Values
            where targetHost is null || host.Name == (_fileHost ?? targetHost)
            select host with { Name = targetHost ?? host.Name });
        return _file;
    }

    private static string Short(string text, string field) => text.Length > 0 && AmqpValues.IsShort(text)
        ? text
        : throw new FormatException($"'{field}' must have 1 to 255 bytes");

    private static bool IsReserved(string name) => name.StartsWith(Reserved, StringComparison.Ordinal);

    private void Try(string what, Action read)
    {
        try
        {
            read();
        }
        catch (Exception error) when (error is ManagementException or AmqpException or FormatException)
        {
            report.Fail(what, error.Message);
        }
    }

    private void ReadSection(JsonElement root, string name, string kind, Action<JsonBody, string> read)
    {
        var section = Member(root, name);
        if (section.ValueKind is not (JsonValueKind.Array or JsonValueKind.Undefined or JsonValueKind.Null))
        {
            report.Fail($"section '{name}'", "it must be an array");
        }
        else if (section.ValueKind == JsonValueKind.Array)
        {
            foreach (var (index, item) in section.EnumerateArray().Index())
            {
                report.RequireRoom();
                var what = Describe(item, kind, index);
                Try(what, () => read(
                    item.ValueKind == JsonValueKind.Object ? new(item) : throw new FormatException("not an object"),
                    what));
            }
        }
    }

    /// <summary>The export of one virtual host describes it at the top level.</summary>
    private void ReadHeader(JsonBody root)
    {
        _fileHost = root.Text("original_vhost_name");
        if (_fileHost is { } host)
        {
            ReadHost(root, host, $"vhost '{PrintableText.Shorten(host)}'");
        }
    }

    private void ReadHost(JsonBody item, string name, string what)
    {
        const string Field = VirtualHostResource.TypeField;
        var type = Shown(Member(item.Element, "metadata"), Field) ?? Shown(item.Element, Field);
        if (VirtualHostDefinition.Parse(name, TypeOfModule(type)) is { } host)
        {
            _hosts[Short(name, "name")] = host;
        }

        var limits = Member(item.Element, "limits");
        if ((limits.ValueKind == JsonValueKind.Object && limits.GetPropertyCount() > 0)
            || (limits.ValueKind == JsonValueKind.Array && limits.GetArrayLength() > 0))
        {
            report.Warn(what, "its limits are not imported; use a tenant's limits and quotas");
        }
    }

    private string HostOf(JsonBody item)
    {
        var host = item.Text("vhost");
        if (targetHost is null)
        {
            return Short(
                host ?? _fileHost ?? throw new FormatException("it has no 'vhost'; post to /api/definitions/VHOST"),
                "vhost");
        }

        // Merging virtual hosts would open each to the users of the others.
        return host is null || host == (_fileHost ??= host)
            ? targetHost
            : throw new FormatException("the file has several virtual hosts; post it to /api/definitions");
    }

    /// <summary>False for a repeated item.</summary>
    private bool IsFirst(string kind, QueueName name, JsonBody item) => _seen.TryAdd((kind, name), item.Element)
        || (JsonElement.DeepEquals(_seen[(kind, name)], item.Element)
            ? false
            : throw new FormatException("the file defines it twice, in different ways"));

    private void ReadExchange(JsonBody item, string what)
    {
        var name = new QueueName(item.RequiredText("name"), HostOf(item));
        if (name.Name.Length == 0 || ExchangeDefinition.BuiltInNames.Contains(name.Name))
        {
            return;
        }

        if (IsReserved(name.Name))
        {
            report.Warn(what, $"not imported, because the prefix '{Reserved}' is reserved");
        }
        else if (IsFirst("exchange", name, item))
        {
            var exchange = ExchangeResource.Parse(name.VirtualHost, name.Name, item) with
            {
                Type = item.RequiredText("type"),
                Durable = item.Flag("durable", true),
            };
            exchange.Validate();
            _file.Exchanges[name] = exchange;
        }
    }

    private void ReadQueue(JsonBody item, string what)
    {
        var name = new QueueName(Short(item.RequiredText("name"), "name"), HostOf(item));
        if (IsReserved(name.Name))
        {
            report.Warn(what, $"not imported, because the prefix '{Reserved}' is reserved");
        }
        else if (IsFirst("queue", name, item))
        {
            var (arguments, isDurable) = (item.Table("arguments"), item.Flag("durable", true));
            var autoDelete = item.Flag("auto_delete", false);
            var defaultType = _hosts.GetValueOrDefault(item.Text("vhost") ?? _fileHost ?? name.VirtualHost)
                ?.DefaultQueueType ?? defaultTypeOf(name.VirtualHost);

            // rabbitmqctl writes the type beside the arguments.
            var type = TypeOfModule(item.Text("type"));
            if (type is not (null or QueueDefinition.Classic))
            {
                arguments.TryAdd(QueueArguments.QueueType, Field.Of(type));
            }

            _file.Queues[name] = new QueueDefinition(isDurable, Exclusive: false, autoDelete)
                .With(arguments, type is null ? defaultType : QueueDefinition.Classic);
        }
    }

    private void ReadBinding(JsonBody item, string what)
    {
        var toExchange = item.RequiredText("destination_type") switch
        {
            "exchange" => true,
            "queue" => false,
            _ => throw new FormatException("'destination_type' must be queue or exchange"),
        };
        var binding = BindingResource.Parse(
            HostOf(item), item.RequiredText("source"), item.RequiredText("destination"), toExchange, item);
        if (binding is { Source: "", ToExchange: false } && binding.RoutingKey == binding.Destination)
        {
            // Every queue has this binding.
            return;
        }

        binding.Validate();
        if (IsMissing(binding.Source, isExchange: true) || IsMissing(binding.Destination, binding.ToExchange))
        {
            report.Warn(what, $"not imported, because it has an end with the reserved prefix '{Reserved}'");
            return;
        }

        _file.Bindings.Add(binding);

        static bool IsMissing(string name, bool isExchange) =>
            IsReserved(name) && !(isExchange && ExchangeDefinition.BuiltInNames.Contains(name));
    }

    private void ReadPolicy(JsonBody item, JsonBody value, bool isOperator, string what)
    {
        var name = new QueueName(item.RequiredText("name"), HostOf(item));
        if (!IsFirst(Policy.KindOf(isOperator), name, item))
        {
            return;
        }

        // A policy that loses all its keys is kept, because it still displaces those of lower priority.
        var definition = PolicyResource.ReadDefinition(value);
        foreach (var key in PolicyKeys.Federation.Order(StringComparer.Ordinal).Where(definition.Remove))
        {
            report.Warn(what, $"'{key}' is not imported, so no messages arrive from the upstream brokers");
        }

        var policy = PolicyResource.Read(name, isOperator, value, definition);
        _file.Policies.Add(policy);
        var limitsStream = policy.ApplyTo is Policy.All or Policy.Queues
            && definition.ContainsKey("max-length-bytes")
            && _file.Queues.Any(one => one.Value.IsStream && one.Key.VirtualHost == name.VirtualHost);
        if (policy.ApplyTo == Policy.Streams || definition.ContainsKey("max-age") || limitsStream)
        {
            report.Warn(what, "policies do not change streams; set the retention on their topics");
        }
    }

    private void ReadParameter(JsonBody item, string what)
    {
        var (component, value) = (item.RequiredText("component"), Member(item.Element, "value"));
        if (component is not ("operator_policy" or "policy"))
        {
            // The value is never shown: it can have a password.
            report.Warn(what, "not imported, because this component is not supported");
        }
        else if (value.ValueKind == JsonValueKind.Object)
        {
            ReadPolicy(item, new(value), isOperator: component != "policy", what);
        }
        else
        {
            throw new FormatException("'value' must be an object");
        }
    }

    private void ReadGlobalParameter(JsonBody item, string what)
    {
        // These only describe the old cluster.
        if (item.Text("name")
            is not ("cluster_name" or "cluster_tags" or "internal_cluster_id" or "imported_definition_hash"))
        {
            report.Warn(what, "not imported, because global parameters are not supported");
        }
    }

    private void SkipPermissions(JsonBody item, string what)
    {
        _file.HasPermissions = true;
        report.Warn(what, NoAcls);
    }
}
