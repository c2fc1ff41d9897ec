using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class RecordTests(SecureCluster secure)
{
    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task Produce_TextBinaryAndNull_RoundTrip()
    {
        await _admin.OkAsync("POST topics", "{'name':'bytes','config':{'cleanup':'compact'}}");
        (await _admin.OkAsync("POST topics/bytes/records", """
            {'records':[
              {'keyBase64':'+/8=','valueBase64':'AP8=','headers':[{'name':'h','valueBase64':'gA=='},{'name':'h','value':'<é>'},{'name':'n'}]},
              {'key':'a/b','value':[9007199254740993, 1.10],'timestamp':'2020-01-02T03:04:05+01:00'},
              {'key':'','value':''}, {'key':'gone','value':null}]}
            """)).Has("results/offset", "0,1,2,3");

        (await secure.AdminAt(2).OkAsync("GET topics/bytes/records")).Has("items/key", "null,a/b,,gone").Has("items/value", "null,[9007199254740993, 1.10],,null")
            .Has("items/headers/valueBase64", "gA==,null,null").Has("items/headers/value", "null,<é>,null");
        (await _admin.OkAsync("GET topics/bytes/latest?keyBase64=+/8=")).Has("keyBase64", "+/8=").Has("valueBase64", "AP8=");
        (await _admin.OkAsync("GET topics/bytes/latest?key=a/b")).Has("timestamp", "2020-01-02T02:04:05Z");
        (await _admin.SendAsync("GET topics/bytes/latest?key=gone")).IsProblem(404, "UnknownKey");
        (await _admin.SendAsync("POST topics/bytes/records", "{'records':[{'key':'k','value':'x','priority':1}]}")).IsProblem(400, "InvalidBatch");
        (await _admin.SendAsync("POST topics/bytes/records", "{'records':[{'value':'x'},{'key':'k','value':'y'}]}"))
            .IsProblem(422, "PartialFailure").Has("results/error/code", "KeyRequired,null");
    }

    [Fact]
    public async Task Produce_SameMessageIdOnAnotherBroker_IsStoredOnce()
    {
        await _admin.OkAsync("POST topics", "{'name':'once','partitions':3}");
        const string Body = "{'records':[{'value':1,'messageId':'m','priority':3,'routingKey':'a.b'}]}";
        await _admin.OkAsync("POST topics/once/records", Body);
        (await secure.AdminAt(2).OkAsync("POST topics/once/records", Body)).Has("results/isDuplicate", "true");
        (await _admin.OkAsync("GET topics/once/records")).Has("items/messageId", "m").Has("items/priority", "3").Has("items/routingKey", "a.b");
    }

    [Fact]
    public async Task Produce_AnyUnicodeEncoding_StoresTheSameText()
    {
        await _admin.OkAsync("POST topics", "{'name':'encodings'}");
        const string Json = "{\r\n\"records\":[{\"value\":\"é\"}]}\r\n";
        Encoding[] encodings = [Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32];
        foreach (var body in encodings.SelectMany(static one => (byte[][])[one.GetBytes(Json), one.GetBytes('\uFEFF' + Json)]))
        {
            Assert.Equal(200, (await PostAsync(body, "application/json")).Status);
        }

        Assert.Equal(200, (await PostAsync(Encoding.Latin1.GetBytes(Json), "application/json; charset=iso-8859-1")).Status);
        (await PostAsync(Encoding.Latin1.GetBytes(Json), "application/json")).IsProblem(400, "InvalidArgument");
        (await PostAsync(Encoding.UTF8.GetBytes(Json), "application/json; charset=x")).IsProblem(415, "UnsupportedMediaType");
        (await PostAsync(Encoding.UTF8.GetBytes(Json), "text/plain")).IsProblem(415, "UnsupportedMediaType");
        (await _admin.OkAsync("GET topics/encodings/records")).Has("items/value", "é,é,é,é,é,é,é,é,é");

        Task<Reply> PostAsync(byte[] body, string type) =>
            _admin.SendAsync("POST topics/encodings/records", new ByteArrayContent(body) { Headers = { { "Content-Type", type } } });
    }

    [Fact]
    public async Task Fetch_ByCursor_ReadsEachRecordOnceAndNoticesRecreation()
    {
        await _admin.OkAsync("POST topics", "{'name':'paged','partitions':2}");
        await _admin.OkAsync("POST topics/paged/records", "{'records':[{'value':'a','partition':0},{'value':'b','partition':1},{'value':'c','partition':1}]}");
        var first = await _admin.OkAsync("GET topics/paged/records?limit=2&from=-1h");
        var second = await secure.AdminAt(3).OkAsync($"GET topics/paged/records?cursor={first["next"]}");
        Assert.Equal(["a", "b", "c"], $"{first["items/value"]},{second["items/value"]}".Split(',').Order());
        (await _admin.OkAsync("GET topics/paged/records?partition=1&from=1")).Has("items/value", "c");
        (await _admin.OkAsync("GET topics/paged/records?from=2999-01-01T00:00:00Z&waitMs=1")).Has("items", "").Has("next", second["next"]);

        var waiting = _admin.OkAsync($"GET topics/paged/records?cursor={second["next"]}&waitMs=60000");
        await _admin.OkAsync("POST topics/paged/records", "{'records':[{'value':'d'}]}");
        (await waiting).Has("items/value", "d");
        await _admin.OkAsync("DELETE topics/paged");
        await _admin.OkAsync("POST topics", "{'name':'paged'}");
        (await _admin.SendAsync($"GET topics/paged/records?cursor={first["next"]}")).IsProblem(409, "TopicRecreated");
        (await _admin.SendAsync($"GET topics/paged/tail?cursor={first["next"]}")).IsProblem(409, "TopicRecreated");
    }

    [Fact]
    public async Task Fetch_ByCursorInAGrownTopic_ReturnsTheParentFirst()
    {
        await _admin.OkAsync("POST topics", "{'name':'regrown','partitions':1}");
        await _admin.OkAsync("POST topics/regrown/records", "{'records':[{'value':'a'},{'value':'b'},{'value':'c'}]}");
        await _admin.OkAsync("POST topics/regrown/grow", "{'partitions':2}");
        await _admin.OkAsync("POST topics/regrown/records", "{'records':[{'value':'d','partition':1}]}");

        var query = "from=earliest";
        foreach (var value in "abcd")
        {
            var page = await _admin.OkAsync($"GET topics/regrown/records?limit=1&{query}");
            page.Has("items/value", $"{value}");
            query = $"cursor={page["next"]}";
        }
    }

    [Fact]
    public async Task Fetch_FromAnOffset_IsRefusedOnlyPastTheEndOfEverySelectedPartition()
    {
        await _admin.OkAsync("POST topics", "{'name':'short','partitions':2}");
        await _admin.OkAsync(
            "POST topics/short/records", "{'records':[{'value':'a','partition':0},{'value':'b','partition':0}]}");
        string[] queries =
            ["records?from=1798354800000", "records?from=3", "records?from=1&partition=1", "offsets?at=3"];
        foreach (var query in queries)
        {
            (await _admin.SendAsync($"GET topics/short/{query}")).IsProblem(409, "OffsetOutOfRange");
        }

        var page = (await _admin.OkAsync("GET topics/short/records?from=1")).Has("items/value", "b");
        await _admin.OkAsync("POST topics/short/records", "{'records':[{'value':'c','partition':1}]}");
        (await _admin.OkAsync($"GET topics/short/records?cursor={page["next"]}")).Has("items/value", "c");
    }

    [Fact]
    public async Task Peek_MoreBytesThanAResponseHolds_SaysSo()
    {
        await _admin.OkAsync("POST topics", "{'name':'bulky'}");
        await _admin.OkAsync("POST subscriptions", "{'name':'bulky','topic':'bulky'}");
        for (var i = 0; i < 10; i++)
        {
            await _admin.OkAsync(
                "POST topics/bulky/records", $"{{'records':[{{'value':'{new string('x', 1_000_000)}'}}]}}");
        }

        (await _admin.OkAsync("GET subscriptions/bulky/records")).Has("isTruncated", "true");
        (await _admin.OkAsync("GET subscriptions/bulky/records?limit=1")).Has("isTruncated", "false");
    }

    [Fact]
    public async Task Fetch_BacklogInEveryPartition_StarvesNone()
    {
        await _admin.OkAsync("POST topics", "{'name':'fair','partitions':4}");
        await _admin.OkAsync("POST topics/fair/records", $"{{'records':[{string.Join(',', "0123".Select(static n => $"{{'value':1,'partition':{n}}}"))}]}}");
        HashSet<string> seen = [];
        await WebCluster.UntilAsync(async () => seen.Add((await _admin.OkAsync("GET topics/fair/records?limit=1"))["items/partition"]) && seen.Count == 4);
        Assert.Equal(["0", "1", "2", "3"], seen.Order());
    }

    [Fact]
    public async Task Tail_LastEventId_ResumesOnAnotherBroker()
    {
        await _admin.OkAsync("POST topics", "{'name':'tailed','partitions':2}");
        await _admin.OkAsync("POST topics/tailed/records", "{'records':[{'value':'old','partition':0}]}");
        var tail = await _admin.TailAsync("topics/tailed/tail");
        await _admin.OkAsync("POST topics/tailed/records", @"{'records':[{'value':'a\n\nid: 0','partition':1}]}");
        var first = await tail.FirstAsync(WebCluster.Cancellation);
        Assert.Equal("a\n\nid: 0", $"{JsonNode.Parse(first.Data)!["value"]}");

        await _admin.OkAsync("POST topics/tailed/records", "{'records':[{'value':'b','partition':0},{'value':'c','partition':1}]}");
        var resumed = await secure.AdminAt(2).With("Last-Event-ID", first.EventId!).TailAsync("topics/tailed/tail?from=earliest");
        Assert.Equal(["b", "c"], await resumed.Take(2).Select(static one => $"{JsonNode.Parse(one.Data)!["value"]}").Order().ToListAsync(WebCluster.Cancellation));
    }

    [Fact]
    public async Task Produce_FullQueue_Gets429AndStoresNothing()
    {
        await _admin.OkAsync("POST topics", "{'name':'full','config':{'depth.records':1}}");
        await _admin.OkAsync("POST topics/full/records", "{'records':[{'value':'a'}]}");
        (await _admin.SendAsync("POST topics/full/records", "{'records':[{'value':'b'}]}")).IsProblem(429, "QueueFull").Has("isOutcomeUnknown", "false");
        await _admin.OkAsync("PATCH topics/full/config", "{'depth.records':'none'}");
        await WebCluster.UntilAsync(async () => (await _admin.SendAsync("POST topics/full/records", "{'records':[{'value':'c'}]}")).Status == 200);
        (await _admin.OkAsync("GET topics/full/records")).Has("items/value", "a,c");
    }

    [Fact]
    public async Task ProduceAndFetch_OverQuota_Get429()
    {
        var user = await secure.CreateUserAsync("greedy", "all");
        await _admin.OkAsync("PATCH quotas/greedy", "{'produceBytesPerSecond':10,'fetchBytesPerSecond':10}");
        var body = $"{{'records':[{{'value':'{new string('x', 100_000)}'}}]}}";
        await user.OkAsync("POST topics/greedy/records", body);
        (await user.SendAsync("POST topics/greedy/records", body)).IsProblem(429, "QuotaExceeded");
        await user.OkAsync("GET topics/greedy/records");
        (await user.SendAsync("GET topics/greedy/records")).IsProblem(429, "QuotaExceeded");
    }
}
