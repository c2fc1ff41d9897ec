using System.Buffers;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Shares;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Wire;

public sealed class ElementLimitTests(SingleBroker cluster)
{
    private const int TooMany = KafkaReader.ElementsMax + 1;

    [Fact]
    public async Task Produce_TooManyPartitions_FailsEachAndKeepsTheConnection()
    {
        var topic = await cluster.CreateTopicAsync();
        var batch = RawClient.Batch();
        var partitions = Enumerable.Range(0, TooMany).Select(i => new ProduceRequest.Partition(i, batch));
        using var client = cluster.Connect();

        await client.WriteFrameAsync(
            RawClient.Encode(new ProduceRequest(null, 1, 1, [new(topic, [.. partitions])]), 8));

        var body = (await client.ReadFrameAsync()).AsMemory(sizeof(int));
        var reader = new KafkaReader(body, 8) { ElementLimit = int.MaxValue };
        var answer = Assert.Single(((ProduceResponse)MessageCodec.Of(typeof(ProduceResponse)).Read(ref reader)).Topics);
        Assert.Equal(topic, answer.Name);
        Assert.Equal(Enumerable.Range(0, TooMany), answer.Partitions.Select(static one => one.Index));
        Assert.Equal([KafkaError.InvalidRequest], answer.Partitions.Select(static one => one.Error).Distinct());
        var next = await client.AskAsync<ProduceResponse>(RawClient.Produce(topic, batch));
        Assert.Equal(0, next.Topics[0].Partitions[0].BaseOffset);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public async Task Produce_WithNoPlaceForAnError_ClosesTheConnection(short acks, int partitions)
    {
        var partition = new ProduceRequest.Partition(0, default);
        var topic = new ProduceRequest.Topic("t", [.. Enumerable.Repeat(partition, partitions)]);
        using var client = cluster.Connect();
        await client.SendAsync(new ProduceRequest(null, acks, 1, [.. Enumerable.Repeat(topic, TooMany)]));
        await Assert.ThrowsAnyAsync<IOException>(client.ReadFrameAsync);
    }

    [Fact]
    public void Answer_EveryApiAndVersion_ReportsOnlyErrorsAndNamesItsItems()
    {
        var cases = from api in cluster.Protocol.Apis.Values
                    from version in Enumerable.Range(api.Versions.Min, api.Versions.Max - api.Versions.Min + 1)
                    select (api, (short)version);
        Assert.All(cases, static one =>
        {
            var (api, version) = one;
            var isFlexible = version >= api.Versions.Flexible;
            var body = new ArrayBufferWriter<byte>();
            var writer = new KafkaWriter(body, version, isFlexible);
            writer.WriteNoTags();
            MessageCodec.Of(api.Request).Write(writer, Filled(api.Request));

            var answer = new ElementRefusal(api, version).Answer(body.WrittenMemory);

            var reader = new KafkaReader(answer, version, isFlexible);
            var response = MessageCodec.Of(api.Response).Read(ref reader);
            Assert.Equal(0, reader.Remaining);
            Assert.NotEqual(0, CountErrors(response, new(api.Response, version), isItem: false));
        });
    }

    [Fact]
    public void Read_RequestsForFiftyThousandTopicsOfOnePartition_Fit()
    {
        var acknowledged = new ShareTopic(Guid.Empty, [new(0, [new(0, 1, [AcknowledgeType.Accept])])]);
        var moved = new AlterPartitionReassignmentsRequest.Topic("t", [new(0, new int[7])]);
        var owned = new PartitionsById(Guid.Empty, [0]);
        var named = new Kafka.Groups.NamedPartitions("t", [0]);
        object[] requests =
        [
            RawClient.Fetch("t") with { Topics = All(RawClient.Fetch("t").Topics[0]) },
            new OffsetFetchRequest("", null, [new("g", null, -1, All(named))], true),
            new ConsumerGroupHeartbeatRequest("g", "m", 1, null, null, 1, All("t"), null, null, All(owned)),
            new ShareAcknowledgeRequest("g", "m", 1, false, All(acknowledged)),
            new AlterPartitionReassignmentsRequest(1, true, All(moved)),
        ];
        foreach (var request in requests)
        {
            var version = RawClient.ApiOf(request).Max;
            var body = new ArrayBufferWriter<byte>();
            MessageCodec.Of(request.GetType()).Write(new(body, version, isFlexible: true), request);
            var reader = new KafkaReader(body.WrittenMemory, version, isFlexible: true);
            MessageCodec.Of(request.GetType()).Read(ref reader);
            Assert.Equal(0, reader.Remaining);
        }

        static T[] All<T>(T item) => [.. Enumerable.Repeat(item, 50_000)];
    }

    private static int CountErrors(object record, WireLayout layout, bool isItem)
    {
        var errors = 0;
        foreach (var field in layout.Fields)
        {
            var value = layout.Type.GetProperty(field.Name)!.GetValue(record);
            if (value is KafkaError error)
            {
                Assert.Equal(KafkaError.InvalidRequest, error);
                errors++;
            }
            else if (value is object[] items)
            {
                errors += items.Sum(item => CountErrors(item, field.Element!, isItem: true));
            }
            else if (isItem && field.Name is "Name" or "Group" or "Key" or "Index" or "Partition")
            {
                Assert.Equal("7", $"{value}");
            }
        }

        return errors;
    }

    /// <summary>A message whose names and numbers are all 7, and whose arrays have two elements.</summary>
    private static object Filled(Type type)
    {
        if (type == typeof(string) || type.IsPrimitive)
        {
            return Convert.ChangeType(7, type, provider: null);
        }

        if (type.GetElementType() is { } element)
        {
            var array = Array.CreateInstance(element, 2);
            array.SetValue(Filled(element), 0);
            array.SetValue(Filled(element), 1);
            return array;
        }

        var fields = type.IsValueType ? [] : type.GetConstructors()[0].GetParameters();
        return Activator.CreateInstance(type, [.. fields.Select(static one => Filled(one.ParameterType))])!;
    }
}
