using System.Text;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class ProduceInputTests
{
    [Theory]
    [InlineData("\uFEFFa:1\r\n\uFEFFb:2\r\n", "--key-separator :", "a=1\r b=2\r", "--format text")]
    [InlineData("a:1\rb:2\r", "--key-separator :", "a=1\rb:2\r", "--format text")]
    [InlineData("\uFEFFa\n", "", "null=\uFEFFa", "byte order mark")]
    [InlineData("a\0b\0", "", "null=a\0b\0", "UTF-16")]
    [InlineData("a\0b\0", "--format text", "null=ab", null)]
    [InlineData("\uFEFFa:1\r\n", "--key-separator : --format RAW", "\uFEFFa=1\r", null)]
    [InlineData("a\t1\nb\nc", @"--key-separator \t", "a=1 null=b null=c", "Line 2 has no key separator")]
    [InlineData("a\u001f1", @"--key-separator \x1f", "a=1", null)]
    [InlineData(@"a\1", @"--key-separator \", "a=1", null)]
    [InlineData("a:1\r\r \rb:2\r\r", "--key-separator : --format text", "a=1 b=2", null)]
    [InlineData("a:1\n2", "--key-separator : -k @b", "a=1 @b=2", null)]
    [InlineData("a:\r\nb:2\r\n", "--key-separator : -Z", "a=null b=2", null)]
    [InlineData("\n", "--key a", "a=", null)]
    [InlineData("\n", "--key a --tombstone", "a=null", null)]
    [InlineData("", "--key a --tombstone", "a=null", null)]
    [InlineData("", "--key-separator : --tombstone", "", null)]
    [InlineData("""{"key":7,"value":{"a":1.50}}{"value":null}""", "--format json -k k", """7={"a":1.50} k=null""", null)]
    public async Task Produce_Input_GivesRecordsAndAtMostOneWarning(string input, string options, string expected, string? warning)
    {
        var (exitCode, records, error) = await ProduceAsync(input, options);
        Assert.Equal((0, expected), (exitCode, Show(records)));
        Assert.Matches(warning is null ? "^$" : $"^warning: .*{warning}.*\n$", error);
    }

    [Fact]
    public async Task Produce_Utf16WithMark_IsConvertedByDefault()
    {
        var bytes = Encoding.Unicode.GetBytes("\uFEFFä:1\nb:2\n");
        Assert.Equal("ä=1 b=2", Show((await ProduceAsync(bytes, "--key-separator :")).Records));
        var truncated = await ProduceAsync(bytes[..^1], "");
        Assert.Equal(1, truncated.ExitCode);
        Assert.Contains("invalid or truncated", truncated.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ä", "not valid UTF-8", "--format text")]
    [InlineData("{}", "the field 'value', which is missing", "--message-id-from field:value")]
    [InlineData("x", "is not JSON", "--message-id-from field:value")]
    [InlineData("""{"value":"ä"}""", "not valid UTF-8")]
    [InlineData("""{"id":1,"value":2}""", "unknown field 'id'")]
    [InlineData("""{"key":"a"}""", "'value' is missing")]
    [InlineData("""{"value":1,"value":2}""", "appears twice")]
    [InlineData("""{"value":"a","valueBase64":"YQ=="}""", "not both")]
    [InlineData("""{"valueBase64":"?"}""", "must be Base64")]
    [InlineData("""{"value":"\ud800"}""", "surrogate")]
    [InlineData("""{"value":1,"priority":32}""", "from 0 to 31")]
    [InlineData("""{"value":1,"timestamp":"01/02/2026"}""", "must be a time")]
    [InlineData("""{"value":1,"messageId":""}""", "1 to 255 bytes")]
    [InlineData("""{"value":'a'}""", "invalid JSON at ''a'}'")]
    [InlineData("""{"value":1""", "ends inside a JSON object")]
    [InlineData("[", "ends inside a JSON array")]
    public async Task Produce_BadSecondLine_SendsTheFirstAndNamesTheProblem(string line, string expected, string options = "--format json")
    {
        var (exitCode, records, error) = await ProduceAsync(Encoding.Latin1.GetBytes("{\"value\":1}\n" + line), options);
        Assert.Equal((1, 1), (exitCode, records.Count));
        Assert.Matches($"^error: InvalidInput: Line 2: .*{expected}", error);
    }

    [Fact]
    public async Task Produce_Headers_KeepTheirOrder()
    {
        var record = Assert.Single((await ProduceAsync("v", "-H z=http://x --header a:b=c -H e=")).Records);
        Assert.Equal(["z http://x", "a b=c", "e "], record.Headers.Select(header => $"{header.Name} {Show(header.Value)}"));
    }

    [Theory]
    [InlineData("content")]
    [InlineData("key")]
    [InlineData("field:order.id")]
    public async Task Produce_LineInserted_KeepsTheOtherIds(string source)
    {
        async Task<string?[]> IdsAsync(string ending, params int[] orders) => [.. (await ProduceAsync(
            string.Concat(orders.Select(id => $$$"""k{{{id}}}|{"order":{"id":{{{id}}}}}{{{ending}}}""")),
            $"--key-separator | --message-id-from {source}")).Records.Select(record => record.MessageId)];

        var (before, after) = (await IdsAsync("\n", 1, 2), await IdsAsync("\r\n", 1, 9, 2));
        Assert.Equal(before, after.Where((_, index) => index != 1));
        Assert.Equal(3, after.Distinct().Count());
    }

    [Theory]
    [InlineData("""{"partition":5,"value":1}""", "", 2)]
    [InlineData("""{"partition":2,"key":"k","value":1}""", "", 0)]
    [InlineData("""{"partition":2,"value":1}""", "--message-id-from content", 0)]
    [InlineData("""{"partition":2,"key":"k","value":1}""", "--keep-partitions", 2)]
    [InlineData("""{"partition":2,"value":1}""", "-p 1", 1)]
    public async Task Produce_JsonWithPartition_LeavesKeysAndIdsToTheProducer(string input, string options, int expected)
    {
        var result = await ProduceAsync(Encoding.UTF8.GetBytes(input), "--format json " + options, partitions: 3);
        Assert.Equal(expected, Assert.Single(result.Records).Partition.Partition);
    }

    private static string Show(List<ConsumedRecord> records) => string.Join(' ', records.Select(one => $"{Show(one.Key)}={Show(one.Value)}"));

    private static string Show(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Encoding.UTF8.GetString(some.Span) : "null";

    private static Task<(int ExitCode, List<ConsumedRecord> Records, string Error)> ProduceAsync(string input, string options) =>
        ProduceAsync(Encoding.UTF8.GetBytes(input), options);

    private static async Task<(int ExitCode, List<ConsumedRecord> Records, string Error)> ProduceAsync(
        byte[] input, string options, int partitions = 1)
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T", partitions), Input = new MemoryStream(input) };
        var exitCode = await runner.RunAsync(["produce", "T", .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
        return (exitCode, [.. runner.Cluster.Topic("T").SelectMany(list => list)], runner.Error);
    }
}
