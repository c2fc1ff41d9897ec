using System.Text;
using ClusterLog.Cli.Tests.Support;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class RecordTypeTests
{
    private const string Mixed = """
        {"value":1,"type":"a"}
        {"value":2,"type":"a.b"}
        {"value":3,"type":"A"}
        {"value":4,"headers":[{"name":"type","value":"a"}]}
        {"value":5,"headers":[{"name":"ce_type","value":"a"},{"name":"n","value":"1"}]}
        {"value":6,"headers":[{"name":"ce_type","value":"a"},{"name":"ce_type","value":"b"}]}
        {"value":7,"headers":[{"name":"ce_type","valueBase64":"/w=="}]}
        {"value":8,"headers":[{"name":"ce_type","value":""}]}
        """;

    private readonly MemoryCluster _cluster = new MemoryCluster().With("T", 1).With("Copy", 1);

    [Theory]
    [InlineData("v", "--type a -H n=1", "n=1 ce_type=a")]
    [InlineData("""{"value":1,"type":"a"}""", "--format json", "ce_type=a")]
    [InlineData("""{"value":1,"type":"a"}""", "--format json --type b -H n=1", "ce_type=a n=1")]
    [InlineData("""{"value":1,"type":null}""", "--format json --type b", "ce_type=b")]
    public async Task Produce_WithType_SetsTheHeaderOnce(string input, string options, string expected)
    {
        await SucceedAsync("produce T " + options, input);
        Assert.Equal([expected], HeadersOf("T"));
    }

    [Theory]
    [InlineData("produce T --type a -H ce_type=b", "v", "Use either --type or --header ce_type")]
    [InlineData("produce T --type ", "v", "--type must be a non-empty string")]
    [InlineData("consume T --type ", "", "--type must be a non-empty string")]
    [InlineData("consume T --type a --group g", "", "--type cannot be combined with --group")]
    [InlineData("produce T --format json", """{"value":1,"type":""}""", "'type' must not be empty")]
    [InlineData(
        "produce T --format json", """{"value":1,"type":"a","headers":[{"name":"ce_type","value":"b"}]}""", "differ")]
    public async Task Run_InvalidType_NamesTheProblem(string line, string input, string expected)
    {
        var (exitCode, _, error) = await RunAsync(line, input);
        Assert.NotEqual(0, exitCode);
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.Empty(HeadersOf("T"));
    }

    [Theory]
    [InlineData("--type a", "1\n5\n")]
    [InlineData("--type a --max 1", "1\n")]
    [InlineData("--type b", "6\n")]
    public async Task Consume_ByType_PrintsExactMatches(string options, string expected)
    {
        await SucceedAsync("produce T --format json", Mixed);
        Assert.Equal(expected, await SucceedAsync("consume T " + options));
    }

    [Fact]
    public async Task Consume_AsJson_HasTheTypeAndCanBeProducedAgain()
    {
        await SucceedAsync("produce T --format json", Mixed);

        var json = await SucceedAsync("consume T -o json");
        await SucceedAsync("produce Copy --format json", json);

        // Released versions, and scripts that rewrite headers, would fail on a field that repeats the header.
        Assert.DoesNotContain("\"type\":", json, StringComparison.Ordinal);
        Assert.Contains("""{"name":"ce_type","value":"a.b"}""", json, StringComparison.Ordinal);
        Assert.Equal(HeadersOf("T"), HeadersOf("Copy"));
    }

    private IEnumerable<string> HeadersOf(string topic) => _cluster.Topic(topic)[0].Select(record => string.Join(
        ' ', record.Headers.Select(header => $"{header.Name}={Encoding.Latin1.GetString(header.Value!.Value.Span)}")));

    private async Task<string> SucceedAsync(string line, string input = "")
    {
        var (exitCode, output, error) = await RunAsync(line, input);
        Assert.True(exitCode == 0, error);
        return output;
    }

    private async Task<(int ExitCode, string Output, string Error)> RunAsync(string line, string input)
    {
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(input));
        using var runner = new CommandRunner { Cluster = _cluster, Input = stream };
        return (await runner.RunAsync(line.Split(' ')), runner.Output, runner.Error);
    }
}
