using System.Globalization;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Routing;

/// <summary>The exchange types, and what each requires of its arguments and bindings.</summary>
internal static class ExchangeTypes
{
    public const string Delayed = "x-delayed-message";
    public const string ConsistentHash = "x-consistent-hash";
    public const string ModulusHash = "x-modulus-hash";
    public const string Random = "x-random";
    public const string LocalRandom = "x-local-random";

    public const string DelayedTypeArgument = "x-delayed-type";
    public const string HashHeaderArgument = "hash-header";
    public const string HashPropertyArgument = "hash-property";
    public const string AlternateArgument = "alternate-exchange";

    /// <summary>The types of the AMQP specification. Brokers below feature level 24 know no others.</summary>
    public static IReadOnlyList<string> Standard { get; } = ["direct", "fanout", "topic", "headers"];

    public static IReadOnlyList<string> All { get; } =
        [.. Standard, Delayed, ConsistentHash, ModulusHash, Random, LocalRandom];

    public static IReadOnlyList<string> HashProperties { get; } = ["message_id", "correlation_id", "timestamp"];

    /// <summary>The weight in the routing key of a consistent-hash binding; 0 if it is invalid.</summary>
    public static long WeightOf(string routingKey) =>
        long.TryParse(routingKey, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var weight)
            ? Math.Max(0, weight)
            : 0;

    /// <summary>Why an exchange's type or arguments are invalid; null if they are valid.</summary>
    public static string? FindProblem(ExchangeDefinition exchange)
    {
        var arguments = exchange.ArgumentTable;
        var (header, property) = (arguments.TextOf(HashHeaderArgument), arguments.TextOf(HashPropertyArgument));
        return exchange switch
        {
            _ when !All.Contains(exchange.Type) =>
                $"unknown exchange type '{PrintableText.Shorten(exchange.Type)}'; "
                + $"the types are {string.Join(", ", All)}",
            _ when arguments.TextOf(AlternateArgument) is not null =>
                $"'{AlternateArgument}' is a property of the exchange, not one of its other arguments",
            { RoutingType: var type } when type == Delayed || !All.Contains(type) =>
                $"'{DelayedTypeArgument}' must be an existing exchange type, such as direct",
            { RoutingType: ConsistentHash } when header is not null && property is not null =>
                $"{HashHeaderArgument} and {HashPropertyArgument} are mutually exclusive",
            { RoutingType: ConsistentHash } when property is not null && !HashProperties.Contains(property) =>
                $"{HashPropertyArgument} must be one of {string.Join(", ", HashProperties)}",
            _ => null,
        };
    }

    /// <summary>Why a binding does not fit its source exchange; null if it does.</summary>
    public static string? FindProblem(ExchangeDefinition source, BindingDefinition binding) => source.RoutingType switch
    {
        "headers" when !binding.ArgumentTable.HasKnownMode => "x-match must be all, any, all-with-x or any-with-x",
        ConsistentHash when WeightOf(binding.RoutingKey) == 0 =>
            "the binding key must be an integer greater than 0, which is the destination's weight",
        _ => null,
    };
}
