using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Filters;

/// <summary>
/// Which records of a topic are a subscription's business, by its settings <c>routing.keys</c> and <c>filter</c>. Immutable.
/// </summary>
/// <remarks>
/// What can be read is part of the replicated state machine: brokers of one cluster have to accept the same texts. A later
/// addition to the language needs a feature level.
/// </remarks>
internal sealed class RecordFilter
{
    /// <summary>The most characters of either setting.</summary>
    public const int TextLengthMax = 4096;

    private readonly RoutingPatterns? _routing;
    private readonly FilterCondition? _condition;

    private RecordFilter(RoutingPatterns? routing, FilterCondition? condition) => (_routing, _condition) = (routing, condition);

    /// <summary>
    /// Whether <see cref="Matches"/> has to see the record, because headers are asked for; else <see cref="IsRouted"/> says it all.
    /// </summary>
    public bool NeedsRecords => _condition is not null;

    /// <summary>Reads both settings; null where both are empty, and all records match.</summary>
    /// <exception cref="FilterException">One of them cannot be read; the message says which, where and why.</exception>
    public static RecordFilter? Parse(string routingKeys, string filter)
    {
        CheckLength(SubscriptionSetting.RoutingKeys, routingKeys);
        CheckLength(SubscriptionSetting.Filter, filter);
        return routingKeys.Length == 0 && filter.Length == 0
            ? null
            : new RecordFilter(
                routingKeys.Length == 0 ? null : RoutingPatterns.Parse(routingKeys),
                filter.Length == 0 ? null : FilterParser.Parse(filter));
    }

    /// <summary>What is wrong with the settings, in words; null when they can be used.</summary>
    public static string? Refuse(string routingKeys, string filter)
    {
        try
        {
            Parse(routingKeys, filter);
            return null;
        }
        catch (FilterException error)
        {
            return error.Message;
        }
    }

    /// <summary>Whether a record with this routing key may match: cheap, and known before its batch is opened.</summary>
    /// <param name="routingKey">Empty where the record has none.</param>
    public bool IsRouted(string routingKey) => _routing is null || _routing.Matches(routingKey);

    /// <summary>Whether the record is the subscription's business.</summary>
    public bool Matches(in BatchRecord record) =>
        IsRouted(record.Delivery.RoutingKey) && (_condition is null || _condition.Evaluate(record.Headers) == true);

    /// <exception cref="FilterException">The text of a setting is too long.</exception>
    public static void CheckLength(string setting, string text)
    {
        if (text.Length > TextLengthMax)
        {
            throw new FilterException($"{setting} must have at most {TextLengthMax} characters; found {text.Length}");
        }
    }
}
