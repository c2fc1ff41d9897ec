using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Routing;

/// <summary>An AMQP exchange. Access is controlled by the ACLs for a topic of the same name.</summary>
/// <param name="Name">The exchange name, 1 to 255 bytes. Names that start with <c>amq.</c> are reserved.</param>
/// <param name="Type">
/// The exchange type: <c>direct</c>, <c>fanout</c>, <c>topic</c>, <c>headers</c>, <c>x-delayed-message</c>,
/// <c>x-consistent-hash</c>, <c>x-modulus-hash</c>, <c>x-random</c> or <c>x-local-random</c>.
/// </param>
public sealed record ExchangeDefinition(string Name, string Type) : RouteDefinition
{
    internal const string Kind = "amqp.exchange";

    /// <summary>
    /// Marks an auto-delete exchange that has had a binding. Every bind rewrites it, which fails a concurrent deletion.
    /// </summary>
    internal const string BoundKind = "amqp.auto-delete";

    /// <summary>The virtual host of the exchange. Default: <c>/</c>.</summary>
    public string VirtualHost { get; init; } = QueueNames.DefaultVirtualHost;

    /// <summary>
    /// The durable flag, which AMQP clients must match when they redeclare the exchange. All exchanges survive restarts
    /// regardless of this flag. Default: true.
    /// </summary>
    public bool Durable { get; init; } = true;

    /// <summary>Whether the exchange is deleted when its last binding is removed.</summary>
    public bool AutoDelete { get; init; }

    /// <summary>Whether the exchange accepts messages only from other exchanges, not from publishers.</summary>
    public bool Internal { get; init; }

    /// <summary>
    /// The exchange that receives messages that match no binding, or null for none. Setting it requires the Write
    /// permission on that exchange.
    /// </summary>
    public string? AlternateExchange { get; init; }

    /// <summary>
    /// The exchange's other arguments, with values as in <see cref="BindingDefinition.Arguments"/>.
    /// <c>x-delayed-type</c>, <c>hash-header</c> and <c>hash-property</c> affect routing. The rest is only stored.
    /// </summary>
    /// <exception cref="ArgumentException">A name has more than 255 bytes, or a value has no AMQP type.</exception>
    public IReadOnlyDictionary<string, JsonNode?> Arguments
    {
        get => ArgumentTable.Items.ToDictionary(static one => one.Name, BindingArgumentJson.Write);
        init => ArgumentTable = BindingArguments.Of(value);
    }

    internal BindingArguments ArgumentTable { get; init; } = BindingArguments.Empty;

    /// <summary>The type that matches its bindings. A delayed-message exchange names it in an argument.</summary>
    internal string RoutingType =>
        Type == ExchangeTypes.Delayed ? ArgumentTable.TextOf(ExchangeTypes.DelayedTypeArgument) ?? Type : Type;

    /// <summary>The policy that set <see cref="AlternateExchange"/>; null if the declaration did.</summary>
    internal string? AlternatePolicy { get; init; }

    /// <summary>
    /// Every virtual host has them. One has a catalog entry only while a policy gives it an alternate.
    /// </summary>
    internal static IReadOnlyList<string> BuiltInNames { get; } =
        ["amq.direct", "amq.fanout", "amq.topic", "amq.headers", "amq.match"];

    internal bool IsBuiltIn => BuiltInNames.Contains(Name);

    internal override CatalogKey Key => KeyOf(QueueNames.Of(Name, VirtualHost));

    internal static CatalogKey KeyOf(string resource) => new(Kind, AclResourceType.Topic, resource);

    internal static CatalogKey BoundKeyOf(string resource) => new(BoundKind, AclResourceType.Topic, resource);

    /// <summary>
    /// The exchange of a resource name, built in or stored. An auto-delete exchange counts as deleted once it has lost
    /// its last binding.
    /// </summary>
    internal static ExchangeDefinition? Find(CatalogSnapshot catalog, string resource)
    {
        var (host, name) = AmqpValues.Split(resource);
        var stored = (ExchangeDefinition?)Of(catalog.Find(KeyOf(resource)));
        if (!BuiltInNames.Contains(name))
        {
            return IsAbandoned(catalog, resource) ? null : stored;
        }

        return new(name, name == "amq.match" ? "headers" : name[4..])
        {
            VirtualHost = host,
            AlternateExchange = stored?.AlternatePolicy is null ? null : stored.AlternateExchange,
            AlternatePolicy = stored?.AlternatePolicy,
        };
    }

    /// <summary>Without what a policy has added.</summary>
    internal ExchangeDefinition AsDeclared() =>
        AlternatePolicy is null ? this : this with { AlternateExchange = null, AlternatePolicy = null };

    internal static bool IsAbandoned(CatalogSnapshot catalog, string resource) =>
        catalog.Find(BoundKeyOf(resource)) is not null && !BindingDefinition.From(catalog, resource).Any();

    internal static ExchangeDefinition Decode(CatalogEntry entry)
    {
        var value = AmqpValues.Decode<Value>(entry);
        var (host, name) = value is { VirtualHost: { } storedHost, Name: { } storedName }
            && QueueNames.Of(storedName, storedHost) == entry.Key.Resource
                ? (storedHost, storedName)
                : AmqpValues.Split(entry.Key.Resource);
        return new(name, value.Type)
        {
            VirtualHost = host,
            Durable = value.Durable,
            AutoDelete = value.AutoDelete,
            Internal = value.Internal,
            AlternateExchange = value.AlternateExchange,
            AlternatePolicy = value.AlternatePolicy,
            ArgumentTable = BindingArguments.Decode(value.Arguments),
        };
    }

    internal override CatalogEntry ToEntry()
    {
        var (key, value) = (Key, new Value(Type, Durable, AutoDelete, Internal, AlternateExchange));
        value = ArgumentTable.Bytes.IsEmpty ? value : value with { Arguments = ArgumentTable.Bytes.ToArray() };
        value = value with { AlternatePolicy = AlternatePolicy };
        var isHashed = AmqpValues.Split(key.Resource) != (VirtualHost, Name);
        return new(key, AmqpValues.Encode(isHashed ? value with { VirtualHost = VirtualHost, Name = Name } : value));
    }

    internal override void Validate()
    {
        if (ExchangeTypes.FindProblem(this) is { } problem)
        {
            throw new FormatException(problem);
        }

        Require(Name.Length > 0 && AmqpValues.IsShort(Name), "the name of an exchange must have 1 to 255 bytes");
        Require(VirtualHost.Length > 0 && AmqpValues.IsShort(VirtualHost), "a virtual host must have 1 to 255 bytes");
        Require(
            !Name.StartsWith("amq.", StringComparison.Ordinal)
                || (AlternatePolicy is not null && BuiltInNames.Contains(Name)),
            "the prefix 'amq.' is reserved");
        Require(AmqpValues.IsShort(AlternateExchange ?? ""), "an alternate exchange can have at most 255 bytes");
    }

    internal sealed record Value(
        string Type,
        bool Durable = true,
        bool AutoDelete = false,
        bool Internal = false,
        string? AlternateExchange = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? VirtualHost = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Name = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] byte[]? Arguments = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? AlternatePolicy = null);
}
