using System.Text;
using ClusterLog.Client;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Gateways.Tests.Redis;

public sealed class EntryEncodingTests
{
    private static readonly string[] Pieces =
        ["key", "value", "", "\"", "\\", "\n", "\u0001", "\u00c3\u00a9", "\u00ff"];

    [Fact]
    public async Task Entry_EncodedAndDecoded_KeepsItsFields_AndAMutatedOneIsStillAnEntry()
    {
        for (var seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            string[] words = [.. Enumerable.Range(0, 2 * random.Next(1, 4)).Select(_ => RandomWord(random))];
            using var buffer = new RespWriter();
            var record = EntryEncoder.Encode(ToArguments(words), 0, buffer).ToRecord("topic", buffer.Memory);
            var mutated = CommandParserTests.Mutate(Encoding.Latin1.GetString(record.Value!.Value.Span), random);

            Assert.True($"*2\r\n$3\r\n1-2\r\n{RespClient.Encode(words)}" == Decode(record), $"Seed {seed}");
            var bytes = Encoding.Latin1.GetBytes(Decode(record with { Value = Encoding.Latin1.GetBytes(mutated) }));
            using var reader = new RespClient(new MemoryStream(bytes));
            Assert.StartsWith("[1-2 [", await reader.ReadAsync());
            Assert.True(await reader.ReadAsync() == "closed", $"Seed {seed}");
        }
    }

    [Theory]
    [InlineData("orders:eu")]
    [InlineData("")]
    [InlineData("\u00ff\u0000")]
    [InlineData("\u00ef\u00bf\u00bdff")]
    public void Name_OfAnyBytes_ComesBackUnchanged(string name) =>
        Assert.Equal(name, Encoding.Latin1.GetString(StreamNames.BytesOf(StreamNames.Read(ToArguments([name]), 0))));

    private static string RandomWord(Random random) => string.Concat(random.GetItems(Pieces, random.Next(1, 3)));

    private static Arguments ToArguments(string[] words) => new(
        Encoding.Latin1.GetBytes(string.Concat(words)),
        [.. words.Select((_, at) => words[..(at + 1)].Sum(static word => word.Length))],
        words.Length);

    private static string Decode(ProducerRecord record)
    {
        using var reply = new RespWriter();
        var consumed = new ConsumedRecord(default, default, default, record.Key, record.Value, record.Headers ?? []);
        reply.Entry(new(1, 2), consumed);
        return Encoding.Latin1.GetString(reply.Written);
    }
}
