using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Steps;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client;

/// <summary>
/// Lists, creates and deletes AMQP exchanges and bindings, and SNS topics and subscriptions. These are the ones that
/// AMQP and SNS clients see. Thread safe.
/// </summary>
public sealed class RouteAdmin
{
    /// <summary>How often a change is planned again after another client has changed the same routes.</summary>
    private const int ConflictsMax = 10;

    private static readonly string[] AmqpKinds =
        [ExchangeDefinition.Kind, ExchangeDefinition.BoundKind, BindingDefinition.Kind];

    private static readonly string[] SnsKinds =
        [SnsTopicDefinition.Kind, SnsSubscriptionDefinition.Kind, SnsSubscriptionDefinition.DetachedKind];

    private readonly Admin _admin;

    internal RouteAdmin(Admin admin) => _admin = admin;

    /// <summary>
    /// Lists bindings, exchanges, SNS subscriptions and SNS topics, in this order, where the caller may describe the
    /// exchange or SNS topic. The built-in exchanges are left out, but their bindings are not.
    /// </summary>
    public async Task<IReadOnlyList<RouteDefinition>> ListAsync(CancellationToken cancellationToken = default) =>
        ListIn(await ReadAsync([.. AmqpKinds, .. SnsKinds], cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// Creates a definition. Succeeds if an equal one exists. Needs Describe and Create on the exchange or SNS topic; a
    /// binding or subscription also needs Read on it, and Write on its destination.
    /// </summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.InvalidArgument"/>: it is invalid, or it subscribes an HTTP endpoint, which needs the SNS
    /// API; <see cref="ErrorCode.UnknownTopic"/>: an exchange or SNS topic that it connects does not exist;
    /// <see cref="ErrorCode.UnknownSubscription"/>: the queue to bind does not exist;
    /// <see cref="ErrorCode.CatalogConflict"/>: it exists with other settings.
    /// </exception>
    public async Task CreateAsync(RouteDefinition route, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(route);
        route = route with { StoredKey = null, NeedsRepair = false };
        Validate(route);
        await UpdateAsync(
            route, catalog => RunAsync(CreationSteps(catalog, route), cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Deletes a listed definition, or the one that <paramref name="route"/> identifies. An exchange is deleted with
    /// its bindings, and an SNS topic with its subscriptions. Queues stay, except those behind HTTP subscriptions
    /// and their dead-letter topic <c>sns.NAME.dead</c>.
    /// Needs Delete on the exchange or SNS topic, and to delete only a binding, Write on its destination.
    /// </summary>
    /// <returns>False if it does not exist, or the caller may not describe it.</returns>
    public async Task<bool> DeleteAsync(RouteDefinition route, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(route);
        var (key, existed) = (route.StoredKey ?? route.Key, false);
        await UpdateAsync(route, RemoveAsync, cancellationToken).ConfigureAwait(false);
        return existed;

        async Task RemoveAsync(CatalogSnapshot catalog)
        {
            var entry = catalog.Find(key) ?? (existed || route.StoredKey is not null
                ? null
                : catalog.Entries.FirstOrDefault(one => IsListedAs(route, Find(catalog, one.Key))));
            if (entry is null)
            {
                return;
            }

            (key, existed) = (entry.Key, true);
            var topics = route is SnsTopicDefinition
                ? await _admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false)
                : [];
            await RunAsync(DeletionSteps(catalog, route, entry, topics), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The routes and dead-letter routes that the caller may describe.</summary>
    internal Task<CatalogSnapshot> ReadAllAsync(CancellationToken cancellationToken) =>
        ReadAsync([.. AmqpKinds, .. SnsKinds, DeadLetterRoute.Kind], cancellationToken);

    internal static IReadOnlyList<RouteDefinition> ListIn(CatalogSnapshot catalog) =>
    [
        .. from entry in catalog.Entries
           let route = Find(catalog, entry.Key)
           where route is not null
           where route is not ExchangeDefinition { IsBuiltIn: true }
           select route with { NeedsRepair = entry.CheckedTargets == CatalogEntry.NoAccess },
    ];

    /// <summary>What <see cref="CreateAsync"/> does.</summary>
    internal static List<ChangeStep> CreationSteps(CatalogSnapshot catalog, RouteDefinition route) =>
        [.. Creation(catalog, route).Select(ChangeStep.AlterCatalog)];

    /// <summary>What <see cref="DeleteAsync"/> does for a route's entry.</summary>
    internal static List<ChangeStep> DeletionSteps(
        CatalogSnapshot catalog, RouteDefinition route, CatalogEntry entry, IEnumerable<TopicSummary> topics)
    {
        var resource = entry.Key.Resource;
        if (route is ExchangeDefinition)
        {
            return [.. ExchangeChanges.Delete(catalog, resource).Select(ChangeStep.AlterCatalog)];
        }

        if (route is not SnsTopicDefinition { Name: var name })
        {
            return [DeletionOf(entry)];
        }

        var hasDeadLetters = topics.Any(topic => topic.Name == SnsTopicDefinition.DeadLettersOf(name));
        return [.. SnsCleanupSteps(catalog, resource, name, hasDeadLetters), DeletionOf(entry)];
    }

    /// <summary>Deletes what belongs to an SNS topic, before its own entry goes.</summary>
    internal static List<ChangeStep> SnsCleanupSteps(
        CatalogSnapshot catalog, string resource, string name, bool hasDeadLetters)
    {
        List<ChangeStep> steps = [.. SnsSubscriptionDefinition.From(catalog, resource).Select(DeletionOf)];

        // An entry that is stored under another topic's key has no claim to that name's queues.
        if (resource == SnsTopicDefinition.ResourceOf(name))
        {
            steps.AddRange(SnsSubscriptionDefinition.DetachedQueuesOf(catalog, name)
                .Select(static queue => new ChangeStep(StepKind.DeleteQueue, queue)));
            if (hasDeadLetters)
            {
                steps.Add(new(StepKind.DeleteTopic, SnsTopicDefinition.DeadLettersOf(name)));
            }
        }

        return steps;
    }

    private static void Validate(RouteDefinition route)
    {
        try
        {
            route.Validate();
        }
        catch (FormatException error)
        {
            throw new ClusterLogException(ErrorCode.InvalidArgument, $"The route is invalid: {error.Message}.", error);
        }

        if (route is SnsSubscriptionDefinition { Queue: null })
        {
            throw new ClusterLogException(
                ErrorCode.InvalidArgument, "Subscribe an HTTP endpoint through the SNS API, which asks it to confirm.");
        }
    }

    private static RouteDefinition? Find(CatalogSnapshot catalog, CatalogKey key) => key.Kind switch
    {
        ExchangeDefinition.Kind when ExchangeDefinition.IsAbandoned(catalog, key.Resource) => null,
        _ => RouteDefinition.IsKind(key.Kind) ? RouteDefinition.Of(catalog.Find(key)) : null,
    };

    private static IEnumerable<CatalogChange[]> Creation(CatalogSnapshot catalog, RouteDefinition route)
    {
        var (entry, existing) = (catalog.Find(route.Key), Find(catalog, route.Key));
        if (existing is not null && !IsSatisfiedBy(route, existing))
        {
            throw new ClusterLogException(
                ErrorCode.CatalogConflict, $"The route {route.Key} exists with other settings. Delete it first.");
        }

        // An existing route with a destination is written again, so that the broker records the caller's right to it.
        var put =
            CatalogChange.Put(existing is null ? route.ToEntry() : entry!, entry?.Version ?? CatalogChange.Absent);
        switch (route)
        {
            case ExchangeDefinition exchange when existing is null:
                return ExchangeChanges.Declare(catalog, exchange);
            case BindingDefinition binding:
                var source = GetExchange(catalog, binding.VirtualHost, binding.Source);
                _ = binding.ToExchange ? GetExchange(catalog, binding.VirtualHost, binding.Destination) : null;
                return [ExchangeChanges.Bind(catalog, source, binding)];
            case SnsSubscriptionDefinition subscription:
                var topic = catalog.Find(SnsTopicDefinition.KeyOf(subscription.Topic))
                    ?? throw Missing($"SNS topic '{subscription.Topic}'");
                return [[CatalogChange.Check(topic.Key, topic.Version), put]];
            default:
                return existing is null or ExchangeDefinition { AlternateExchange.Length: > 0, AlternatePolicy: null }
                    ? [[put]]
                    : [];
        }
    }

    /// <summary>As in SNS, attributes and tags that the caller leaves out are not compared.</summary>
    private static bool IsSatisfiedBy(RouteDefinition wanted, RouteDefinition existing) => (wanted, existing) switch
    {
        (ExchangeDefinition a, ExchangeDefinition b) =>
            a.AsDeclared() == b.AsDeclared() with { Name = a.Name, VirtualHost = a.VirtualHost, StoredKey = null },
        (SnsTopicDefinition a, SnsTopicDefinition b) =>
            !a.Attributes.Except(b.Attributes).Any() && !a.Tags.Except(b.Tags).Any(),
        (SnsSubscriptionDefinition a, SnsSubscriptionDefinition b) => !a.Attributes.Except(b.Attributes).Any(),
        _ => true,
    };

    /// <summary>
    /// Whether text from a listing names this route. Its key can differ: a listing shows the stored name of an exchange
    /// whose given name is not recorded.
    /// </summary>
    private static bool IsListedAs(RouteDefinition typed, RouteDefinition? listed) => (typed, listed) switch
    {
        (ExchangeDefinition a, ExchangeDefinition b) => (a.VirtualHost, a.Name) == (b.VirtualHost, b.Name),
        (BindingDefinition a, BindingDefinition b) => a with { StoredKey = b.StoredKey, NeedsRepair = false } == b,
        _ => false,
    };

    private static Exchange GetExchange(CatalogSnapshot catalog, string virtualHost, string name) =>
        ExchangeTable.Of(catalog).Find(virtualHost, name)
        ?? throw Missing($"exchange '{name}' in virtual host '{virtualHost}'");

    private static ClusterLogException Missing(string what) =>
        new(ErrorCode.UnknownTopic, $"There is no {PrintableText.Shorten(what)}, or you may not describe it.");

    // The queue of an HTTP subscription owns the entry.
    private static ChangeStep DeletionOf(CatalogEntry entry) =>
        RouteDefinition.Of(entry) is SnsSubscriptionDefinition { Queue: null } http
        && entry.OwnerSubscription == http.Destination
            ? new(StepKind.DeleteQueue, http.Destination)
            : ChangeStep.AlterCatalog(CatalogChange.Delete(entry.Key, entry.Version));

    private async Task UpdateAsync(
        RouteDefinition route, Func<CatalogSnapshot, Task> update, CancellationToken cancellationToken)
    {
        var kinds = route is ExchangeDefinition or BindingDefinition ? AmqpKinds : SnsKinds;
        for (var conflicts = 0; ; conflicts++)
        {
            // Planning fails here, and is not repeated.
            var applied = update(await ReadAsync(kinds, cancellationToken).ConfigureAwait(false));
            try
            {
                await applied.ConfigureAwait(false);
                return;
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.CatalogConflict && conflicts < ConflictsMax)
            {
                // Another client was faster. The next plan starts from its result.
            }
        }
    }

    private async Task RunAsync(List<ChangeStep> steps, CancellationToken cancellationToken)
    {
        await StepPreview.RequireAsync(_admin.Access, steps, cancellationToken).ConfigureAwait(false);
        foreach (var step in steps)
        {
            var running = step.Kind switch
            {
                StepKind.DeleteQueue => _admin.Queues.DeleteAsync(step.Name, cancellationToken),
                StepKind.DeleteTopic => _admin.DeleteTopicAsync(step.Name, cancellationToken),
                _ => _admin.Catalog.ChangeAsync(step.Changes, cancellationToken),
            };
            await running.ConfigureAwait(false);
        }
    }

    private async Task<CatalogSnapshot> ReadAsync(string[] kinds, CancellationToken cancellationToken)
    {
        var lists = await Task.WhenAll(kinds.Select(kind => _admin.Catalog.ListAsync(kind, cancellationToken)))
            .ConfigureAwait(false);
        return CatalogSnapshot.Of([.. lists.SelectMany(static list => list)]);
    }
}
