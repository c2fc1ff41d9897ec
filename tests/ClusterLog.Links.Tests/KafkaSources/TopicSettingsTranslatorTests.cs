using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Tests.KafkaSources;

public sealed class TopicSettingsTranslatorTests(TwoSites sites)
{
    private readonly List<LinkFinding> _findings = [];

    [Fact]
    public void Translate_OfKafkasDefaults_KeepsTheRetentionAndNoHints()
    {
        var defaults = KafkaTopicSettings.All.Select(setting => $"{setting.Name}={setting.Default}");

        var config = Translate(ConfigSource.Default, [.. defaults, "confluent.tier.enable=false"]);

        var expected = new TopicConfig
        {
            RetentionMs = 604_800_000,
            MaxRecordBytes = 1_048_588,
            TimestampAfterMaxMs = 3_600_000,
        };
        Assert.Equal(expected, config);
        Assert.Empty(_findings);
    }

    [Theory]
    [InlineData("min.insync.replicas=3")]
    [InlineData("remote.storage.enable=true", "local.retention.ms=1000")]
    [InlineData("confluent.value.schema.validation=true")]
    [InlineData("redpanda.remote.write=true", "leader.replication.throttled.replicas=*")]
    public void Translate_OfARefusedSetting_ReportsItAndKeepsTheOthers(params string[] settings)
    {
        var config = Translate(ConfigSource.Topic, [.. settings, "retention.ms=5000"]);

        Assert.Equal(new() { RetentionMs = 5000 }, config);
        Assert.StartsWith($"{settings[0]} is not copied", Assert.Single(_findings).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Translate_OfAnUnknownCleanupPolicy_DeletesNothing()
    {
        var config = Translate(ConfigSource.Topic, "retention.ms=5000", "cleanup.policy=archive");

        Assert.False(config.HasRetention);
    }

    [Fact]
    public void Translate_ClampsTheSizeAndSplitsTheOldTimestampLimit()
    {
        var config = Translate(
            ConfigSource.Broker, "max.message.bytes=99000000", "message.timestamp.difference.max.ms=60000");

        Assert.Equal(ProtocolLimits.LargeRecordBytesMax, config.MaxRecordBytes);
        Assert.Equal((60_000, 60_000), (config.TimestampBeforeMaxMs, config.TimestampAfterMaxMs));
        Assert.Single(_findings);
    }

    private TopicConfig Translate(ConfigSource source, params string[] settings)
    {
        var link = sites.Source.LinkTo(LinkProtocol.Kafka, "t") with { Replicas = 3 };
        var described = settings.Select(setting => setting.Split('='))
            .Select(pair => new DescribeConfigsResponse.Config(pair[0], pair[1], false, source, false, [], 0, null));
        return new TopicSettingsTranslator(new(link, new(), sites.Target.Services[1]))
            .Translate("t", [.. described], _findings);
    }
}
