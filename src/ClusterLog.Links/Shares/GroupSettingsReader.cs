using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Shares;

/// <summary>Reads the settings of a Kafka source's groups, once.</summary>
internal sealed class GroupSettingsReader(BrokerDirectory brokers)
{
    private const short ListsGroupsSince = 1;

    /// <summary>By group; null where the source does not show them.</summary>
    public Dictionary<string, GroupSettings?> Settings { get; } = [];

    public List<LinkFinding> Findings { get; } = [];

    /// <summary>Reads these groups, and those that have settings. The latter need not exist yet.</summary>
    public async Task ReadAsync(IEnumerable<string> groups, CancellationToken cancellationToken)
    {
        var filter = LinkFilter.GroupsOf(brokers.Connector.Context.Definition);
        var configured = await brokers.UseAnyAsync(channel => ListAsync(channel, cancellationToken));
        var names = groups.Union(configured).Where(name => filter.Matches(name) && GroupRouter.IsValidName(name));
        foreach (var chunk in names.Chunk(GroupDirectory.GroupsPerRequest))
        {
            var resources = Array.ConvertAll(
                chunk, static name => new DescribeConfigsRequest.Resource(ConfigResourceType.Group, name, null));
            var response = await brokers.UseAnyAsync(channel => channel.AskAsync<DescribeConfigsResponse>(
                new DescribeConfigsRequest(resources, IncludeSynonyms: false),
                static one => one.ThrottleMs,
                cancellationToken));
            foreach (var group in response.Resources.Where(group => chunk.Contains(group.Name)))
            {
                Settings[group.Name] = Translate(group);
            }
        }
    }

    private async Task<string[]> ListAsync(BrokerChannel channel, CancellationToken cancellationToken)
    {
        if (await channel.VersionOfAsync<ListConfigResourcesRequest>(cancellationToken) < ListsGroupsSince)
        {
            return [];
        }

        var response = await channel.AskAsync<ListConfigResourcesResponse>(
            new ListConfigResourcesRequest([ConfigResourceType.Group]), one => one.ThrottleMs, cancellationToken);
        if (response.Error != KafkaError.None)
        {
            Warn("", $"Only the settings of existing share groups are copied: {Explain(response.Error)}.");
        }

        return Array.ConvertAll(response.Resources, static resource => resource.Name);
    }

    private GroupSettings? Translate(DescribeConfigsResponse.Resource group)
    {
        if (group.Error != KafkaError.None)
        {
            Warn(group.Name, $"Its settings are not copied: {Explain(group.Error)}.");
            return null;
        }

        var settings = GroupSettings.None;
        foreach (var config in group.Configs.Where(static config => config.Source != ConfigSource.Default))
        {
            try
            {
                settings = settings.With(config.Name, config.Value);
            }
            catch (BrokerException error)
            {
                Warn(group.Name, $"A setting is not copied. {error.Message}");
            }
        }

        return settings;
    }

    private static string Explain(KafkaError error) => error switch
    {
        KafkaError.ClusterAuthorizationFailed => "the link's user needs DescribeConfigs on the source cluster",
        KafkaError.GroupAuthorizationFailed => "the link's user needs DescribeConfigs on the group",
        KafkaError.RequestTimedOut => throw new SourceException("The source timed out reading a group's settings."),
        _ => $"the source answered {KafkaErrorText.Of(error)}",
    };

    private void Warn(string group, string message) =>
        Findings.Add(new(FindingSeverity.Warning, "group", group, message));
}
