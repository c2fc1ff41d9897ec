using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ClusterLog.Client.Provisioning.Syntax;
using ClusterLog.Protocol;
using static ClusterLog.Client.Provisioning.Syntax.Diagnostics;

namespace ClusterLog.Client.Provisioning.Declarations;

/// <summary>
/// Typed access to the keys of one mapping. A mistake is recorded, and reads as an absent value.
/// </summary>
internal sealed partial class Fields
{
    /// <summary>What other tools call our keys, in normalized form.</summary>
    private static readonly Dictionary<string, string> Synonyms = new()
    {
        ["config"] = "settings",
        ["configs"] = "settings",
        ["replicationfactor"] = "replicas",
        ["virtualhost"] = "vhost",
        ["subscriptions"] = Sections.Queues,
        ["users"] = Sections.Roles,
        ["source"] = "exchange",
        ["destination"] = "queue",
        ["operations"] = "allow",
    };

    private readonly Dictionary<string, Node> _values = [];
    private readonly Diagnostics _diagnostics;

    /// <param name="kind">Such as <c>topic</c>; empty for the top level of a file.</param>
    /// <param name="keys">The known keys. The first one names the resource in messages.</param>
    public Fields(MapNode map, string kind, string[] keys, Diagnostics diagnostics)
    {
        _diagnostics = diagnostics;
        var name = map.Entries.FirstOrDefault(entry => Normalize(entry.Key.Text) == Normalize(keys[0])).Value;
        var isNamed = kind.Length > 0 && name is ScalarNode { IsNull: false, IsMissing: false };
        Origin = new(map.At, isNamed ? $"{kind} {Quote(((ScalarNode)name).Text)}" : kind);
        foreach (var (key, value) in Distinct(map, Normalize))
        {
            if (Array.Find(keys, known => Normalize(known) == Normalize(key.Text)) is { } known)
            {
                (_values[known], Origin.Keys[known]) = (value, key.At);
            }
            else if (kind.Length > 0 || key.Text is not (['x', '-', ..] or "$schema"))
            {
                Error(key.At, $"unknown key {Quote(key.Text)}{HintFor(key.Text, keys)}");
            }
        }
    }

    public Origin Origin { get; }

    public bool HasErrors { get; private set; }

    /// <summary>Whether the key is there with a value other than null.</summary>
    public bool Has(string key) => _values.GetValueOrDefault(key) is not (null or ScalarNode { IsNull: true });

    public void Error(string key, string message) => Error(Origin.Of(key), message);

    public void Error(Location at, string message)
    {
        HasErrors = true;
        _diagnostics.Error(at, Origin.Say(message));
    }

    public void Warn(string key, string message) => _diagnostics.Warn(Origin.Of(key), Origin.Say(message));

    public string? Text(string key) => Has(key) ? TextOf(key, _values[key]) : null;

    public string? Required(string key)
    {
        if (!Has(key))
        {
            Error(key, $"'{key}' is required");
        }

        return Text(key);
    }

    public long? Number(string key, long min, long max = long.MaxValue)
    {
        if (Text(key) is not { } text)
        {
            return null;
        }

        // Some JSON writers add ".0". "1.000" could be a thousand, so it is refused.
        var digits = text.EndsWith(".0", StringComparison.Ordinal) ? text[..^2] : text;
        if (long.TryParse(digits, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number)
            && number >= min && number <= max)
        {
            return number;
        }

        var range = max == long.MaxValue ? $"of at least {min}" : $"from {min} to {max}";
        Error(_values[key].At, $"'{key}' must be a whole number {range}, in digits; found {Quote(text)}");
        return null;
    }

    public bool? Flag(string key) => Text(key)?.ToLowerInvariant() switch
    {
        null => null,
        "true" or "yes" or "on" => true,
        "false" or "no" or "off" => false,
        _ => Choice(key, "true", "false") is null ? null : true,
    };

    public string? Choice(string key, params string[] choices) =>
        Text(key) is { } text ? Choose(_values[key].At, key, text, choices) : null;

    /// <summary>The choice that the text spells, ignoring case, dashes and underscores.</summary>
    public string? Choose(Location at, string key, string text, string[] choices)
    {
        var found = Array.Find(choices, choice => Normalize(choice) == Normalize(text));
        if (found is null)
        {
            Error(at, $"'{key}' must be one of {string.Join(", ", choices)}; found {Quote(text)}");
        }

        return found;
    }

    /// <summary>The items of a list; null if the key is absent or has no value.</summary>
    public IReadOnlyList<Node>? List(string key)
    {
        if (Collection(key) is { } other and not ListNode)
        {
            Error(other.At, $"'{key}' must be a list, with '- ' before each item");
        }

        return (Collection(key) as ListNode)?.Items;
    }

    /// <summary>The texts of a list, or one text.</summary>
    public List<ScalarNode> Texts(string key) =>
    [
        .. ((Collection(key) as ListNode)?.Items ?? (Has(key) ? [_values[key]] : []))
            .Where(item => TextOf(key, item) is not null)
            .Cast<ScalarNode>(),
    ];

