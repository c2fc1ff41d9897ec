using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Patterns;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Policies;

/// <summary>Arguments for the queues and exchanges whose names match a pattern. Immutable.</summary>
internal sealed class Policy
{
    public const string All = "all";
    public const string Queues = "queues";
    public const string ClassicQueues = "classic_queues";
    public const string QuorumQueues = "quorum_queues";
    public const string Streams = "streams";
    public const string Exchanges = "exchanges";

    private const int DefinitionBytesMax = 4 << 10;
    private const int QueueNameLengthMax = 255;

    private readonly BoundedRegex _pattern;

    /// <summary>Also reads the stored form, so no entry is used without validation.</summary>
    /// <exception cref="AmqpException">The policy is invalid.</exception>
    public Policy(
        string virtualHost,
        string name,
        bool isOperator,
        string pattern,
        string applyTo,
        long priority,
        ReadOnlyMemory<byte> definition)
    {
        (VirtualHost, Name, IsOperator) = (virtualHost, name, isOperator);
        (Pattern, ApplyTo, Priority, Definition) = (pattern, applyTo, priority, definition);
        Table = FieldTable.Decode(definition);
        Mark = new(name, BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(definition.Span)));
        _pattern = PolicyPattern.Parse(pattern);
        if (FindProblem() is { } problem)
        {
            throw AmqpException.Precondition(problem);
        }

        ArgumentRule.Name.Read(Table, PolicyKeys.AlternateExchange);
        ArgumentRule.Integer(0).Read(Table, "consumer-timeout");
        (ArgumentRule.Integer(long.MinValue) with { Expected = "an integer" }).Read(Table, PolicyKeys.DeliveryLimit);
        QueueArguments.ValidatePolicy(Table);
    }

    public string VirtualHost { get; init; }

    public string Name { get; init; }

    public bool IsOperator { get; init; }

    public string Pattern { get; init; }

    public string ApplyTo { get; init; }

    public long Priority { get; init; }

    /// <summary>The canonical encoding of <see cref="Table"/>.</summary>
    public ReadOnlyMemory<byte> Definition { get; init; }

    [JsonIgnore]
    public FieldTable Table { get; }

    public PolicyMark Mark { get; }

    public CatalogKey Key => KeyOf(VirtualHost, Name, IsOperator);

    public static string KindOf(bool isOperator) => isOperator ? PolicyEntries.OperatorKind : PolicyEntries.Kind;

    public static CatalogKey KeyOf(string virtualHost, string name, bool isOperator) =>
        new(KindOf(isOperator), AclResourceType.Subscription, PolicyEntries.ScopeOfHost(virtualHost), name);

    /// <summary>Null for a missing or malformed entry, and for one whose value belongs to another key.</summary>
    public static Policy? Of(CatalogEntry? entry) =>
        Definitions.Decode<Policy>(entry) is { } policy && policy.Key == entry!.Key ? policy : null;

    public CatalogEntry ToEntry() => new(Key, Definitions.Encode(this));

    /// <summary>
    /// Returns this new policy, unless its pattern is too costly. A stored one is still listed and can be deleted, but
    /// its matches fail like those that time out.
    /// </summary>
    public Policy Admit() => _pattern.CanMatch(QueueNameLengthMax)
        ? this
        : throw AmqpException.Precondition("'pattern' repeats groups too often, or in a way that cannot be bounded");

    /// <summary>Fails while an older broker would pass over this policy, and so undo its other keys.</summary>
    public void RequireSupport(ILocalBroker broker)
    {
        if (!broker.HasRetryPolicies && Table.Keys.FirstOrDefault(PolicyKeys.DelayedRetry.Contains) is { } key)
        {
            throw AmqpException.Precondition($"'{key}' needs feature level 38; upgrade all brokers first");
        }
    }

    /// <param name="name">The name that the user gave a queue or exchange.</param>
    /// <param name="kind">The narrowest value of <see cref="ApplyTo"/> that includes it.</param>
    /// <exception cref="RegexMatchTimeoutException">The pattern is too slow for this name.</exception>
    public bool Matches(string name, string kind) =>
        (ApplyTo == All || ApplyTo == kind || (ApplyTo == Queues && kind != Exchanges))
        && _pattern.IsMatch(name)
        && Table.Keys.All(key => PolicyKeys.Suits(key, kind));

    private string? FindProblem()
    {
        var unknown = Table.Keys.Where(static key => !PolicyKeys.Honoured.Contains(key)
            && !PolicyKeys.Hints.Contains(key));
        var forUsers = Table.Keys.Where(key => IsOperator && !PolicyKeys.OfOperators.Contains(key));
        return this switch
        {
            _ when Name.Length == 0 || !AmqpValues.IsShort(Name) => "the name of a policy must have 1 to 255 bytes",
            { ApplyTo: not (All or Queues or ClassicQueues or QuorumQueues or Streams or Exchanges) } =>
                "'apply-to' must be all, queues, classic_queues, quorum_queues, streams or exchanges",
            { Definition.Length: > DefinitionBytesMax } => $"'definition' can have at most {DefinitionBytesMax} bytes",
            _ when Quote(unknown.Select(Explain)) is [_, ..] keys => keys,
            _ when Quote(forUsers.Select(static key => $"'{key}'")) is [_, ..] keys =>
                $"an operator policy cannot have {keys}",
            _ => null,
        };

        static string Quote(IEnumerable<string> parts) => string.Join(", ", parts);

        static string Explain(string key) =>
            PolicyKeys.Refused.Contains(key) ? $"'{key}' is not supported" : $"'{key}' is not a known policy key";
    }
}
