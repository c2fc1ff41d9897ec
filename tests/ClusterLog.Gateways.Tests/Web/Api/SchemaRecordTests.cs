using System.Text;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Web.Records;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class SchemaRecordTests(SecureCluster secure)
{
    private const string Order = """{"type":"record","name":"Order","fields":[{"name":"item","type":"string"}]}""";

    private readonly HttpCaller _admin = secure.Admin;

    private static CancellationToken Token => WebCluster.Cancellation;

    [Fact]
    public async Task Search_AvroAndPlainRecords_StreamsTheMatches()
    {
        await using var client = await CreateTopicAsync("avro.search", Order);
        const string Produce = "POST topics/avro.search/records";
        await _admin.OkAsync(Produce, "{'valueSchema':{},'records':[{'value':{'item':'é'}},{'value':{'item':'b'}}]}");
        await _admin.OkAsync(Produce, "{'records':[{'valueBase64':'AH8AAAAA'},{'key':'=1+1','value':'a;@b'}]}");
        const string Search = "topics/avro.search/search?where=";

        var lines = await _admin.Http.GetStringAsync(Search + "value.item='é'&progress=true", Token);
        Assert.Contains("\"valueJson\"", lines, StringComparison.Ordinal);
        Assert.EndsWith("{\"searched\":4,\"total\":4,\"found\":1,\"heldBack\":0}}\n", lines, StringComparison.Ordinal);
        var csv = await _admin.Http.GetStringAsync(Search + "key IS NOT NULL&format=csv", Token);
        Assert.Contains(",\"'=1+1\",\"a;'@b\",", csv, StringComparison.Ordinal);
        (await _admin.SendAsync($"GET {Search}value.")).IsProblem(400, "InvalidArgument");

        // The console's route takes only the console's cookie.
        using var download = await _admin.Http.GetAsync("/download/topics/avro.search/search", Token);
        Assert.Equal(401, (int)download.StatusCode);
    }

    [Fact]
    public async Task Read_WithDecode_AddsFieldsOnEveryRoute()
    {
        await using var client = await CreateTopicAsync("avro.read", Order);
        await _admin.OkAsync("POST subscriptions", "{'name':'avro.read','topic':'avro.read'}");
        await _admin.OkAsync("POST topics/avro.read/records", "{'valueSchema':{},'records':[{'value':{'item':'é'}}]}");
        await _admin.OkAsync("POST topics/avro.read/records", "{'records':[{'valueBase64':'AH8AAAAA'},{'value':'x'}]}");

        var plain = await _admin.OkAsync("GET topics/avro.read/records");
        Assert.DoesNotContain("valueJson", plain.Text, StringComparison.Ordinal);
        var fetched = (await _admin.OkAsync("GET topics/avro.read/records?decode=true"))
            .Has("items/valueJson/item", "é,null,null")
            .Has("items/valueSchema/subject", "avro.read-value,null,null")
            .Has("items/value", plain["items/value"]);
        Assert.Matches("^null,.{10,},null$", fetched["items/valueError"]);

        // The record arrives although no other follows that could complete a batch.
        var tail = await _admin.TailAsync("topics/avro.read/tail?decode=true");
        await _admin.OkAsync("POST topics/avro.read/records", "{'valueSchema':{},'records':[{'value':{'item':'b'}}]}");
        Assert.Contains("""Json":{"item":"b"}""", (await tail.FirstAsync(Token)).Data, StringComparison.Ordinal);

        (await _admin.OkAsync("GET subscriptions/avro.read/records?decode=true&limit=1"))
            .Has("items/record/valueJson/item", "é");
        var received = await _admin.OkAsync("POST subscriptions/avro.read/receive?decode=true", "{'waitMs':30000}");
        received.Has("items/record/valueJson/item", "é");
    }

    [Fact]
    public async Task Produce_ValueThatDoesNotMatch_NamesRecordAndFieldAndStoresNothing()
    {
        const string Post = "POST topics/avro.write/records";
        await using var client = await CreateTopicAsync("avro.write", Order);

        var reply = await _admin.SendAsync(
            Post, "{'valueSchema':{'version':1},'records':[{'value':{'item':'a'}},{'value':{'item':1}}]}");

        Assert.Matches(@"^records\[1\]: .*item", reply.IsProblem(400, "InvalidArgument")["detail"]);
        (await _admin.SendAsync(Post, "{'keySchema':{},'records':[{'value':1}]}")).IsProblem(404, "UnknownSubject");
        (await _admin.OkAsync("GET topics/avro.write/records")).Has("items", "");
    }

    [Fact]
    public async Task Draft_OfADecodedRecord_KeepsItsBytesUntilItIsEdited()
    {
        await using var client = await CreateTopicAsync("avro.edit", Order);
        var schemas = client.Admin.Schemas;
        var guid = (await schemas.GetVersionAsync("avro.edit-value", cancellationToken: Token)).Guid;
        RecordHeader header = new(SchemaPayload.ValueHeader, (byte[])[1, .. guid.ToByteArray(bigEndian: true)]);
        var letter = new ConsumedRecord(new("avro.edit", 0), default, default, null, "\u0002a"u8.ToArray(), [header]);
        var decoder = new RecordDecoder(schemas);
        var draft = RecordDraft.OfLetter(letter, value: (await decoder.DecodeAsync(letter, Token)).Value);

        var unedited = await draft.ToRecordAsync(schemas, "avro.edit", Token);
        Assert.Equal("\u0002a"u8.ToArray(), unedited.Value!.Value.ToArray());
        Assert.Single(unedited.Headers!);

        draft.Value.Text = draft.Value.Text.Replace("\"a\"", "\"b\"", StringComparison.Ordinal);
        var edited = await draft.ToRecordAsync(schemas, "avro.edit", Token);
        var read = await decoder.DecodeAsync(letter with { Value = edited.Value, Headers = edited.Headers! }, Token);
        Assert.Equal("""{"item":"b"}""", Encoding.UTF8.GetString(read.Readable.Value!.Value.Span));
    }

    [Fact]
    public async Task Decode_SmallRecordsWithLargeJson_BoundsAPageAndCompletesAStream()
    {
        var symbol = new string('a', 1_000);
        await using var client = await CreateTopicAsync(
            "avro.large", $$$"""{"type":"array","items":{"type":"enum","name":"E","symbols":["{{{symbol}}}"]}}""");
        var id = (await client.Admin.Schemas.GetVersionAsync("avro.large-value", cancellationToken: Token)).Id;

        // An array of 1,000 symbols, which is 1 MB of JSON.
        byte[] value = [0, 0, 0, (byte)(id >> 8), (byte)id, 0xD0, 0x0F, .. new byte[1_001]];
        ConsumedRecord[] records = [.. Enumerable.Range(0, 20).Select(offset =>
            new ConsumedRecord(new("avro.large", 0), new(offset), default, null, value, []))];
        var decoder = new RecordDecoder(client.Admin.Schemas);

        var page = await decoder.DecodePageAsync(records, Token);
        var streamed = await decoder.ReadAsync(_ => records.ToAsyncEnumerable(), Token)
            .Select(static one => (one.Record.Offset, one.Value!.Data.Length)).ToListAsync(Token);

        Assert.Same(PayloadBatches.Skipped, page[^1].Value);
        Assert.Equal(records.Select(record => (record.Offset, 1_003_001)), streamed);
    }

    private async Task<ClusterLogClient> CreateTopicAsync(string name, string schema)
    {
        foreach (var broker in secure.Cluster.Brokers)
        {
            await broker.WaitForFeatureLevelAsync(FeatureLevel.Schemas, Token);
        }

        // Equal schemas would share an id, and decoding could then name another test's subject.
        schema = schema.Replace("Order", name, StringComparison.Ordinal);
        var client = secure.ConnectAdmin();
        await client.Admin.Schemas.RegisterAsync(
            name + "-value", new(SchemaFormat.Avro, schema), cancellationToken: Token);
        await _admin.OkAsync("POST topics", $"{{'name':'{name}'}}");
        return client;
    }
}
