using System.Buffers;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class KafkaValuesTests
{
    private static readonly MetadataSnapshot Current = new() { FeatureLevel = FeatureLevel.KafkaTools };
    private static readonly MetadataSnapshot Upgrading = new() { FeatureLevel = FeatureLevel.KafkaTools - 1 };

    [Theory]
    [InlineData(3, "min.insync.replicas=3")]
    [InlineData(3, "min.insync.replicas=9")]
    [InlineData(5, "min.insync.replicas=4")]
    [InlineData(3, "flush.messages=1", "durability=memory")]
    [InlineData(3, "remote.log.copy.disable=true", "remote.storage.enable=true")]
    [InlineData(3, "message.timestamp.difference.max.ms=1")]
    [InlineData(3, "compression.gzip.level=0")]
    [InlineData(3, "leader.replication.throttled.replicas=0:1,*")]
    [InlineData(3, "preallocate=true", "PREALLOCATE=false")]
    public void ForNewTopic_WithAValueThatCannotBeIgnored_NamesIt(int replicas, params string[] settings)
    {
        var error = Assert.Throws<BrokerException>(() => Input(Current).ForNewTopic(Pairs(settings), replicas));

        Assert.Contains(settings[0].Split('=')[0], error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "2")]
    [InlineData(2, "2")]
    [InlineData(3, "2")]
    [InlineData(5, "3")]
    public void ForNewTopic_WithMinInSyncThatAMajorityMeets_StoresIt(int replicas, string value)
    {
        var config = Input(Current).ForNewTopic(Pairs($"min.insync.replicas={value}"), replicas);

        Assert.Equal(value, config.KafkaValues.Find("min.insync.replicas"));
    }

    [Fact]
    public void ForChange_DuringAnUpgrade_NeedsTheLevelOnlyForNewValues()
    {
        var harmless = Pairs(
            "retention.ms=-1",
            "min.insync.replicas=2",
            "compression.type=producer",
            "message.timestamp.type=CreateTime",
            "segment.ms=default",
            "preallocate=default");

        Assert.Equal(FeatureLevel.First, SettingsGate.Needed(Input(Upgrading).ForChange("t", harmless)).Level);
        Assert.Equal(
            (FeatureLevel.KafkaTools, "the topic setting compression.type"),
            SettingsGate.Needed(Input(Upgrading).ForChange("t", Pairs("compression.type=lz4"))));
        Assert.Equal(FeatureLevel.KafkaTools, FeatureGate.Needed(new CreateTopicCommand("__a", 1, 1, 1, [])).Level);
    }

    [Fact]
    public void ForChange_AtTheClustersLimit_StillDeletes()
    {
        var list = string.Join(',', Enumerable.Range(0, 4_000).Select(partition => $"{partition}:1"));
        var config = TopicConfigText.Parse(Pairs($"leader.replication.throttled.replicas={list}"));
        var topics = Enumerable.Range(0, 1 + (TopicSettingsInput.KafkaValueBytesMax / list.Length))
            .Select(number => new TopicInfo($"t{number}", 1, [], default, 0) { Config = config })
            .Select(topic => KeyValuePair.Create(topic.Name, topic));
        var input = Input(Current with { Topics = Current.Topics.AddRange(topics) });

        var error = Assert.Throws<BrokerException>(() => input.ForChange("t0", Pairs("preallocate=true")));
        var deletion = input.ForChange("t0", Pairs("leader.replication.throttled.replicas=default"));

        Assert.Contains("the limit is 8388608", error.Message, StringComparison.Ordinal);
        Assert.Equal(TopicConfig.Default, deletion.ApplyTo(config));
    }

    [Theory]
    [InlineData(1)]
    public void RandomChanges_ThroughTheCodec_KeepTheLastValueOfEachSetting(int seed)
    {
        string[] names = ["retention.ms", "segment.jitter.ms", "flush.ms", "delete.retention.ms", "preallocate"];
        string[] values = ["0", "86400000", KafkaSetting.Forever, "-1", "default", "true", "", "1,", "\u0000"];
        var (random, config, expected) = (new Random(seed), TopicConfig.Default, new Dictionary<string, string>());
        for (var step = 0; step < 300; step++)
        {
            var (name, value) = (random.GetItems(names, 1)[0], random.GetItems(values, 1)[0]);
            if (value != "default" && KafkaTopicSettings.Find(name)!.Values.Normalize(value) is null)
            {
                Assert.Throws<BrokerException>(() => Input(Current).ForChange("t", Pairs($"{name}={value}")));
                continue;
            }

            config = RoundTrip(config, Input(Current).ForChange("t", Pairs($"{name}={value}")));
            expected[name] = value;
            Assert.All(expected, one => Assert.Equal(one.Value, ValueOf(one.Key)));
        }

        string ValueOf(string name) => config.KafkaValues.Find(name)
            ?? (TopicDescriptors.Table.Find(name) is { } setting && setting.Differs(config, TopicConfig.Default)
                ? setting.FormatForKafka(config, new())
                : "default");
    }

    private static TopicConfig RoundTrip(TopicConfig config, TopicConfigChange change)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        TopicConfigCodec.Write(ref writer, config);
        TopicConfigCodec.Write(ref writer, change);
        writer.Flush();
        var reader = new WireReader(output.WrittenSpan.ToArray());
        var before = TopicConfigCodec.Read(ref reader);
        var after = TopicConfigCodec.ReadChange(ref reader).ApplyTo(before);
        Assert.True(reader.Ok && reader.End);
        return after;
    }

    private static TopicSettingsInput Input(MetadataSnapshot snapshot) =>
        new(snapshot, new BrokerOptions() { TieredStorage = { Location = "objects" } });

    private static KeyValuePair<string, string>[] Pairs(params string[] settings) =>
        [.. settings.Select(setting => setting.Split('=', 2)).Select(parts => KeyValuePair.Create(parts[0], parts[1]))];
}
