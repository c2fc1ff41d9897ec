using System.Net.Http.Headers;
using System.Text.Json.Nodes;

namespace ClusterLog.Gateways.Tests.Web.Clusters;

internal sealed record Reply(string Request, int Status, string Text, HttpResponseHeaders Headers, string? ContentType)
{
    /// <summary>The values at a path such as "items/value", joined by commas. Arrays are flattened.</summary>
    public string this[string path] => string.Join(',', path.Split('/').Aggregate(
        (IEnumerable<JsonNode?>)[JsonNode.Parse(Text)],
        static (nodes, name) => nodes.SelectMany(node => node?[name] is JsonArray array ? array.ToArray() : [node?[name]])).Select(static node => $"{node ?? "null"}"));

    public Reply Has(string path, string expected)
    {
        Assert.True(this[path] == expected, $"Expected {path} to be {expected}, not {this[path]}, in {this}");
        return this;
    }

    public Reply IsProblem(int status, string code)
    {
        Assert.True(Status == status && ContentType == "application/problem+json", $"Expected a problem with status {status}: {this}");
        Assert.True(status != 429 || Headers.RetryAfter?.Delta > TimeSpan.Zero, "429 needs Retry-After.");
        return Has("code", code);
    }

    public override string ToString() => $"{Request}: {Status} {Text}";
}
