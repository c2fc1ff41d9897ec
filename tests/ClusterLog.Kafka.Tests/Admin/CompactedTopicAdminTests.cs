using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class CompactedTopicAdminTests(SingleBroker cluster) : IDisposable
{
    private readonly IAdminClient _admin = cluster.Admin();
    private readonly string _topic = NewName();

    public void Dispose() => _admin.Dispose();

    [Fact]
    public async Task DeleteRecords_OnlyCompacted_IsRefusedUntilThePolicyDeletes()
    {
        await CreateWithARecordAsync();
        TopicPartitionOffset[] end = [new(_topic, 0, Offset.End)];

        var refused = await Assert.ThrowsAsync<DeleteRecordsException>(() => _admin.DeleteRecordsAsync(end));
        Assert.Equal(ErrorCode.PolicyViolation, refused.Results[0].Error.Code);

        await SetPolicyAsync("compact,delete");
        Assert.Equal(1, (await _admin.DeleteRecordsAsync(end))[0].Offset.Value);
    }

    [Fact]
    public async Task Topic_WithRecords_CanGrowAndTurnCompactionOffAndOn()
    {
        await CreateWithARecordAsync();
        await _admin.CreatePartitionsAsync([new() { Topic = _topic, IncreaseTo = 2 }]);

        await SetPolicyAsync("delete");
        await ProduceAsync(partition: 1, key: null);

        await SetPolicyAsync("compact");
        var refused = await Assert.ThrowsAnyAsync<KafkaException>(() => ProduceAsync(partition: 1, key: null));
        Assert.Equal(ErrorCode.InvalidRecord, refused.Error.Code);
    }

    private async Task CreateWithARecordAsync()
    {
        await _admin.CreateTopicsAsync(
            [new() { Name = _topic, NumPartitions = 1, Configs = new() { ["cleanup.policy"] = "compact" } }]);
        await ProduceAsync(partition: 0, key: "key");
    }

    private async Task ProduceAsync(int partition, string? key)
    {
        using var producer = cluster.Producer();
        await producer.ProduceAsync(
            new TopicPartition(_topic, partition),
            new() { Key = key, Value = "value" },
            TestContext.Current.CancellationToken);
    }

    private async Task SetPolicyAsync(string policy) => await _admin.AlterConfigsAsync(new()
    {
        [new() { Type = ResourceType.Topic, Name = _topic }] = [new() { Name = "cleanup.policy", Value = policy }],
    });
}
