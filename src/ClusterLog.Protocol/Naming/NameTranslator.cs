using System.Collections.Immutable;
using System.Text.RegularExpressions;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Naming;

/// <summary>
/// Translates between given and stored queue names for one command, request or console tab. It remembers the names
/// that it resolved, so that a message about a queue that does not exist can show them too. Thread safe.
/// </summary>
/// <param name="lookUp">Finds the given name of a stored name that has a hash.</param>
internal sealed partial class NameTranslator(Func<string, QueueName?> lookUp)
{
    private ImmutableDictionary<string, QueueName> _resolved = ImmutableDictionary<string, QueueName>.Empty;

    /// <summary>The name of the JSON field that is added beside one with a stored name: <c>givenTopic</c>.</summary>
    public static string GivenField(string field) => $"given{char.ToUpperInvariant(field[0])}{field[1..]}";

    /// <inheritdoc cref="QueueName.Resolve"/>
    public string Resolve(string name, string? virtualHost)
    {
        var stored = QueueName.Resolve(name, virtualHost);
        if (stored != name)
        {
            ImmutableInterlocked.TryAdd(ref _resolved, stored, QueueName.Create(name, virtualHost));
        }

        return stored;
    }

    /// <summary>Resolves the topic of a new subscription. Without a virtual host, a pattern stays a pattern.</summary>
    public string ResolveTopics(string topics, string? virtualHost) =>
        virtualHost is null && TopicName.IsPattern(topics) ? topics : Resolve(topics, virtualHost);

    /// <summary>Resolves the dead-letter topic among the settings of a subscription.</summary>
    public Dictionary<string, string> Resolve(IReadOnlyDictionary<string, string> settings, string? virtualHost) =>
        settings.ToDictionary(
            static setting => setting.Key,
            setting => setting is { Key: SubscriptionSetting.DeadLetterTopic, Value: not ("" or "none" or "default") }
                ? Resolve(setting.Value, virtualHost)
                : setting.Value);

    /// <summary>Resolves the name or prefix of a topic or subscription rule. <c>*</c> is a virtual host.</summary>
    /// <exception cref="ArgumentException">No rule can match exactly the queues that were meant.</exception>
    public AclEntry Resolve(AclEntry acl, string? virtualHost)
    {
        var isAll = acl is { ResourceName: SecurityNames.Any, IsPrefix: false };
        if (acl.ResourceType is not (AclResourceType.Topic or AclResourceType.Subscription)
            || (virtualHost is null && acl.ResourceName.Contains('*', StringComparison.Ordinal)))
        {
            return acl;
        }

        if (!isAll && !acl.IsPrefix)
        {
            return acl with { ResourceName = Resolve(acl.ResourceName, virtualHost) };
        }

        var prefix = isAll ? "" : acl.ResourceName;
        var host = QueueName.Create(SecurityNames.Any, virtualHost).VirtualHost;
        if (isAll && host == QueueNames.DefaultVirtualHost)
        {
            throw new ArgumentException("'*' cannot be limited to the virtual host '/'. Name no virtual host for all.");
        }

        return isAll || prefix is "." or ".." || TopicName.IsValid(prefix)
            ? acl with { ResourceName = QueueNames.PrefixOf(host) + prefix, IsPrefix = true }
            : throw new ArgumentException(
                $"The prefix '{prefix}' would match nothing: a prefix can only have letters, digits, '.', '_' and '-'. "
                + "Add a rule for each queue, or for the virtual host.");
    }

    /// <summary>The given name; null if it is the stored name, or is not known.</summary>
    public QueueName? Find(string stored) => !QueueNames.MayBeIn(stored)
        ? null
        : _resolved.GetValueOrDefault(stored)
            ?? QueueNames.Parse(stored)
            ?? (Hash().IsMatch(stored) ? lookUp(stored) : null);

    /// <summary>Replaces the stored names in text for people. Control characters in given names are escaped.</summary>
    public string Show(string text) => QueueNames.MayBeIn(text) ? Word().Replace(text, Show) : text;

    // A terminal's color code is matched first, because its "m" is not part of the next word.
    [GeneratedRegex(@"\e\[[0-9;]*m|(?<name>[\w.-]+)(?<tail>/[0-9]+(@[0-9]+)?|[*']|(?=  ))?", RegexOptions.ECMAScript)]
    private static partial Regex Word();

    [GeneratedRegex(@"\._[0-9a-f]{20}")]
    private static partial Regex Hash();

    private string Show(Match word)
    {
        var (stored, tail) = (word.Groups["name"].Value, word.Groups["tail"]);
        if (tail.Value == "*")
        {
            // An ACL prefix, whose part after the virtual host may be empty.
            return Find(stored + "x") is { } longer ? Format(longer.Name[..^1] + "*", longer) : word.Value;
        }

        var endsSentence = !tail.Success && stored.EndsWith('.') && !_resolved.ContainsKey(stored);
        return Find(endsSentence ? stored[..^1] : stored) is { } name
            ? Format(name.Name + tail.Value, name) + (endsSentence ? "." : "")
            : word.Value;

        static string Format(string text, QueueName name) => PrintableText.Escape(text + name.Qualifier());
    }
}
