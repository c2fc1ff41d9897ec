using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Amqp.Management;
using ClusterLog.Amqp.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace ClusterLog.Gateways.Tests.Management;

public sealed class ManagementInputTests
{
    [Theory]
    [InlineData("/api/queues/%2F/a%252F+b?x=/y", "queues|/|a%2F+b")]
    [InlineData("/api/queues/%2f/", "queues|/")]
    [InlineData("/api/exchanges/%2F//publish", "exchanges|/||publish")]
    [InlineData("http://host:1/api/queues/v/..", "queues|v|..")]
    [InlineData("/metrics", "")]
    [InlineData("/", "")]
    [InlineData("*", "")]
    public void Split_Target_DecodesEachSegmentOnce(string target, string expected) =>
        Assert.Equal(expected, string.Join('|', ManagementRoutes.Split(target)));

    [Theory]
    [InlineData("", "jobs-1 jobs-2 mail")]
    [InlineData("sort=messages", "jobs-2 mail jobs-1")]
    [InlineData("sort=messages&sort_reverse=true", "jobs-1 mail jobs-2")]
    [InlineData("name=mail", "jobs-1 jobs-2 mail")]
    [InlineData("page=1&name=OBS", "jobs-1 jobs-2")]
    [InlineData("page=2&page_size=2", "mail")]
    [InlineData("page=1&name=none", "")]
    [InlineData("page=1&use_regex=true&pagination=false&name=%5E(%3F!jobs-1)&page_size=100", "jobs-2 mail")]
    public void ListQuery_Parameters_SelectAndOrderTheItems(string query, string expected)
    {
        var body = List(query);
        var items = body as JsonArray ?? body["items"]!.AsArray();
        Assert.Equal(expected, string.Join(' ', items.Select(static item => (string?)item!["name"])));
    }

    [Fact]
    public void ListQuery_PageWithColumns_HasTheCountsThatKedaChecks() => Assert.Equal(
        """{"filtered_count":2,"item_count":1,"items":[{"messages":10}]"""
        + ""","page":1,"page_count":2,"page_size":1,"total_count":3}""",
        List("page=1&page_size=1&name=jobs&columns=messages,none.x").ToJsonString());

    [Theory]
    [InlineData("page=0")]
    [InlineData("page=2")]
    [InlineData("page=2147483647&page_size=500")]
    [InlineData("page=1&page_size=501")]
    [InlineData("page=1&use_regex=true&name=(")]
    public void ListQuery_BadParameters_AreRefused(string query) =>
        Assert.Equal(400, Assert.Throws<ManagementException>(() => List(query)).Status);

    [Theory]
    [InlineData("localhost:15672", true)]
    [InlineData("[::1]:15672", true)]
    [InlineData("a.mq.example.", true)]
    [InlineData("rebound.example:15672", false)]
    public void FindHostRefusal_Name_MustBeAllowed(string host, bool isAllowed)
    {
        var request = new DefaultHttpContext().Request;
        request.Headers.Host = host;
        Assert.Equal(isAllowed, BrowserRules.FindHostRefusal(request, ["localhost", "*.mq.example"]) is null);
    }

    [Fact]
    public void Read_MutatedMessage_RoundTripsOrIsABadRequest()
    {
        var valid = Encoding.UTF8.GetBytes("""
            {"routing_key":"k\ud83d\ude00","payload":"AA==","payload_encoding":"base64",
             "properties":{"priority":25,"timestamp":"7","headers":{"é":[1e30,null,{"b":false}]}}}
            """);
        var accepted = 0;
        for (var seed = 0; seed < 1_000; seed++)
        {
            var (random, bytes) = (new Random(seed), valid.ToArray());
            var replacement = seed % 2 == 0 ? (byte)random.Next(256) : valid[random.Next(valid.Length)];
            bytes[random.Next(bytes.Length)] = replacement;
            var error = Record.Exception(() =>
            {
                var headers = MessageJson.Read("", JsonBody.Parse(bytes)).Headers ?? [];
                var json = FieldJson.ToJson(FieldTable.Decode(headers.Encode())).ToJsonString();
                var reread = FieldJson.ToTable(JsonBody.Parse(Encoding.UTF8.GetBytes(json)).Element);
                Assert.Equal(json, FieldJson.ToJson(reread).ToJsonString());
                accepted++;
            });
            Assert.True(error is null or ManagementException { Status: 400 }, $"Seed {seed}: {error}");
        }

        Assert.InRange(accepted, 1, 999);
    }

    private static JsonNode List(string query)
    {
        var items = new[] { ("mail", 9), ("jobs-2", 0), ("jobs-1", 10) }
            .Select(static one => new JsonObject { ["name"] = one.Item1, ["messages"] = one.Item2 });
        var parameters = new QueryCollection(QueryHelpers.ParseQuery(query));
        return new ListQuery(parameters).Apply(ManagementReply.List(items)).Body!;
    }
}
