using System.Globalization;
using System.Text;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The rates that Kafka's tools set on brokers for the duration of a reassignment. Each is a catalog entry named
/// BROKER/SETTING, where an empty broker id stands for the cluster's default. The other
/// <see cref="DynamicBrokerSettings"/> are stored in the same way.
/// </summary>
internal static class BrokerThrottles
{
    public const string Kind = "kafka.broker.throttle";

    /// <summary>The only rate with an effect: it replaces Replication.CatchUpBytesPerSecondMax.</summary>
    public const string LeaderRate = "leader.replication.throttled.rate";

    // Repairs share the limit with moves, so a forgotten throttle must not stop them.
    private const long BytesPerSecondMin = 1 << 20;

    public static IReadOnlyList<string> Names { get; } =
        [LeaderRate, "follower.replication.throttled.rate", "replica.alter.log.dirs.io.max.bytes.per.second"];

    /// <param name="broker">Null for the cluster's default.</param>
    /// <param name="name">One of <see cref="DynamicBrokerSettings"/>.</param>
    public static CatalogKey KeyOf(int? broker, string name) =>
        new(Kind, AclResourceType.Cluster, SecurityNames.Any, $"{broker}/{name}");

    /// <summary>The text that was set, or null.</summary>
    public static string? Find(MetadataSnapshot snapshot, int? broker, string name) =>
        snapshot.Catalog.Find(KeyOf(broker, name)) is { } entry ? Encoding.UTF8.GetString(entry.Value.Span) : null;

    /// <summary>Sets a rate, or removes it if it is null.</summary>
    public static CatalogChange Change(int? broker, string name, string? rate) => rate is null
        ? CatalogChange.Delete(KeyOf(broker, name))
        : CatalogChange.Put(new(KeyOf(broker, name), Encoding.UTF8.GetBytes(rate)));

    /// <summary>The limit on a broker's reads for new replicas, or null if its own setting applies.</summary>
    public static long? CatchUpBytesPerSecond(MetadataSnapshot snapshot, int broker) =>
        (Find(snapshot, broker, LeaderRate) ?? Find(snapshot, null, LeaderRate)) is { } text
        && long.TryParse(text.AsSpan().Trim(), CultureInfo.InvariantCulture, out var rate)
            ? Math.Max(rate, BytesPerSecondMin)
            : null;
}
