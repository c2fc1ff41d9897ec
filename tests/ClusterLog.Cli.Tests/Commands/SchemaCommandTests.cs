using System.Text;
using ClusterLog.Cli.Tests.Support;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class SchemaCommandTests(SchemaCluster cli) : IClassFixture<SchemaCluster>
{
    private const string Avro = "- --format avro";

    [Fact]
    public async Task Check_ExitCode_TellsIncompatibleFromInvalid()
    {
        var (first, breaking) = (Record(), Record(",{'name':'city','type':'string'}"));
        Assert.Contains("no versions", await OutputAsync($"schema check people {Avro}", first));
        await cli.RunAsync($"schema register people {Avro}", first);

        var refusal = await cli.RunAsync($"schema check people {Avro}", breaking, ExitCode.Incompatible);
        Assert.Matches(@"^Incompatible with people \(BACKWARD\):\n  .*city", refusal.Output);
        await cli.RunAsync($"schema check people {Avro} --compatibility forward", breaking);
        await cli.RunAsync($"schema check people {Avro}", "{", ExitCode.Failed);
        await cli.RunAsync("schema check people -", first, ExitCode.Usage);
        await cli.RunAsync($"schema register people {Avro}", breaking, ExitCode.Failed);

        var config = await OutputAsync("schema config people --compatibility forward-transitive");
        Assert.Contains("FORWARD_TRANSITIVE", config);
        await cli.RunAsync($"schema register people {Avro}", '\uFEFF' + breaking + "\r\n", encoding: Encoding.Unicode);
        var diff = await OutputAsync("schema diff people");
        Assert.Matches(@"(?s)^--- version 1\n\+\+\+ version 2\n.*\+ +'name': 'city'", diff);
        Assert.Contains("BACKWARD", await OutputAsync("schema config people --reset"));
    }

    [Fact]
    public async Task Register_InImportMode_KeepsTheIdUntilItIsDeleted()
    {
        const string User = "{'type':'array','items':'Tag'}";
        await cli.RunAsync($"schema register a:tag {Avro}", "{'type':'fixed','name':'Tag','size':2}");
        Assert.Equal("IMPORT\n", await OutputAsync("schema mode moved/ü --set import"));
        await cli.RunAsync($"schema register moved/ü {Avro} --id 900 --version 7 --reference Tag=a:tag", User);
        Assert.Equal("READWRITE\n", await OutputAsync("schema mode moved/ü --reset"));

        Assert.Contains("Reference  Tag=a:tag:1\n", await OutputAsync("schema describe --id 900"));
        Assert.Equal(User + "\n", await OutputAsync("schema get moved/ü"));
        Assert.Matches(@"\nmoved/ü +7 +900 +AVRO +active\n$", await OutputAsync("schema list --prefix moved"));
        await cli.RunAsync("schema delete moved/ü --yes");
        await cli.RunAsync("schema delete moved/ü --yes --if-exists");
        Assert.Contains("'isDeleted': true", await OutputAsync("schema versions moved/ü --deleted -o json"));
        await cli.RunAsync("schema delete moved/ü --yes --permanent");
        await cli.RunAsync("schema get --id 900", exitCode: ExitCode.Failed);
    }

    [Fact]
    public async Task Consume_MixedRecords_DecodesOnlyWhereAskedAndKeepsTheOrder()
    {
        const string Lines = "{'n':1}\nplain\n\0\0\0\u007f\u007fx\n{'n':2}\n";
        await CreateTopicAsync("mixed");
        await cli.RunAsync("produce mixed --encode", "\uFEFF{'n':1}\r\n\r\n");
        await cli.RunAsync("produce mixed", "plain\n\0\0\0\u007f\u007fx\n");
        await cli.RunAsync("produce mixed --value-version 1 --message-id-from field:n", "{'n':2}\n{'n':2}");

        var raw = await OutputAsync("consume mixed");
        Assert.StartsWith("\0", raw, StringComparison.Ordinal);
        Assert.Equal(raw, (await cli.RunAsync("consume mixed --no-decode", isTerminal: true)).Output);
        var (shown, warning) = await cli.RunAsync("consume mixed", isTerminal: true);
        Assert.Equal(Lines, shown);
        Assert.StartsWith("warning: The value at mixed/0@2 is printed as stored.", warning, StringComparison.Ordinal);

        var plain = (await cli.RunAsync("consume mixed -o json", isTerminal: true)).Output.Split('\n');
        var decoded = (await OutputAsync("consume mixed -o json --decode")).Split('\n');
        Assert.StartsWith(plain[0][..^1] + ",'valueJson':{'n':1},'valueSchema':", decoded[0], StringComparison.Ordinal);
        Assert.Equal(plain[1], decoded[1]);
        Assert.StartsWith(plain[2][..^1] + ",'valueError':", decoded[2], StringComparison.Ordinal);

        await cli.RunAsync("subscription create mixed --topic mixed");
        Assert.EndsWith("\t{'n':2}\n", await OutputAsync("subscription peek mixed --decode"), StringComparison.Ordinal);
        Assert.Equal(Lines, await OutputAsync("subscription consume mixed --decode"));
        Assert.Equal(Lines, await OutputAsync("consume mixed --decode --group mixed --max 4"));
    }

    [Fact]
    public async Task Produce_BadLine_NamesItsNumberAndFieldAfterSendingTheEarlierOnes()
    {
        await CreateTopicAsync("strict");
        var (_, error) = await cli.RunAsync(
            "produce strict --encode", "{'n':1}\n\n{'n':'x'}\n{'n':4}\n", ExitCode.Failed);

        Assert.Matches(@"Line 3: The value cannot be encoded with version 1 of 'strict-value'.*\bn\b", error);
        Assert.Equal("{'n':1}\n", await OutputAsync("consume strict --decode"));

        var edited = (await OutputAsync("consume strict --decode -o json")).Replace("'n':1", "'n':5");
        await cli.RunAsync("produce strict --format json", edited, ExitCode.Failed);
        await cli.RunAsync("produce strict --format json --encode", edited);
        Assert.Equal("{'n':1}\n{'n':5}\n", await OutputAsync("consume strict --decode"));
    }

    [Fact]
    public async Task Produce_TombstoneWithAKeySchema_EncodesTheKey()
    {
        await cli.RunAsync("topic create keyed --partitions 1 --config cleanup=compact");
        await cli.RunAsync($"schema register keyed-key {Avro}", "'long'");
        await cli.RunAsync("produce keyed --key-subject keyed-key --key 7 --tombstone");

        Assert.Contains("'value':null,'keyJson':7,", await OutputAsync("consume keyed --decode -o json"));
    }

    [Fact]
    public async Task Get_WithAKeySchema_FindsTheEncodedKey()
    {
        await cli.RunAsync("topic create stock --partitions 2 --config cleanup=compact");
        await cli.RunAsync($"schema register stock-key {Avro}", "'long'");
        await cli.RunAsync("produce stock --key-subject stock-key --key 7", "seven\n");

        Assert.Equal("seven\n", await OutputAsync("get stock 7 --key-subject stock-key"));
        await cli.RunAsync("get stock x --key-subject stock-key", exitCode: ExitCode.Failed);
    }

    [Fact]
    public async Task Produce_DecodedProtobufRecords_KeepsEachOnesMessage()
    {
        const string Proto = "syntax='proto3'; message A { string id = 1; } message B { string id = 2; }";
        await cli.RunAsync("topic create events --partitions 1");
        await cli.RunAsync("topic create copies --partitions 1");
        await cli.RunAsync("schema register events-value - --format protobuf", Proto);
        await cli.RunAsync("produce events --value-message B", "{'id':'x'}");
        await cli.RunAsync("produce events --encode", "{'id':'y'}");

        var decoded = await OutputAsync("consume events --decode -o json");
        await cli.RunAsync("produce copies --format json --value-subject events-value", decoded);

        Assert.Contains("'message':'B'", decoded, StringComparison.Ordinal);
        Assert.Equal(await OutputAsync("consume events"), await OutputAsync("consume copies"));
    }

    private static string Record(string moreFields = "") =>
        $"{{'type':'record','name':'R','fields':[{{'name':'n','type':'int'}}{moreFields}]}}";

    private async Task CreateTopicAsync(string name)
    {
        await cli.RunAsync($"topic create {name} --partitions 1");
        await cli.RunAsync($"schema register {name}-value {Avro}", Record());
    }

    private async Task<string> OutputAsync(string line, string input = "") => (await cli.RunAsync(line, input)).Output;
}
