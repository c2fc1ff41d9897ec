using System.Text;
using System.Text.Json;
using ClusterLog.Cli.Records;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Records;

public sealed class ReaderPropertyTests
{
    private static readonly string[] Pieces = ["a", "ä", "上", "\u0d0a", "😀", "\"", "\\", "}", "[", " ", "\t", "\u2028", "\e"];
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    private static readonly Encoding[] Encodings =
        [new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32, new UTF32Encoding(true, true)];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 24)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Text_AnyEncodingEndingAndChunkSize_GivesTheSameLines(int seed)
    {
        var random = new Random(seed);
        string[] lines = [.. Enumerable.Range(0, 200).Select(_ => Text(random))];
        var text = string.Concat(lines.Select(line => line + random.GetItems(["\r", "\r\n", line.Length > 0 ? "\n" : "\r"], 1)[0]));
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T"), Input = Save(text, seed) };
        Assert.Equal(0, await runner.RunAsync("produce", "T", "--format", "text"));
        Assert.Equal(lines, runner.Cluster.Topic("T")[0].Select(record => Encoding.UTF8.GetString(record.Value!.Value.Span)));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Json_ConsumedAndProducedAgain_IsUnchanged(int seed)
    {
        var random = new Random(seed);
        var json = await PrintAsync(NewCluster(random, 50));
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T"), Input = Save(Reformat(json, random), seed) };
        Assert.Equal(0, await runner.RunAsync("produce", "T", "--format", "json"));
        Assert.Equal(json, await PrintAsync(runner.Cluster));
        Assert.True(runner.Cluster.Producers[0].AllowDuplicateHeaders);
    }

    [Fact]
    public async Task Json_LargestValueWithEveryByteEscaped_IsUnchanged()
    {
        var cluster = new MemoryCluster().With("T");
        cluster.Append(new ProducerRecord("T", new byte[ProtocolLimits.RecordBytesMax]), _ => { });
        var json = await PrintAsync(cluster);
        using var runner = new CommandRunner { Cluster = cluster.With("T"), Input = new ChunkedStream(Encoding.UTF8.GetBytes(json), 65_536) };
        Assert.Equal(0, await runner.RunAsync("produce", "T", "--format", "json"));
        Assert.Equal(json, await PrintAsync(cluster));
        Assert.True(cluster.Producers[0].RecordBytesMax > ProtocolLimits.RecordBytesMax);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Json_Damaged_IsReadOrRejectedAsBadInput(int seed)
    {
        var random = new Random(seed);
        var json = await PrintAsync(NewCluster(random, 1));
        for (var round = 0; round < 100; round++)
        {
            var bytes = Encoding.UTF8.GetBytes(json);
            bytes[random.Next(bytes.Length)] = (byte)random.Next(140);
            var reader = new JsonRecordReader(new JsonObjectReader(new LineReader(new MemoryStream(bytes), 64)), new("T"), 1, false);
            var count = 0;
            var error = await Record.ExceptionAsync(async () =>
            {
                while (await reader.FillAsync(TestContext.Current.CancellationToken))
                {
                    while (reader.TryRead(out _, out _))
                    {
                        count++;
                    }
                }
            });
            Assert.True(error is FormatException || (error is null && count == 1), $"Round {round}: {count} records, {error}");
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Offsets_AnyLayoutEncodingAndNumberStyle_AreTheSame(int seed)
    {
        var random = new Random(seed);
        long[] offsets = [.. Enumerable.Range(0, 20).Select(_ => random.NextInt64())];
        string Number(long value) => random.GetItems([$"{value}", $"\"{value}\"", $"{value}.0"], 1)[0];
        var json = string.Concat(offsets.Select((offset, i) => $$"""{"topic":"t","partition":{{Number(i)}},"offset":{{Number(offset)}}}""" + "\n"));
        Assert.Equal(
            offsets.Select((offset, i) => new GroupPosition(new TopicPartition("t", i), StartPosition.AtOffset(offset), "")),
            await OffsetLines.ReadAsync(Save(Reformat(json, random), seed), byTime: false, TestContext.Current.CancellationToken));
    }

    private static MemoryCluster NewCluster(Random random, int count)
    {
        var cluster = new MemoryCluster().With("T");
        for (var i = 0; i < count; i++)
        {
            var record = new ProducerRecord("T", Bytes(random))
            {
                Key = Bytes(random),
                Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(random.NextInt64(-60_000_000_000_000, 250_000_000_000_000)),
                Headers = [.. random.GetItems(["", "a", "ä\n"], random.Next(5)).Select(name => new RecordHeader(name, Bytes(random)))],
                Priority = (byte)random.Next(32),
                DeliverAt = random.Next(2) == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(random.Next()),
                RoutingKey = random.Next(2) == 0 ? null : "r" + Text(random),
                MessageId = random.Next(2) == 0 ? null : "m" + Text(random),
            };
            cluster.Append(record, _ => { });
        }

        return cluster;
    }

    private static async Task<string> PrintAsync(MemoryCluster cluster)
    {
        using var runner = new CommandRunner { Cluster = cluster };
        Assert.Equal(0, await runner.RunAsync("consume", "T", "-o", "json"));
        return runner.Output;
    }

    private static string Reformat(string json, Random random)
    {
        var objects = json.TrimEnd('\n').Split('\n').Select(line => JsonElement.Parse(line)).ToArray();
        return random.Next(4) switch
        {
            0 => json,
            1 => JsonSerializer.Serialize(objects),
            2 => JsonSerializer.Serialize(objects, Indented),
            _ => string.Join("\r\n\uFEFF", objects.Select(one => JsonSerializer.Serialize(one, Indented))),
        };
    }

    private static ChunkedStream Save(string text, int seed)
    {
        var encoding = Encodings[seed % Encodings.Length];
        return new ChunkedStream([.. encoding.Preamble, .. encoding.GetBytes(text)], seed % 5 == 0 ? 4096 : seed % 5);
    }

    private static string Text(Random random) => string.Concat(random.GetItems(Pieces, random.Next(6)));

    private static ReadOnlyMemory<byte>? Bytes(Random random)
    {
        if (random.Next(4) == 0)
        {
            return null;
        }

        var binary = new byte[random.Next(8)];
        random.NextBytes(binary);
        return random.Next(2) == 0 ? binary : Encoding.UTF8.GetBytes(Text(random));
    }
}
