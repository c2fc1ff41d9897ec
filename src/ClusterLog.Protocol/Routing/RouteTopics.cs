namespace ClusterLog.Protocol.Routing;

/// <summary>
/// Names the topics that brokers create for an exchange or an SNS topic, its source. They have its ACLs and tenant.
/// </summary>
internal static class RouteTopics
{
    /// <summary>The header of a delayed message for each of its routing keys after the first.</summary>
    public const string KeyHeader = "amqp.delayed-key";

    // Brokers drain and delete these topics, so an arbitrary tag keeps their names apart from those of users.
    private const string DelayedSuffix = "._delayed-c1a7f04e";
    private const string PublishedSuffix = "._published-c1a7f04e";

    /// <summary>The queue in which the messages of a delayed-message exchange wait until they are due.</summary>
    public static string DelayedOf(string exchange) => exchange + DelayedSuffix;

    /// <summary>The topic with the deduplication ids of an SNS FIFO topic.</summary>
    public static string PublishedOf(string snsTopic) => snsTopic + PublishedSuffix;

    public static bool IsDelayed(string topic) => topic.EndsWith(DelayedSuffix, StringComparison.Ordinal);

    /// <summary>Null for any other topic.</summary>
    public static string? SourceOf(string topic)
    {
        if (IsDelayed(topic))
        {
            return topic[..^DelayedSuffix.Length];
        }

        return topic.EndsWith(PublishedSuffix, StringComparison.Ordinal) ? topic[..^PublishedSuffix.Length] : null;
    }
}
