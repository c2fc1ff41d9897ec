using ClusterLog.Broker.Services.Admin;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Configs;

/// <summary>Serves the config APIs by passing each resource to the handler of its type.</summary>
internal sealed class ConfigHandler(BrokerService brokers, IConfigResource[] resources)
{
    /// <summary>Topics must exist and so do not count, but any name is a group with all default settings.</summary>
    private const int EntriesMax = 250_000;

    public async Task<DescribeConfigsResponse> DescribeAsync(KafkaRequest request, DescribeConfigsRequest body)
    {
        var described = 0;
        var results = await body.Resources
            .DistinctBy(static resource => (resource.Type, resource.Name))
            .MapAsync(async resource =>
            {
                var isCounted = resource.Type != ConfigResourceType.Topic;
                if (isCounted && Volatile.Read(ref described) >= EntriesMax)
                {
                    const string TooMany = "The response has too many settings. Describe fewer resources at once.";
                    return new(KafkaError.InvalidRequest, TooMany, resource.Type, resource.Name, []);
                }

                var (error, message, entries) = await CallAsync(
                    request, resource.Type, (handler, call) => handler.DescribeAsync(call, resource.Name));
                if (isCounted && entries is not null)
                {
                    Interlocked.Add(ref described, entries.Length);
                }

                var configs = (entries ?? [])
                    .Where(entry => resource.Keys is null or [] || resource.Keys.Contains(entry.Name))
                    .Select(entry => ToConfig(entry, body));
                return new DescribeConfigsResponse.Resource(error, message, resource.Type, resource.Name, [.. configs]);
            });
        return new(request.ThrottleMs, results);
    }

    public Task<AlterConfigsResponse> ReplaceAsync(KafkaRequest request, AlterConfigsRequest body) => AlterAsync(
        request,
        from resource in body.Resources
        let changes = Array.ConvertAll(resource.Configs, ToChange)
        select (resource.Type, resource.Name, new ConfigEdit(changes, IsReplacement: true, body.ValidateOnly)));

    public Task<AlterConfigsResponse> ChangeAsync(KafkaRequest request, IncrementalAlterConfigsRequest body) =>
        AlterAsync(
            request,
            from resource in body.Resources
            let edit = new ConfigEdit(resource.Changes, IsReplacement: false, body.ValidateOnly)
            select (resource.Type, resource.Name, edit));

    public async Task<ListConfigResourcesResponse> ListAsync(KafkaRequest request, ListConfigResourcesRequest body)
    {
        // Version 0 was ListClientMetricsResources.
        var types = request.Version == 0 ? [ConfigResourceType.ClientMetrics] : body.Types;
        var (error, _, listed) = await request.CallAsync(KafkaErrors.OfCluster, async call =>
        {
            brokers.ReadOptions(call);
            if (types.Any(type => Find(type) is null))
            {
                throw new KafkaErrorException(KafkaError.UnsupportedVersion, "A resource type is unknown.");
            }

            var found = new List<ListConfigResourcesResponse.Resource>();
            foreach (var handler in resources.Where(handler => types.Length == 0 || types.Contains(handler.Type)))
            {
                var names = await handler.ListAsync(call);
                found.AddRange(names.Select(name => new ListConfigResourcesResponse.Resource(name, handler.Type)));
            }

            return found.ToArray();
        });
        return new(request.ThrottleMs, error, listed ?? []);
    }

    private async Task<AlterConfigsResponse> AlterAsync(
        KafkaRequest request, IEnumerable<(ConfigResourceType Type, string Name, ConfigEdit Edit)> edits)
    {
        var results = await edits.GroupBy(static one => (one.Type, one.Name), static one => one.Edit).MapAsync(
            async group =>
            {
                var (type, name) = group.Key;
                var (error, message, _) = await CallAsync(request, type, async (handler, call) =>
                {
                    var edit = group.Count() == 1
                        ? group.First()
                        : throw new KafkaErrorException(
                            KafkaError.InvalidRequest, "The resource is given more than once.");
                    await handler.AlterAsync(call, name, edit);
                    return true;
                });
                return new AlterConfigsResponse.Resource(error, message, type, name);
            });
        return new(request.ThrottleMs, results);
    }

    private Task<Outcome<T>> CallAsync<T>(
        KafkaRequest request, ConfigResourceType type, Func<IConfigResource, KafkaCall, Task<T>> action) =>
        Find(type) is { } handler
            ? request.CallAsync(handler.ErrorOf, call => action(handler, call))
            : request.CallAsync<T>(
                KafkaErrors.OfCluster,
                _ => throw new KafkaErrorException(KafkaError.InvalidRequest, $"Unknown resource type {(int)type}."));

    private IConfigResource? Find(ConfigResourceType type) => Array.Find(resources, handler => handler.Type == type);

    private static ConfigChange ToChange(ConfigValue config) =>
        new(config.Name, config.Value is null ? ConfigOperation.Delete : ConfigOperation.Set, config.Value);

    private static DescribeConfigsResponse.Config ToConfig(ConfigDescription entry, DescribeConfigsRequest body) => new(
        entry.Name,
        entry.Value,
        entry.IsReadOnly,
        entry.Source,
        IsSensitive: false,
        body.IncludeSynonyms ? entry.Synonyms : [],
        entry.Type,
        body.IncludeDocumentation ? entry.Documentation : null);
}
