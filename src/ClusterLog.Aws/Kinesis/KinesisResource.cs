using System.Globalization;
using ClusterLog.Aws.Resources;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Kinesis;

/// <summary>The attributes and tags of a stream or a consumer. The stream's topic owns their catalog entry.</summary>
/// <param name="Version">The entry's version. A topic that was not created as a stream may have no entry.</param>
internal sealed record KinesisResource(CatalogKey Key, long Version, Definition Definition)
{
    public const string PolicyAttribute = "Policy";

    private const string CreatedAttribute = "CreatedTimestamp";

    private static readonly EntryCache<KinesisResource> Cache =
        new(static (entry, definition) => new(entry.Key, entry.Version, definition));

    public AwsAccessPolicy Policy { get; } = AwsAccessPolicy.Parse(Definition.Get(PolicyAttribute));

    /// <summary>In whole seconds. The start of 1970 for a topic that was not created as a stream.</summary>
    public DateTimeOffset Created => DateTimeOffset.FromUnixTimeSeconds(
        uint.TryParse(Definition.Get(CreatedAttribute), CultureInfo.InvariantCulture, out var seconds) ? seconds : 0);

    public static CatalogKey KeyOf(string stream) => new(KinesisDefinition.StreamKind, AclResourceType.Topic, stream);

    public static CatalogKey KeyOf(string stream, string consumer) =>
        new(KinesisDefinition.ConsumerKind, AclResourceType.Topic, stream, consumer);

    /// <summary>One that is not stored yet.</summary>
    public static KinesisResource New(CatalogKey key, DateTimeOffset now) => new(
        key, CatalogChange.Absent, new(key.Resource, new() { [CreatedAttribute] = $"{now.ToUnixTimeSeconds()}" }, []));

    public static KinesisResource OfStream(CatalogSnapshot catalog, string stream)
    {
        var entry = catalog.Find(KeyOf(stream));
        return Cache.Get(entry) ?? new(KeyOf(stream), entry?.Version ?? CatalogChange.Absent, new(stream, [], []));
    }

    public static KinesisResource? OfConsumer(CatalogSnapshot catalog, string stream, string consumer) =>
        Cache.Get(catalog.Find(KeyOf(stream, consumer)));

    public static IEnumerable<KinesisResource> Consumers(CatalogSnapshot catalog, string stream) =>
        Cache.Get(catalog.List(KinesisDefinition.ConsumerKind, AclResourceType.Topic, stream));

    /// <summary>Fails with CatalogConflict if the entry has changed since it was read.</summary>
    public CatalogChange Replace(Definition definition) =>
        CatalogChange.Put(new(Key, definition.Encode()) { OwnerTopic = Key.Resource }, Version);

    public Task SetAsync(AwsCall call, Dictionary<string, string> attributes) =>
        call.ChangeAsync(Replace(Definition.With(attributes)));
}
