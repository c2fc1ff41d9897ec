using System.Text;
using ClusterLog.Client;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Data;

/// <summary>For Kafka producers, the size limit counts a batch as it was sent.</summary>
public sealed class CompressedSizeTests(SingleBroker cluster)
{
    private static readonly string[] Compressing = ["compression.type=zstd", "message.max.bytes=30000000"];

    [Fact]
    public async Task LargeRecord_ThatCompressesWell_IsConsumed_Filtered_DeadLettered_AndRedriven()
    {
        var (topic, value) = (await cluster.CreateTopicAsync(), new string('x', 3_000_000));
        Dictionary<string, string> settings = new() { ["filter"] = "kind = 'a'", ["dead.letter.topic"] = topic + "d" };
        await cluster.Native.Admin.CreateTopicAsync(topic + "d", 1, cancellationToken: Cancelled);
        await cluster.Native.Admin.CreateSubscriptionAsync(topic, topic, new() { Settings = settings }, Cancelled);
        using var producer = cluster.Producer(Compressing);
        await using var worker = cluster.Native.OpenWorker(topic);

        await producer.ProduceAsync(topic, new() { Value = value, Headers = [new("kind", [(byte)'a'])] }, Cancelled);
        await producer.ProduceAsync(topic, new() { Value = value, Headers = [new("kind", [(byte)'b'])] }, Cancelled);
        var leased = await worker.ReceiveAsync(10, Patience, Cancelled);
        Assert.True(value == TextOf(Assert.Single(leased).Record));
        await worker.RejectAsync(leased, "no", Cancelled);
        Assert.True(value == cluster.Read(topic + "d", 1)[0].Message.Value);
        var redrive = await cluster.Native.Admin.RedriveAsync(topic, new() { Copies = true }, Cancelled);

        Assert.Equal(1, redrive.Redriven);
        Assert.Equal([true, true, true], (await cluster.ReadNativeAsync(topic)).Select(one => value == TextOf(one)));
    }

    [Fact]
    public async Task Redrive_ToATopicWithALowLimit_CopiesCompressedRecordsInOrder()
    {
        var topic = await CreateAsync("max.record.bytes", "2000");
        Dictionary<string, string> settings = new() { ["dead.letter.topic"] = topic + "d" };
        await cluster.Native.Admin.CreateTopicAsync(topic + "d", 1, cancellationToken: Cancelled);
        await cluster.Native.Admin.CreateSubscriptionAsync(topic, topic, new() { Settings = settings }, Cancelled);
        using var producer = cluster.Producer(Compressing);
        await using var worker = cluster.Native.OpenWorker(topic);
        string[] values = ["a", new('b', 100_000), new('c', 2000), "d", new('e', 3000)];
        foreach (var value in values)
        {
            await producer.ProduceAsync(topic, new() { Value = value }, Cancelled);
            await worker.RejectAsync(await worker.ReceiveAsync(1, Patience, Cancelled), "no", Cancelled);
        }

        cluster.Read(topic + "d", values.Length);
        var redrive = await cluster.Native.Admin.RedriveAsync(topic, new() { Copies = true }, Cancelled);

        Assert.Equal(values.Length, redrive.Redriven);
        Assert.Equal([.. values, .. values], (await cluster.ReadNativeAsync(topic)).Select(TextOf));
    }

    [Fact]
    public async Task Produce_ToATopicWithALowLimit_CountsTheSentBatch_AndStillTakesBatchesOfSmallRecords()
    {
        var topic = await CreateAsync("max.record.bytes", "2000");
        using var producer = cluster.Producer(Compressing);
        using var client = cluster.Connect();

        await producer.ProduceAsync(topic, new() { Value = new('x', 100_000) }, Cancelled);
        var refused = await Assert.ThrowsAsync<ProduceException<string?, string?>>(
            () => producer.ProduceAsync(topic, new() { Value = new Random(1).GetHexString(8000) }, Cancelled));
        await client.AskAsync<Kafka.Data.ProduceResponse>(RawClient.Produce(topic, RawClient.Batch(3, bytes: 1500)));

        Assert.Equal(ErrorCode.MsgSizeTooLarge, refused.Error.Code);
        Assert.Equal(4, (await cluster.ReadNativeAsync(topic)).Length);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Record_UpToTheExpansionLimit_IsFoundByKey_EvenByAClientWithSmallFrames()
    {
        var (topic, value) = (await CreateAsync("cleanup", "compact"), new string('x', 17_000_000));
        using var producer = cluster.Producer(Compressing);
        await using var small = new ClusterLogClient(
            new() { Bootstrap = [$"{cluster.Services[1].Options.ClientListen}"], FrameBytesMax = 4 << 20 });

        await producer.ProduceAsync(topic, new() { Key = "k", Value = value }, Cancelled);
        var refused = await Assert.ThrowsAsync<ProduceException<string?, string?>>(
            () => producer.ProduceAsync(topic, new() { Key = "k", Value = new('x', 17 << 20) }, Cancelled));

        Assert.Equal(ErrorCode.MsgSizeTooLarge, refused.Error.Code);
        Assert.True(value == cluster.Read(topic, 1)[0].Message.Value);
        Assert.True(value == TextOf((await small.GetAsync(topic, "k"u8.ToArray(), Cancelled))!.Value));
    }

    private static string TextOf(ConsumedRecord record) => Encoding.UTF8.GetString(record.Value!.Value.Span);

    private async Task<string> CreateAsync(string setting, string value)
    {
        var (topic, config) = (NewName(), new Dictionary<string, string> { [setting] = value });
        var options = new CreateTopicOptions { Partitions = 1, Config = config };
        await cluster.Native.Admin.CreateTopicAsync(topic, options, Cancelled);
        await cluster.SettleAsync();
        return topic;
    }
}
