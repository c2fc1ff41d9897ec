using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Queues;

/// <summary>Asks brokers what a subscription is. Thread safe.</summary>
internal sealed class SubscriptionLookup(ClusterAccess access)
{
    // A subscription that was just created may not have reached every broker. With the default pauses this is about a second.
    private const int UnknownAnswersMax = 6;

    /// <summary>The subscription; fails where there is none.</summary>
    public Task<ListedSubscription> FindAsync(string name, CancellationToken cancellationToken)
    {
        var unknown = 0;
        return access.RetryAsync(
            async token => await FindOnceAsync(name, token).ConfigureAwait(false) ?? throw new ClusterLogException(
                ErrorCode.UnknownSubscription, $"Subscription '{PrintableText.Shorten(name)}' does not exist.")
            {
                IsTransient = ++unknown < UnknownAnswersMax,
            },
            cancellationToken);
    }

    /// <summary>The names of the topics whose records it hands out now; fails where there is no such subscription.</summary>
    public Task<string[]> FindTopicsAsync(string name, CancellationToken cancellationToken)
    {
        var unknown = 0;
        return access.RetryAsync(
            async token =>
            {
                try
                {
                    var response = await access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(
                        new MetadataRequest(null) { Subscription = name }, token).ConfigureAwait(false);
                    return response.Topics.Select(static topic => topic.Name).ToArray();
                }
                catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownSubscription && ++unknown < UnknownAnswersMax)
                {
                    throw new ClusterLogException(error.Code, error.Message, error) { IsTransient = true };
                }
            },
            cancellationToken);
    }

    /// <summary>
    /// The one topic that a subscription reads, with the name that it has now. Deleting a topic but keeping its
    /// subscriptions renames it. Null if the subscription is deleted too, or may not be described.
    /// </summary>
    public async Task<MetadataTopic?> FindOnlyTopicAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            var response = await access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(
                new MetadataRequest(null) { Subscription = name }, cancellationToken).ConfigureAwait(false);
            return response.Topics is [var only] ? only : null;
        }
        catch (ClusterLogException error) when (!error.IsTransient)
        {
            return null;
        }
    }

    /// <summary>Whether a subscription's <see cref="RedriveSubscription"/> exists and reads this topic.</summary>
    public async Task<bool> HasRedriveAsync(string subscription, string topic, CancellationToken cancellationToken)
    {
        var name = RedriveSubscription.NameOf(subscription);
        var found = await access.RetryAsync(token => FindOnceAsync(name, token), cancellationToken)
            .ConfigureAwait(false);
        return found?.Topic == topic;
    }

    private async Task<ListedSubscription?> FindOnceAsync(string name, CancellationToken cancellationToken)
    {
        var response = await access.CallAnyOnceAsync<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>(
            new DescribeSubscriptionsRequest([name]), cancellationToken).ConfigureAwait(false);
        return response.Subscriptions.FirstOrDefault(one => one.Name == name);
    }
}
