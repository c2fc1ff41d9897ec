using System.Text.Json.Nodes;
using ClusterLog.Client.Provisioning.Declarations;
using ClusterLog.Client.Provisioning.Gateways;
using ClusterLog.Client.Provisioning.Planning;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using static ClusterLog.Client.Provisioning.Exporting.ExportItems;

namespace ClusterLog.Client.Provisioning.Exporting;

/// <summary>Describes a cluster as a definition. Defaults and what ClusterLog made by itself are left out.</summary>
/// <param name="prefix">Only resources whose stored names start with it are exported.</param>
internal sealed class Exporter(Admin admin, string prefix)
{
    /// <summary>Brokers list these settings, but a definition cannot have them.</summary>
    private static readonly string[] Operational = [QueueReader.Paused, "restoring", "mirror.link", "demoted"];

    private ClusterState _state = null!;

    /// <summary>What could not be exported.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>A section that the caller may not list is left out; one without resources is an empty list.</summary>
    public async Task<JsonObject> ExportAsync(IReadOnlyCollection<string> sections, CancellationToken cancellationToken)
    {
        _state = await ClusterState.ReadAsync(admin, cancellationToken).ConfigureAwait(false);
        var document = new JsonObject();
        foreach (var section in Sections.All.Where(sections.Contains))
        {
            try
            {
                var items = await ListAsync(section, cancellationToken).ConfigureAwait(false);
                document[section] = new JsonArray([.. items.Where(item => IsVisible(section, item))]);
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
            {
                Warnings.Add($"left out '{section}': {error.Message}");
            }
        }

        if (Sections.All.All(sections.Contains))
        {
            Warnings.AddRange(DescribeOmittedEntries());
        }

        if (document[Sections.Acls] is JsonArray { Count: > 0 } || document[Sections.Roles] is JsonArray { Count: > 0 })
        {
            Warnings.Add("left out users and access keys: create them with `user create` and `access-key create`");
        }

        await WarnOfTenantsAsync(cancellationToken).ConfigureAwait(false);

        return document;
    }

    private async Task WarnOfTenantsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var tenants = await admin.Tenants.ListAsync(cancellationToken).ConfigureAwait(false);
            Warnings.AddRange(
                from tenant in tenants.Select(static one => one.Tenant)
                where Includes(tenant.Prefix) || prefix.StartsWith(tenant.Prefix, StringComparison.Ordinal)
                select $"left out tenant '{tenant.Name}' with prefix '{tenant.Prefix}': create it before you apply");
        }
        catch (ClusterLogException error) when (!error.IsTransient)
        {
            Warnings.Add($"left out any tenants: {error.Message}");
        }
    }

    private IEnumerable<string> DescribeOmittedEntries() =>
        from entry in _state.Catalog.Entries
        where CatalogKinds.Of(entry).Export == ExportScope.Reported && !entry.Key.IsSecret
        where Includes(entry.Key.Resource)
        let name = entry.Key.Name.Length > 0 ? $"'{entry.Key.Name}'" : $"of '{entry.Key.Resource}'"
        group name by entry.Key.Kind into names
        let others = names.Count() > 1 ? $" and {names.Count() - 1} more" : ""
        select $"left out the {names.Key} {names.First()}{others}: definition files have no syntax for it";

    private async Task<IEnumerable<JsonObject>> ListAsync(string section, CancellationToken cancellationToken)
    {
        switch (section)
        {
            case Sections.Topics:
                return await ListTopicsAsync(cancellationToken).ConfigureAwait(false);
            case Sections.Queues:
                return await ListQueuesAsync(cancellationToken).ConfigureAwait(false);
            case Sections.Roles:
                return OfRoles(await admin.Security.ListUsersAsync(cancellationToken).ConfigureAwait(false), Includes);
            case Sections.Acls:
                var acls = await admin.Security.ListAclsAsync(cancellationToken).ConfigureAwait(false);
                return OfAcls(acls.Where(acl => Includes(acl.ResourceName)));
            case Sections.Quotas:
                var quotas = await admin.Security.ListQuotasAsync(cancellationToken).ConfigureAwait(false);
                return quotas.Where(one => Includes(one.Key)).Select(static one => OfQuota(one.Key, one.Value));
            default:
                return ListRoutes(section);
        }
    }

    private async Task<List<JsonObject>> ListTopicsAsync(CancellationToken cancellationToken)
    {
        var deadLetters = _state.Queues.Values.Select(static one => ClusterState.DeadLettersOf(one.Settings))
            .ToHashSet();
        List<JsonObject> items = [];
        foreach (var topic in _state.Topics.Values.Where(one => Includes(one.Name) && !_state.IsAutomatic(one)))
        {
            var settings = await SettingsAsync(PreviewKind.Topic, topic.Name, [], cancellationToken)
                .ConfigureAwait(false);

            // Applying the queue creates such a dead-letter topic again.
            if (!deadLetters.Contains(topic.Name) || topic.PartitionCount > 1 || settings.Count > 0)
            {
                items.Add(Item(
                    ("name", topic.Name),
                    ("partitions", topic.PartitionCount),
                    ("replicas", topic.ReplicaCount),
                    ("settings", Map(settings))));
            }
        }

        return items;
    }

    private async Task<List<JsonObject>> ListQueuesAsync(CancellationToken cancellationToken)
    {
        List<JsonObject> items = [];
        foreach (var queue in _state.Queues.Values.Where(one => Includes(one.Name) && !_state.IsAutomatic(one)))
        {
            items.Add(await DescribeAsync(queue, cancellationToken).ConfigureAwait(false));
        }

        return items;
    }

    private async Task<JsonObject> DescribeAsync(ListedSubscription queue, CancellationToken cancellationToken)
    {
        var (stored, name) = (queue.Name, _state.NameOf(queue.Name));
        var (amqp, sqs) = (AmqpQueue.Find(_state.Catalog, stored), SqsQueue.Find(_state.Catalog, stored));
        if (sqs?.DeadLetterQueue is { } target && !_state.Topics.ContainsKey(target))
        {
            Warnings.Add($"left out the RedrivePolicy of queue '{name}': its dead-letter queue does not exist");
            sqs = sqs.WithoutRedrive();
        }

        var topic = _state.OwnsTopic(stored) ? _state.Topics.GetValueOrDefault(stored) : null;
        if (queue.Topic != stored || (topic is null && amqp is null && sqs is null && name.Name == stored))
        {
            var own = await SettingsAsync(PreviewKind.Subscription, stored, [], cancellationToken)
                .ConfigureAwait(false);
            return Item(("name", stored), ("topic", queue.Topic), ("settings", Map(own)));
        }

        var implied = amqp?.Settings ?? sqs?.Settings ?? [];
        var settings = await SettingsAsync(PreviewKind.Queue, stored, implied, cancellationToken).ConfigureAwait(false);
        if (settings.ContainsKey(SubscriptionSetting.DeadLetterTopic))
        {
            // Its default depends on whether there is a dead-letter topic.
            settings[SubscriptionSetting.FailuresMax] =
                queue.Settings.First(static one => one.Key == SubscriptionSetting.FailuresMax).Value;
        }

        var ofTopic = QueuePlanner.WithQueueCleanup(amqp?.TopicSettings ?? []);
        var topicSettings = topic is null
            ? []
            : await SettingsAsync(PreviewKind.Topic, stored, ofTopic, cancellationToken).ConfigureAwait(false);
        var needsHost = name.Name != stored && sqs is null && name.Qualifier().Length > 0;
        return Item(
            ("name", name.Name),
            ("vhost", needsHost ? name.VirtualHost : null),
            ("protocol", amqp is not null ? "amqp" : sqs is not null ? "sqs" : null),
            ("durable", amqp is { Durable: false } ? false : null),
            ("arguments", amqp is null ? null : Map(amqp.Arguments)),
            ("attributes",
                amqp is null && sqs is not null ? OfAttributes(sqs.Attributes, AwsAttributes.OfQueues) : null),
            ("tags", amqp is null && sqs is not null ? Map(sqs.Tags) : null),
            ("partitions", topic?.PartitionCount),
            ("replicas", topic?.ReplicaCount),
            ("settings", Map(settings)),
            ("topicSettings", Map(topicSettings)));
    }

    /// <summary>The settings that differ from those of a resource that is created with the implied ones.</summary>
    private async Task<Dictionary<string, string>> SettingsAsync(
        PreviewKind kind, string name, Dictionary<string, string> implied, CancellationToken cancellationToken)
    {
        var request = new PreviewChangeRequest(kind, name, [.. implied], 0, 0, ValuesOnly: true);
        var preview = await _state.PreviewAsync(request, cancellationToken).ConfigureAwait(false);
        var settings = Differences.OfSettings(preview.Result, preview.Current)
            .Where(static change => change.To != "default" && !Operational.Contains(change.Name))
            .ToDictionary(static change => change.Name, static change => change.To);
        if (settings.ContainsKey(TopicSetting.SchemaValidation))
        {
            Warnings.Add($"left out the schemas that topic '{name}' needs: register them before you produce to it");
        }

        return settings;
    }

    private IEnumerable<JsonObject> ListRoutes(string section)
    {
        var routes = _state.Routes.Values
            .Where(one => Sections.Of(one) == section && Includes(RoutePlanner.StoredNameOf(one)))
            .ToList();
        Warnings.AddRange(routes.OfType<SnsSubscriptionDefinition>().Where(static one => one.Queue is null).Select(
            static one => $"left out an HTTP subscription to SNS topic '{one.Topic}': its endpoint must confirm it"));
        return routes.Where(one => !_state.IsAutomatic(one))
            .OrderBy(static one => RoutePlanner.Describe(one).Name, StringComparer.Ordinal)
            .Select(OfRoute);
    }

    private bool IsVisible(string section, JsonObject item)
    {
        var isHidden = item.ToJsonString().Contains(NameFilter.Hidden, StringComparison.Ordinal);
        if (isHidden)
        {
            Warnings.Add(
                $"left out '{item.First().Value}' of '{section}': it refers to something that you may not see");
        }

        return !isHidden;
    }

    private bool Includes(string name) => name.StartsWith(prefix, StringComparison.Ordinal);
}
