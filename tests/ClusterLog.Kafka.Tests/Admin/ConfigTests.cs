using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using ConfigSource = ClusterLog.Kafka.Admin.ConfigSource;
using Described = System.Collections.Generic.Dictionary<string, ClusterLog.Kafka.Admin.DescribeConfigsResponse.Config>;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class ConfigTests(SingleBroker cluster) : IDisposable
{
    private const ConfigResourceType Topic = ConfigResourceType.Topic;
    private const string Throttled = "leader.replication.throttled.replicas";

    private readonly RawClient _client = cluster.Connect();
    private readonly string _topic = NewName();

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task EverySetting_AtKafkasDefault_ReadsBackAsSet_UntilItIsReplaced()
    {
        using var admin = cluster.Admin();
        var resource = new ConfigResource { Type = ResourceType.Topic, Name = _topic };

        await admin.CreateTopicsAsync([new() { Name = _topic, Configs = new(KafkaSettingListTests.Kafka) }]);
        Assert.Equal(KafkaSettingListTests.Kafka.Select(one => $"{one.Key}={one.Value}").Order(), await SetAsync());

        await admin.AlterConfigsAsync(new() { [resource] = [new() { Name = "preallocate", Value = "true" }] });
        Assert.Equal(["preallocate=true"], await SetAsync());

        async Task<IEnumerable<string>> SetAsync() => (await admin.DescribeConfigsAsync([resource]))[0].Entries.Values
            .Where(one => one.Source == Confluent.Kafka.Admin.ConfigSource.DynamicTopicConfig)
            .Select(one => $"{one.Name}={one.Value}")
            .Order();
    }

    [Fact]
    public async Task Create_WithValuesThatOnlyKafkaHas_ReturnsTheirText()
    {
        ConfigValue[] given =
        [
            new("cleanup.policy", "delete,compact"),
            new("retention.ms", "9223372036854775807"),
            new("retention.bytes", "-7"),
            new("max.message.bytes", "2147483647"),
            new("local.retention.ms", "1000"),
            new("min.cleanable.dirty.ratio", "1.0E-4"),
            new("compression.type", "lz4"),
            new("min.insync.replicas", "2"),
            new("unclean.leader.election.enable", "true"),
        ];

        var created = await CreateAsync(given);

        Assert.Equal(
            given,
            created.Configs!.Where(one => one.Source == ConfigSource.Topic)
                .Select(one => new ConfigValue(one.Name, one.Value)));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Describe_GivesTypesDocumentationAndSynonyms(short version)
    {
        await CreateAsync(new ConfigValue("retention.ms", "5000"));

        var described = await DescribeAsync(Topic, _topic, version);

        Assert.Equal(ConfigType.Long, described["retention.ms"].Type);
        Assert.Equal(
            [new("retention.ms", "5000", ConfigSource.Topic), new("log.retention.ms", "-1", ConfigSource.Default)],
            described["retention.ms"].Synonyms);
        Assert.Equal([new("log.roll.ms", "604800000", ConfigSource.Default)], described["segment.ms"].Synonyms);
        Assert.All(described.Values, one => Assert.NotEmpty(one.Documentation!));
    }

    [Fact]
    public async Task Describe_MarksWhatKafkaWouldRejectAsReadOnly_SoMirrorMakerSkipsIt()
    {
        await CreateAsync(
            new("cleanup.policy", "acked"), new("depth.records", "5"), new("message.format.version", "2.8"));

        var copied = (await DescribeAsync(Topic, _topic)).Values.Where(one => !one.IsReadOnly).ToList();

        Assert.Equal(32, copied.Count);
        Assert.All(copied, one => Assert.Equal(ConfigSource.Default, one.Source));
        Assert.All(copied, one => Assert.Null(KafkaTopicSettings.Find(one.Name)!.Values.Refuse(one.Name, one.Value!)));
    }

    [Fact]
    public async Task NativeApi_ShowsHints_AndItsChangesReplaceKafkasText()
    {
        await CreateAsync(new("retention.ms", "9223372036854775807"), new("compression.type", "zstd"));
        var changes = new Dictionary<string, string> { ["retention.time"] = "1h", ["preallocate"] = "true" };

        var native = await cluster.Native.Admin.AlterTopicAsync(_topic, changes, Cancelled);

        Assert.Equal([new("compression.type", "zstd"), new("preallocate", "true")], native.TakeLast(2));
        Assert.Equal("3600000", (await DescribeAsync(Topic, _topic))["retention.ms"].Value);
    }

    [Fact]
    public async Task Change_AppendsSubtractsAndIgnoresDeletionsOfWhatIsNotSet()
    {
        await CreateAsync(new ConfigValue(Throttled, "0:1, 0:2"));

        Assert.Equal(KafkaError.None, await ChangeAsync(new(Throttled, ConfigOperation.Append, "0:2,0:3")));
        Assert.Equal(KafkaError.None, await ChangeAsync(new(Throttled, ConfigOperation.Subtract, "0:1")));
        Assert.Equal(KafkaError.None, await ChangeAsync(new("segment.ms", ConfigOperation.Delete, null)));
        Assert.Equal(KafkaError.None, await ChangeAsync(new("vendor.setting", ConfigOperation.Delete, null)));
        Assert.Equal(KafkaError.InvalidConfig, await ChangeAsync(new(Throttled, ConfigOperation.Append, "*")));
        Assert.Equal(KafkaError.InvalidConfig, await ChangeAsync(new("flush.ms", ConfigOperation.Append, "1")));
        Assert.Equal(KafkaError.InvalidRequest, await ChangeAsync(new("flush.ms", ConfigOperation.Set, null)));

        var set = (await DescribeAsync(Topic, _topic)).Values.Single(one => one.Source == ConfigSource.Topic);
        Assert.Equal((Throttled, "0:2,0:3"), (set.Name, set.Value));

        Task<KafkaError> ChangeAsync(ConfigChange change) => AlterAsync(Topic, _topic, change);
    }

    [Fact]
    public async Task Broker_TakesThrottles_ButNoSettingThatChangesWhatIsKept()
    {
        const string Rate = BrokerThrottles.LeaderRate;
        const ConfigResourceType Broker = ConfigResourceType.Broker;
        Assert.Equal(KafkaError.None, await AlterAsync(Broker, "", new(Rate, ConfigOperation.Set, "5000000")));
        Assert.Equal(KafkaError.None, await AlterAsync(Broker, "1", new(Rate, ConfigOperation.Set, "1")));

        var described = await DescribeAsync(Broker, "1");
        Assert.Equal(
            [new(Rate, "1", ConfigSource.DynamicBroker), new(Rate, "5000000", ConfigSource.DynamicDefault)],
            described[Rate].Synonyms);
        Assert.Equal(("-1", "true"), (described["log.retention.ms"].Value, described["delete.topic.enable"].Value));
        Assert.Equal([Rate], (await DescribeAsync(Broker, "")).Keys);
        Assert.Equal(1 << 20, BrokerThrottles.CatchUpBytesPerSecond(cluster.Hosts[0].Metadata.Snapshot, 1));

        Assert.Equal(KafkaError.None, await AlterAsync(Broker, "1", new(Rate, ConfigOperation.Delete, null)));
        Assert.Equal(KafkaError.None, await AlterAsync(Broker, "", new(Rate, ConfigOperation.Delete, null)));
        Assert.Null(BrokerThrottles.CatchUpBytesPerSecond(cluster.Hosts[0].Metadata.Snapshot, 1));
        Assert.Equal(KafkaError.InvalidRequest, await AlterAsync(Broker, "1", new(Rate, ConfigOperation.Set, "-1")));
        Assert.Equal(KafkaError.InvalidRequest, await AlterAsync(Broker, "9", new(Rate, ConfigOperation.Set, "1")));
        Assert.Equal(
            KafkaError.InvalidRequest, await AlterAsync(Broker, "", new("log.retention.ms", ConfigOperation.Set, "1")));
    }

    [Theory]
    [InlineData("num.io.threads", "16", "0")]
    [InlineData("log.cleaner.threads", "+2", "0")]
    [InlineData("log.cleaner.io.max.bytes.per.second", "1.0E7", "fast")]
    [InlineData("compression.type", "lz4", "zip")]
    [InlineData("min.insync.replicas", "2", "3")]
    public async Task Broker_StoresAHint_AndReportsItBack(string name, string value, string invalid)
    {
        const ConfigResourceType Broker = ConfigResourceType.Broker;
        Assert.Equal(KafkaError.None, await AlterAsync(Broker, "", new(name, ConfigOperation.Set, value)));
        Assert.Equal(KafkaError.InvalidRequest, await AlterAsync(Broker, "1", new(name, ConfigOperation.Set, invalid)));
        var described = (await DescribeAsync(Broker, "1"))[name];
        await _client.AskAsync<AlterConfigsResponse>(new AlterConfigsRequest([new(Broker, "", [])], false));

        Assert.Equal((value, ConfigSource.DynamicDefault), (described.Value, described.Source));
        Assert.Empty(await DescribeAsync(Broker, ""));
    }

    [Theory]
    [InlineData("cleanup.policy", "compact, delete", "compact,delete")]
    [InlineData("cleanup.policy", "compact,compact", "compact")]
    [InlineData("preallocate", "TRUE", "true")]
    [InlineData("retention.ms", "+5", "5")]
    [InlineData("retention.ms", " 1000 ", "1000")]
    [InlineData("min.insync.replicas", " +1\n", "1")]
    public async Task Describe_ReturnsTheTextAsItWasSet(string name, string text, string plain)
    {
        await CreateAsync(new ConfigValue(name, text));

        var described = (await DescribeAsync(Topic, _topic))[name];

        Assert.Equal((text, false), (described.Value, described.IsReadOnly));
        var settings = TopicConfigText.Format(cluster.Hosts[0].Metadata.Snapshot.Topics[_topic].Config);
        Assert.Equal(TopicConfigText.Format(TopicConfigText.Parse([new(name, plain)])), settings);
    }

    [Fact]
    public async Task Describe_OfAnInvalidTopicName_IsInvalidTopic()
    {
        var request = new DescribeConfigsRequest([new(Topic, "a b", null), new(Topic, _topic, null)], false, false);

        var described = (await _client.AskAsync<DescribeConfigsResponse>(request)).Resources;

        Assert.Equal([KafkaError.InvalidTopic, KafkaError.UnknownTopicOrPartition], described.Select(one => one.Error));
    }

    [Fact]
    public async Task List_GivesTheResourcesOfTheRequestedTypes()
    {
        await CreateAsync();

        var all = await ListAsync(1);
        Assert.Contains(all.Resources, one => one.Name == _topic && one.Type == Topic);
        Assert.Equal([new("1", ConfigResourceType.Broker)], (await ListAsync(1, ConfigResourceType.Broker)).Resources);
        Assert.Empty((await ListAsync(0)).Resources);
        Assert.Equal(KafkaError.UnsupportedVersion, (await ListAsync(1, (ConfigResourceType)3)).Error);
        Assert.Equal(["root"], (await DescribeAsync(ConfigResourceType.BrokerLogger, "1")).Keys);

        Task<ListConfigResourcesResponse> ListAsync(short version, params ConfigResourceType[] types) =>
            _client.AskAsync<ListConfigResourcesResponse>(new ListConfigResourcesRequest(types), version);
    }

    [Fact]
    public async Task TopicWithTwoUnderscores_IsOrdinary_UnlessItsNameIsReserved()
    {
        var name = $"__debezium-heartbeat.{_topic}";
        using var admin = cluster.Admin();

        await admin.CreateTopicsAsync([new() { Name = name }]);
        var refused = await Assert.ThrowsAsync<CreateTopicsException>(() => admin.CreateTopicsAsync(
            [new() { Name = "__consumer_offsets" }, new() { Name = "__hidden" }, new() { Name = "__clusterlog.x" }]));

        Assert.Contains(admin.GetMetadata(Patience).Topics, one => one.Topic == name);
        Assert.False((await admin.DescribeTopicsAsync(TopicCollection.OfTopicNames([name])))
            .TopicDescriptions[0].IsInternal);
        Assert.All(refused.Results, one => Assert.Equal(ErrorCode.TopicException, one.Error.Code));
    }

    private async Task<CreateTopicsResponse.Topic> CreateAsync(params ConfigValue[] configs)
    {
        var request = new CreateTopicsRequest([new(_topic, 1, 1, [], configs)], 60_000, ValidateOnly: false);
        var created = (await _client.AskAsync<CreateTopicsResponse>(request)).Topics[0];
        Assert.True(created.Error == KafkaError.None, created.Message);
        return created;
    }

    private async Task<Described> DescribeAsync(ConfigResourceType type, string name, short version = 4)
    {
        var request = new DescribeConfigsRequest([new(type, name, null)], true, IncludeDocumentation: true);
        var described = (await _client.AskAsync<DescribeConfigsResponse>(request, version)).Resources[0];
        Assert.True(described.Error == KafkaError.None, described.Message);
        return described.Configs.ToDictionary(one => one.Name);
    }

    private async Task<KafkaError> AlterAsync(ConfigResourceType type, string name, ConfigChange change)
    {
        var request = new IncrementalAlterConfigsRequest([new(type, name, [change])], ValidateOnly: false);
        return (await _client.AskAsync<AlterConfigsResponse>(request)).Resources[0].Error;
    }
}
