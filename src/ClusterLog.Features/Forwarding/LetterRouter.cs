using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Features.Forwarding;

/// <summary>
/// Routes the letters of one buffer by one version of the metadata, with the rights of the user who declared the queue.
/// One call at a time.
/// </summary>
internal sealed class LetterRouter(MetadataSnapshot snapshot, CatalogEntry entry, AuthorizationMode mode)
{
    private readonly ExchangeTable _exchanges = ExchangeTable.Of(snapshot.Catalog);
    private readonly ExchangeRouter _router = new();
    private readonly Dictionary<string, LetterTarget?> _targets = [];

    /// <summary>Whether all delayed-message exchanges on the way have their queues.</summary>
    public bool StopsAtDelay { get; init; }

    /// <summary>Whether the declarer may do this with the buffer and its topic.</summary>
    public bool MayUseBuffer(AclOperation operation) =>
        Allows(AclResourceType.Subscription, entry.Key.Resource, operation)
        && Allows(AclResourceType.Topic, entry.Key.Resource, operation);

    /// <summary>The existing queues that a letter goes to, and for each why it cannot take the letter now.</summary>
    public List<(LetterTarget Target, string? Refusal)> Route(DeadLetterRoute route, RoutedLetter letter)
    {
        List<(LetterTarget, string?)> targets = [];
        var names = route.Exchange is null ? [] : Find(route, letter, follows: null);
        string[] delaying = StopsAtDelay ? [.. _router.Delaying] : [];
        foreach (var (name, isDelayed) in names.Select((name, i) => (name, _router.IsDelayed(i))).ToArray())
        {
            if (!letter.Trail.IsCycle(name) && TargetOf(QueueNames.Of(name, route.VirtualHost)) is { } target)
            {
                var topic = target.Partition.Topic;
                var refusal = target.Partition.Config.IsRestoring ? $"Topic '{topic}' is being restored."
                    : target.Partition.Config.IsReadOnly ? target.Partition.DescribeReadOnly()
                    : Allows(AclResourceType.Topic, topic, AclOperation.Write) || IsGranted(route, letter, name) ? null
                    : $"User '{entry.Writer}', who declared the queue, may not write to topic '{topic}'.";
                targets.Add((target, refusal));

                // A stream's consumers resume by offset, so they would skip a letter that is due after later ones.
                if (isDelayed && target.Type != "stream")
                {
                    letter.DelayFor(target);
                }
            }
        }

        foreach (var exchange in delaying)
        {
            if (TargetOf(RouteTopics.DelayedOf(QueueNames.Of(exchange, route.VirtualHost))) is { } target)
            {
                var refusal = MayReach(route, letter, exchange)
                    ? null
                    : $"User '{entry.Writer}', who declared the queue, may not publish to exchange '{exchange}'.";
                targets.Add((target with { PassesOn = true }, refusal));
                letter.DelayFor(target);
            }
        }

        return targets;
    }

    private bool MayReach(DeadLetterRoute route, RoutedLetter letter, string delaying)
    {
        Find(route, letter, link => mode != AuthorizationMode.Enforce || RouteGrants.IsTrusted(snapshot, link));
        return _router.Delaying.Contains(delaying)
            && Allows(AclResourceType.Topic, QueueNames.Of(route.Exchange!, route.VirtualHost), AclOperation.Write);
    }

    /// <summary>
    /// Whether the declarer may publish to the exchange, and a trusted route leads from it to the queue.
    /// </summary>
    private bool IsGranted(DeadLetterRoute route, RoutedLetter letter, string queue) =>
        Allows(AclResourceType.Topic, QueueNames.Of(route.Exchange!, route.VirtualHost), AclOperation.Write)
        && Find(route, letter, link => RouteGrants.IsTrusted(snapshot, link)).Contains(queue);

    private List<string> Find(DeadLetterRoute route, RoutedLetter letter, Func<CatalogEntry, bool>? follows) =>
        _router.Route(
            _exchanges,
            route.VirtualHost,
            route.Exchange!,
            [.. letter.Trail.RoutingKeys],
            letter,
            follows,
            StopsAtDelay);

    private LetterTarget? TargetOf(string queue)
    {
        if (!_targets.TryGetValue(queue, out var target))
        {
            _targets[queue] = target = LetterTarget.Find(snapshot, queue);
        }

        return target;
    }

    // The account must be older than the entry, so that a new user of the same name inherits nothing.
    private bool Allows(AclResourceType type, string name, AclOperation operation)
    {
        var hasAccount = entry.Writer == SecurityNames.Anonymous
            || snapshot.Security.Users.GetValueOrDefault(entry.Writer)?.CreatedVersion <= entry.Version;
        return mode != AuthorizationMode.Enforce
            || (hasAccount && snapshot.Security.Allows(entry.Writer, entry.WriterHost, type, name, operation));
    }
}
