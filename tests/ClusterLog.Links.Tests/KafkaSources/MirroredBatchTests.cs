using System.Security.Cryptography;
using System.Text;
using ClusterLog.Kafka.Data;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Tests.Partitions;
using Confluent.Kafka;

namespace ClusterLog.Links.Tests.KafkaSources;

/// <summary>What a Kafka consumer reads from a mirror that holds converted batches.</summary>
[Collection(nameof(MirrorSite))]
public sealed class MirroredBatchTests(MirrorSite site)
{
    // Each file is a segment that Apache Kafka 4.3.1 has compacted. The hash is of what librdkafka read from there.
    [Theory]
    [InlineData("append-time", 121, "f8269aa2ee43715c4891496627224af91c5e93fa7667497507f49f198c164d24")]
    [InlineData("compacted", 117, "a24712d786dd50c8ba6d6061b7167bac27a38cee0f2d990be1bac0398ae85cfd")]
    [InlineData("transactions", 36, "a2c2211662fc7849707a71e0fe209337c9f9b6ef99113460d4372f1573a6b2ba")]
    public async Task Mirror_OfARealSegment_GivesConsumersWhatKafkaGave(string name, int count, string hash)
    {
        var path = Path.Combine(AppContext.BaseDirectory, "KafkaSources", "Captured", $"{name}.bin");
        var segment = await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken);

        var lines = await MirrorAsync(segment, count, name == "transactions" ? [new(0, 98)] : []);

        var text = string.Concat(lines.Select(line => $"{line}\n"));
        Assert.Equal(hash, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text))));
    }

    [Fact]
    public async Task Mirror_KeepsMissingTimestampsAndDeliveryHeaders()
    {
        var sparse = new TestBatch(3, 5) { Headers = [("clusterlog.priority", "7"), ("clusterlog.ttl.ms", "1")] };

        var lines = await MirrorAsync([.. TestBatch.Legacy(0, 0, "old"u8.ToArray()), .. sparse.Encode()], 3, []);

        const string Rest = "null=v clusterlog.priority:7 clusterlog.ttl.ms:1";
        Assert.Equal(["0@-1 null=old", $"3@1003 {Rest}", $"5@1005 {Rest}"], lines);
    }

    private static string Print(ConsumeResult<string?, string?> record)
    {
        var message = record.Message;
        var type = message.Timestamp.Type == TimestampType.LogAppendTime ? "append" : "";
        var headers = message.Headers.Select(header =>
            $" {header.Key}:{(header.GetValueBytes() is { } bytes ? Encoding.UTF8.GetString(bytes) : "null")}");
        return $"{record.Offset.Value}@{type}{message.Timestamp.UnixTimestampMs} "
            + $"{message.Key ?? "null"}={message.Value ?? "null"}{string.Concat(headers)}";
    }

    private async Task<string[]> MirrorAsync(byte[] records, int count, FetchResponse.AbortedTransaction[] aborted)
    {
        var mirror = await site.CreateMirrorAsync();
        using var output = new BatchArena();
        using var converter = new RecordSetConverter(new(), output);
        var read = converter.Convert(new(new(mirror.Topic, 0), default, 0, -1), default, records, aborted);
        await mirror.AppendAsync(new(0, read.Batches, read.NextOffset, 0, null));
        return Array.ConvertAll(site.Read(mirror.Topic, count), Print);
    }
}
