using ClusterLog.Cli.Tests.Support;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class RecordCommandTests(SchemaCluster cli) : IClassFixture<SchemaCluster>
{
    [Fact]
    public async Task Records_ListedHiddenAndTrimmed_KeepTheirIds()
    {
        await cli.RunAsync("topic create s --partitions 1");
        await cli.RunAsync("produce s", "a\nb\nc\nd\n");
        var lines = (await OutputAsync("record list s")).Split('\n')[..4];
        var ids = Array.ConvertAll(lines, static line => line.Split('\t')[0]);
        Assert.Matches(@"^\d{13}-3\td$", lines[3]);

        Assert.Equal("Hid 1 of 2 records.\n", await OutputAsync($"record hide s {ids[2]} 5-1 --yes"));
        Assert.Equal($"{lines[3]}\n{lines[1]}\n", await OutputAsync("record list s --reverse --max 2"));
        Assert.StartsWith(
            $"{{'id':'{ids[1]}','partition':0,'offset':1,",
            await OutputAsync($"record list s --from {ids[1]} --to 9999999999999 -o json"),
            StringComparison.Ordinal);
        Assert.Equal("s/0 now starts at offset 1.\n", await OutputAsync("topic trim s --keep 2 --yes"));
        Assert.Matches($"Length: +2\n(.*\n)+Last id: +{ids[3]}\n", await OutputAsync("record describe s"));
        Assert.Equal("b\nc\nd\n", await OutputAsync("consume s"));
    }

    [Fact]
    public async Task DelayedRecords_CancelledAndRescheduled_SayWhetherItWasInTime()
    {
        await cli.RunAsync("queue create later --partitions 1");
        await cli.RunAsync("produce later --deliver-after 1h", "a\nb\n");

        Assert.Equal(
            "The record at offset 0 of later/0 is cancelled.\n",
            await OutputAsync("record cancel later -p 0 --offset 0"));
        Assert.Equal(
            "{\n  'outcome': 'rescheduled',\n  'inTime': true,\n  'partition': 0,\n  'offset': 1\n}\n",
            await OutputAsync("record reschedule later -p 0 --offset 1 --deliver-at 2020-01-01T00:00:00Z -o json"));
        Assert.Equal("b\n", await OutputAsync("subscription consume later --max 1"));
        var late = await cli.RunAsync("record reschedule later -p 0 --offset 1 --deliver-after 0s", exitCode: 1);
        Assert.StartsWith("Too late", late.Output, StringComparison.Ordinal);
        var missing = await cli.RunAsync("record cancel later --message-id x", exitCode: 1);
        Assert.Equal("The topic stores no such delayed record.\n", missing.Output);
    }

    [Theory]
    [InlineData("record hide s 12 --yes", "ID must be a record id")]
    [InlineData("record hide s 1-2", "needs --yes")]
    [InlineData("record cancel s --offset 1", "or --partition and --offset")]
    [InlineData("record reschedule s --message-id x", "either --deliver-after or --deliver-at")]
    [InlineData("record reschedule s --message-id x --deliver-at soon", "--deliver-at must be a time")]
    [InlineData("record list s --from 1-x", "--from must be a record id")]
    [InlineData("topic trim s --keep 1 --before 2 --yes", "either --before or --keep")]
    public async Task InvalidArguments_AreUsageErrors(string line, string expected) => Assert.Contains(
        expected, (await cli.RunAsync(line, exitCode: ExitCode.Usage)).Error, StringComparison.Ordinal);

    private async Task<string> OutputAsync(string line) => (await cli.RunAsync(line)).Output;
}
