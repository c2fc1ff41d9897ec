using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Authorizes the batches of a connection that <see cref="Principal.IsRouting"/>: its user needs Write on the topic, or
/// on an exchange or SNS topic from which trusted routes lead to it. One call at a time.
/// </summary>
internal sealed class RoutedWrites
{
    /// <summary>Beyond this many topics, all are looked up again.</summary>
    private const int TopicsMax = 4096;
    private const int RetryMs = 100;

    /// <summary>
    /// How far a gateway's view of the routes may differ from this broker's. Within it, a subscriber that binds or
    /// unbinds does not fail the copies that are under way.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, (string? Source, long Since)> _topics = [];

    /// <summary>Returns the error for the caller, or null if the batch may be written.</summary>
    public BrokerException? Refuse(ServiceRequest request, string topic)
    {
        var (access, time) = (request.Access, request.Services.Time);
        if (access.Allows(AclResourceType.Topic, topic, AclOperation.Write) || !request.Services.Metadata.HasCaughtUp)
        {
            return access.Refuse(AclResourceType.Topic, topic, AclOperation.Write);
        }

        var isKnown = _topics.TryGetValue(topic, out var known);
        var age = time.GetElapsedTime(known.Since);
        var hadRoute = known.Source is { } last && access.Allows(AclResourceType.Topic, last, AclOperation.Write);
        if (hadRoute && age < Grace)
        {
            return null;
        }

        if (FindSource(request, topic) is { } source)
        {
            Remember(topic, source, time);
            return null;
        }

        // The route was last seen up to one grace period before it was deleted.
        if (hadRoute && age < 2 * Grace)
        {
            return null;
        }

        if (!isKnown || known.Source is not null || age >= 2 * Grace)
        {
            Remember(topic, null, time);
            return NotYet(topic);
        }

        return age < Grace ? NotYet(topic) : access.Refuse(AclResourceType.Topic, topic, AclOperation.Write);
    }

    private void Remember(string topic, string? source, TimeProvider time)
    {
        if (_topics.Count >= TopicsMax)
        {
            _topics.Clear();
        }

        _topics[topic] = (source, time.GetTimestamp());
    }

    private static string? FindSource(ServiceRequest request, string topic)
    {
        var snapshot = request.Services.Metadata.Snapshot;
        var grants = RouteGrants.Of(snapshot);
        IEnumerable<string> sources = QueueOfBuffer(snapshot, topic) is { } queue
            ? grants.SourcesOf(queue.Topic).Prepend(queue.Topic)
            : grants.SourcesOf(topic);
        return sources.FirstOrDefault(
            source => request.Access.Allows(AclResourceType.Topic, source, AclOperation.Write));
    }

    /// <summary>A gateway dead-letters what a full queue refuses, for whoever may publish to that queue.</summary>
    private static SubscriptionInfo? QueueOfBuffer(MetadataSnapshot snapshot, string topic) =>
        LetterQueues.IsBuffer(snapshot, topic)
        && topic[..topic.LastIndexOf(DeadLetterRoute.BufferMarker, StringComparison.Ordinal)] is var name
        && snapshot.Subscriptions.GetValueOrDefault(name) is { } queue
        && queue.Settings.DeadLetterTopic == topic
            ? queue
            : null;

    private static BrokerException NotYet(string topic) =>
        new(ErrorCode.MetadataNotAvailable, $"This broker knows no route of the caller to topic '{topic}'.", RetryMs);
}
