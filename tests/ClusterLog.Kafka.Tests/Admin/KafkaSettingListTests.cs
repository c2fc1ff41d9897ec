using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Configs;
using ClusterLog.Testing;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class KafkaSettingListTests
{
    private const string Forever = "9223372036854775807";

    /// <summary>The topic settings of Kafka 4.3.1 with their defaults, then its internal and removed ones.</summary>
    public static IReadOnlyDictionary<string, string> Kafka { get; } = new Dictionary<string, string>
    {
        ["cleanup.policy"] = "delete",
        ["compression.gzip.level"] = "-1",
        ["compression.lz4.level"] = "9",
        ["compression.type"] = "producer",
        ["compression.zstd.level"] = "3",
        ["delete.retention.ms"] = "86400000",
        ["file.delete.delay.ms"] = "60000",
        ["flush.messages"] = Forever,
        ["flush.ms"] = Forever,
        ["follower.replication.throttled.replicas"] = "",
        ["index.interval.bytes"] = "4096",
        ["leader.replication.throttled.replicas"] = "",
        ["local.retention.bytes"] = "-2",
        ["local.retention.ms"] = "-2",
        ["max.compaction.lag.ms"] = Forever,
        ["max.message.bytes"] = "1048588",
        ["message.timestamp.after.max.ms"] = "3600000",
        ["message.timestamp.before.max.ms"] = Forever,
        ["message.timestamp.type"] = "CreateTime",
        ["min.cleanable.dirty.ratio"] = "0.5",
        ["min.compaction.lag.ms"] = "0",
        ["min.insync.replicas"] = "1",
        ["preallocate"] = "false",
        ["remote.log.copy.disable"] = "false",
        ["remote.log.delete.on.disable"] = "false",
        ["remote.storage.enable"] = "false",
        ["retention.bytes"] = "-1",
        ["retention.ms"] = "604800000",
        ["segment.bytes"] = "1073741824",
        ["segment.index.bytes"] = "10485760",
        ["segment.jitter.ms"] = "0",
        ["segment.ms"] = "604800000",
        ["unclean.leader.election.enable"] = "false",
        ["internal.segment.bytes"] = "1024",
        ["message.downconversion.enable"] = "true",
        ["message.format.version"] = "3.0-IV1",
        ["message.timestamp.difference.max.ms"] = Forever,
    };

    [Fact]
    public void All_HasEverySettingOfKafka_WithItsDefault()
    {
        var apache = KafkaTopicSettings.All.Where(setting => !setting.IsConfluent).ToList();
        Assert.Equal(Kafka.Keys.Order(), apache.Select(setting => setting.Name).Order());
        Assert.All(
            apache.Where(setting => setting.Name != "internal.segment.bytes"),
            setting => Assert.Equal(Kafka[setting.Name], setting.Default));
        Assert.All(
            TopicDescriptors.Table.Writable.Where(setting => setting.Kafka is not null),
            setting => Assert.Same(setting, KafkaTopicSettings.Find(setting.Kafka!.Name)?.Descriptor));
    }

    [Fact]
    public void Page_ListsEachSettingInItsClass()
    {
        var sections = File.ReadAllText(Path.Combine(RepositoryRoot.Path, "docs/protocols/kafka.md"))
            .Split(["\n## ", "\n### ", "\n#### "], StringSplitOptions.None)
            .ToDictionary(section => section.Split('\n')[0], section => section.Split('\n'));
        var settings = KafkaTopicSettings.All.ToLookup(
            setting => setting.Descriptor is not null
                || setting.Name is KafkaTopicSettings.Compression or KafkaTopicSettings.RemoteCopyDisable);

        Assert.Equal(
            settings[true].Select(one => $"{one.Name}={TopicConfigs.DefaultOf(one, 3, new BrokerOptions())}").Order(),
            Rows("Honored").Select(cells => $"{cells[0]}={cells[1]}").Order());
        Assert.Equal(
            settings[false].Select(setting => setting.Name).Order(),
            Rows("Stored without effect").SelectMany(cells => cells[0].Split(", ")).Order());

        IEnumerable<string[]> Rows(string title) =>
            from line in sections[title]
            where line.StartsWith("| `", StringComparison.Ordinal)
            select line[1..].Replace("`", "", StringComparison.Ordinal).Split('|', StringSplitOptions.TrimEntries);
    }
}