    /// <summary>Setting names may be nested instead of dotted, and a list stands for values with commas.</summary>
    public Dictionary<string, string> Settings(string key)
    {
        var settings = new Dictionary<string, string>();
        Add(Map(key), string.Empty);
        return settings;

        void Add(MapNode? map, string prefix)
        {
            foreach (var (part, value) in Distinct(map, static text => text))
            {
                var name = prefix + part.Text.Trim().ToLowerInvariant();
                if (value is MapNode nested)
                {
                    Add(nested, name + ".");
                }
                else if (!Origin.Keys.TryAdd($"{key}/{name}", part.At))
                {
                    Error(part.At, $"{Quote(name)} is repeated; it is also on line {Origin.Of($"{key}/{name}").Line}");
                }
                else if (Join(name, value) is { } text)
                {
                    settings[name] = text;
                }
            }
        }
    }

    /// <summary>A mapping of texts. A nested mapping or list becomes JSON text, which AWS's policies are.</summary>
    public Dictionary<string, string> Attributes(string key)
    {
        var attributes = new Dictionary<string, string>();
        foreach (var (name, value) in Distinct(Map(key), static text => text))
        {
            Origin.Keys[$"{key}/{name.Text}"] = name.At;
            if ((value is ScalarNode ? TextOf(name.Text, value) : ToJson(value)!.ToJsonString()) is { } text)
            {
                attributes[name.Text] = text;
            }
        }

        return attributes;
    }

    /// <summary>A mapping of typed values. Only what JSON would read as a number, a boolean or null is one.</summary>
    public Dictionary<string, JsonNode?> Arguments(string key) =>
        Distinct(Map(key), static text => text).ToDictionary(static one => one.Key.Text, one => ToJson(one.Value));

    private static string Normalize(string key) => string.Concat(key.Where(static c => c is not ('-' or '_')))
        .Trim()
        .ToLowerInvariant();

    private static string HintFor(string key, string[] keys) =>
        key is "rabbit_version" or "rabbitmq_version" or "vhosts"
            ? "; import RabbitMQ's definitions with POST /api/definitions on the AMQP management port"
        : Synonyms.GetValueOrDefault(Normalize(key)) is { } synonym && keys.Contains(synonym)
            ? $"; did you mean '{synonym}'?"
        : keys.Contains("settings") && TopicSetting.All.Concat(SubscriptionSetting.All).Contains(key)
            ? "; indent it under 'settings'"
        : Suggest(key, keys) is [_, ..] suggestion ? suggestion
        : $"; the keys are {string.Join(", ", keys)}";

    private Node? Collection(string key) =>
        Has(key) && _values[key] is not ScalarNode { IsMissing: true } ? _values[key] : null;

    private MapNode? Map(string key)
    {
        if (Collection(key) is { } other and not MapNode)
        {
            Error(other.At, $"'{key}' must be a mapping, with one 'name: value' per line");
        }

        return Collection(key) as MapNode;
    }

    private string? Join(string name, Node value)
    {
        var texts = ((value as ListNode)?.Items ?? [value]).Select(item => TextOf(name, item)).ToList();
        return texts.Contains(null) ? null : string.Join(',', texts);
    }

    private string? TextOf(string key, Node node)
    {
        if (node is ScalarNode { IsNull: false, IsMissing: false } scalar)
        {
            return scalar.Text;
        }

        Error(node.At, node is ScalarNode
            ? $"{Quote(key)} has no value; quote a value that is empty or 'null', or starts with #"
            : $"{Quote(key)} must be a single value, not a list or mapping");
        return null;
    }

    private JsonNode? ToJson(Node node) => node switch
    {
        MapNode map => new JsonObject(
            Distinct(map, static text => text).Select(one => KeyValuePair.Create(one.Key.Text, ToJson(one.Value)))),
        ListNode list => new JsonArray([.. list.Items.Select(ToJson)]),
        ScalarNode { IsNull: true } => null,
        ScalarNode { IsQuoted: false, Text: "true" or "True" or "TRUE" } => true,
        ScalarNode { IsQuoted: false, Text: "false" or "False" or "FALSE" } => false,
        ScalarNode { IsQuoted: false } number when JsonNumber().IsMatch(number.Text) => JsonNode.Parse(number.Text),
        _ => TextOf("an entry", node),
    };

    private List<(ScalarNode Key, Node Value)> Distinct(MapNode? map, Func<string, string> normalize)
    {
        var (seen, entries) = (new Dictionary<string, Location>(), new List<(ScalarNode, Node)>());
        foreach (var (key, value) in map?.Entries ?? [])
        {
            if (seen.TryAdd(normalize(key.Text), key.At))
            {
                entries.Add((key, value));
            }
            else
            {
                Error(key.At, $"{Quote(key.Text)} is repeated; it is also on line {seen[normalize(key.Text)].Line}");
            }
        }

        return entries;
    }

    [GeneratedRegex(@"^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?\z")]
    private static partial Regex JsonNumber();
}
