using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>Finds the subscriptions whose dead letters go to a topic, among those the caller may describe.</summary>
internal sealed class LetterSources(ClusterAccess access)
{
    private const int NamedMax = 10;

    /// <summary>Quotes the first names for a message.</summary>
    public static string Quote(List<string> names) =>
        string.Join(", ", names.Take(NamedMax).Select(static name => $"'{name}'"))
        + (names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : string.Empty);

    public async Task<List<string>> FindAsync(string topic, CancellationToken cancellationToken)
    {
        var all = await access.RetryAsync(
            token => access.CallAnyOnceAsync<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>(
                new DescribeSubscriptionsRequest([]), token),
            cancellationToken).ConfigureAwait(false);
        var sources = all.Subscriptions.Where(one =>
            DeadLetterQueue.TopicOf(one.Settings) == topic || one.Letters.Any(place => place.Topic == topic));
        return [.. sources.Select(static one => one.Name).Order(StringComparer.Ordinal)];
    }

    /// <summary>The error for a subscription without a dead-letter topic, which may be a dead-letter queue.</summary>
    public async Task<ClusterLogException> ExplainNoTopicAsync(
        ListedSubscription subscription, CancellationToken cancellationToken)
    {
        var sources = await FindAsync(subscription.Topic, cancellationToken).ConfigureAwait(false);
        var hint = sources.Count == 0
            ? string.Empty
            : $" It holds the dead letters of {Quote(sources)}: use the source's name instead.";
        return new(
            ErrorCode.InvalidArgument, $"Subscription '{subscription.Name}' has no dead-letter topic.{hint}");
    }
}
