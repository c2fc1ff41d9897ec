using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class AdminClientTests(SingleBroker cluster) : IDisposable
{
    private readonly IAdminClient _admin = cluster.Admin("allow.auto.create.topics=false");
    private readonly string _topic = NewName();

    public void Dispose() => _admin.Dispose();

    [Fact]
    public async Task Topic_IsValidatedCreatedGrownAndDeleted()
    {
        TopicSpecification[] wanted = [new() { Name = _topic, NumPartitions = 2 }];
        await _admin.CreateTopicsAsync(wanted, new() { ValidateOnly = true });
        Assert.Equal(ErrorCode.UnknownTopicOrPart, Describe().Error.Code);

        await _admin.CreateTopicsAsync(wanted);
        await _admin.CreatePartitionsAsync([new() { Topic = _topic, IncreaseTo = 9 }], new() { ValidateOnly = true });
        await _admin.CreatePartitionsAsync([new() { Topic = _topic, IncreaseTo = 3 }]);
        var again = await Assert.ThrowsAsync<CreateTopicsException>(() => _admin.CreateTopicsAsync(wanted));
        Assert.Equal((ErrorCode.TopicAlreadyExists, 3), (again.Results[0].Error.Code, Describe().Partitions.Count));

        await _admin.DeleteTopicsAsync([_topic]);
        Assert.Equal(ErrorCode.UnknownTopicOrPart, Describe().Error.Code);
    }

    [Theory]
    [InlineData("segment.index.bytes", "3")]
    [InlineData("segment.ms", "-1")]
    [InlineData("no.such.setting", "1")]
    [InlineData("compression.type", "default")]
    [InlineData("message.timestamp.difference.max.ms", "1000")]
    [InlineData("retention.bytes", "many")]
    public async Task Create_WithASettingThatCannotBeHonoured_NamesIt(string name, string value)
    {
        var error = await Assert.ThrowsAsync<CreateTopicsException>(() => _admin.CreateTopicsAsync([new() { Name = _topic, Configs = new() { [name] = value } }]));

        Assert.Equal(ErrorCode.InvalidConfig, error.Results[0].Error.Code);
        Assert.Contains(name, error.Results[0].Error.Reason, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.UnknownTopicOrPart, Describe().Error.Code);
    }

    [Fact]
    public async Task Configs_AreChangedAndReplacedUnderKafkasNames()
    {
        var resource = new ConfigResource { Type = ResourceType.Topic, Name = _topic };
        await _admin.CreateTopicsAsync([new() { Name = _topic, Configs = new() { ["retention.ms"] = "86400000", ["min.insync.replicas"] = "1", ["segment.bytes"] = "52428800" } }]);

        await _admin.IncrementalAlterConfigsAsync(
            new() { [resource] = [new() { Name = "cleanup.policy", Value = "compact", IncrementalOperation = AlterConfigOpType.Append }] });
        Assert.Equal(
            ["cleanup.policy=delete,compact", "retention.ms=86400000", "segment.bytes=52428800",
                "min.insync.replicas=1"],
            await ChangedAsync());

        await _admin.AlterConfigsAsync(new() { [resource] = [new() { Name = "cleanup.policy", Value = "compact" }] });
        Assert.Equal(["cleanup.policy=compact"], await ChangedAsync());

        async Task<IEnumerable<string>> ChangedAsync() =>
            (await _admin.DescribeConfigsAsync([resource]))[0].Entries.Values.Where(one => !one.IsDefault).Select(one => $"{one.Name}={one.Value}");
    }

    [Fact]
    public async Task Acls_AreTheNativeOnes_AndMatchByPrefix()
    {
        var acl = new AclBinding
        {
            Pattern = new() { Type = ResourceType.Topic, Name = _topic, ResourcePatternType = ResourcePatternType.Prefixed },
            Entry = new() { Principal = "User:app", Host = "*", Operation = AclOperation.Read, PermissionType = AclPermissionType.Deny },
        };
        var filter = acl.ToFilter();
        (filter.PatternFilter.Name, filter.PatternFilter.ResourcePatternType) = (_topic + ".eu", ResourcePatternType.Match);

        await _admin.CreateAclsAsync([acl]);

        Assert.Contains(await cluster.Native.Admin.Security.ListAclsAsync(Cancelled), one => one.ResourceName == _topic && one.IsPrefix && one.IsDeny);
        Assert.Equal([acl], (await _admin.DescribeAclsAsync(filter)).AclBindings);
        Assert.Equal([acl], (await _admin.DeleteAclsAsync([filter]))[0].AclBindings);
        Assert.Empty((await _admin.DescribeAclsAsync(filter)).AclBindings);
    }

    private TopicMetadata Describe() => _admin.GetMetadata(_topic, Patience).Topics[0];
}
