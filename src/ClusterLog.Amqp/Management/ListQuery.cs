using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ClusterLog.Protocol.Patterns;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Amqp.Management;

/// <summary>Applies RabbitMQ's query parameters for columns, order, names and pages to a reply.</summary>
internal sealed class ListQuery(IQueryCollection query)
{
    public const int PageSizeMax = 500;
    public const int PatternLengthMax = 1_000;

    private const int PageSizeDefault = 100;
    private const int SortKeysMax = 8;

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    private static readonly Comparer<JsonNode?> ByValue = Comparer<JsonNode?>.Create(static (a, b) =>
        (NumberOf(a), NumberOf(b)) is ({ } x, { } y)
            ? x.CompareTo(y)
            : string.CompareOrdinal(a?.ToString(), b?.ToString()));

    private readonly string[][] _columns = PathsOf(query["columns"]);

    public ManagementReply Apply(ManagementReply reply) => reply switch
    {
        { Items: { } items } when query.ContainsKey("page") => ManagementReply.Json(Page([.. Sort(items)])),
        { Items: { } items } => ManagementReply.Json(ToArray(Sort(items))),
        { Status: 200, Body: JsonObject item } => reply with { Body = Select(item) },
        _ => reply,
    };

    /// <summary>As in RabbitMQ, the name filter applies only together with a page.</summary>
    private JsonObject Page(List<JsonObject> all)
    {
        var (page, size) = (Number("page", 1, int.MaxValue), Number("page_size", PageSizeDefault, PageSizeMax));
        var matches = Filter(all, query["name"].ToString());
        var pages = (matches.Count + size - 1) / size;
        if (page > Math.Max(1, pages))
        {
            throw new ManagementException(
                400, "page_out_of_range", $"Page out of range, page: {page} page size: {size}, len: {matches.Count}");
        }

        var items = ToArray(matches.Skip((page - 1) * size).Take(size));
        return new()
        {
            ["filtered_count"] = matches.Count,
            ["item_count"] = items.Count,
            ["items"] = items,
            ["page"] = page,
            ["page_count"] = pages,
            ["page_size"] = size,
            ["total_count"] = all.Count,
        };
    }

    private int Number(string name, int fallback, int max) => !query.TryGetValue(name, out var text) ? fallback
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            && value > 0 && value <= max ? value
            : throw new ManagementException(400, "invalid_pagination_parameters", $"'{name}' must be from 1 to {max}");

    private List<JsonObject> Filter(List<JsonObject> items, string name)
    {
        if (query["use_regex"] != "true")
        {
            return items.FindAll(item => $"{item["name"]}".Contains(name, StringComparison.OrdinalIgnoreCase));
        }

        if (name.Length > PatternLengthMax)
        {
            throw ManagementException.BadRequest($"a regular expression has at most {PatternLengthMax} characters");
        }

        try
        {
            // Patterns that exclude queues use lookahead, which the linear engine lacks.
            var isMatch = new BoundedRegex(name, RegexOptions.IgnoreCase, MatchTimeout).StartList(TimeProvider.System);
            return items.FindAll(item => isMatch($"{item["name"]}"));
        }
        catch (RegexMatchTimeoutException)
        {
            throw ManagementException.BadRequest("the regular expression took more than a second, or too much memory");
        }
        catch (ArgumentException error)
        {
            throw ManagementException.BadRequest($"invalid regular expression: {error.Message}");
        }
    }

    private IEnumerable<JsonObject> Sort(IEnumerable<JsonObject> items)
    {
        // Stable sorts, with the most significant key last.
        var sorted = PathsOf(query["sort"]).Take(SortKeysMax).Concat([["vhost"], ["name"]]).Reverse().Aggregate(
            items, static (list, path) => list.OrderBy(item => Find(item, path), ByValue));
        return query["sort_reverse"] == "true" ? sorted.Reverse() : sorted;
    }

    private JsonArray ToArray(IEnumerable<JsonObject> items) => new([.. items.Select(Select)]);

    private JsonObject Select(JsonObject item) => _columns.Length == 0 ? item : Select(item, _columns);

    private static JsonObject Select(JsonObject item, string[][] columns)
    {
        var selected = new JsonObject();
        foreach (var (name, value) in item)
        {
            string[][] rests = [.. columns.Where(path => path[0] == name).Select(static path => path[1..])];
            if (Array.Exists(rests, static rest => rest.Length == 0))
            {
                selected[name] = value?.DeepClone();
            }
            else if (rests.Length > 0 && value is JsonObject child)
            {
                selected[name] = Select(child, rests);
            }
        }

        return selected;
    }

    private static JsonNode? Find(JsonObject item, string[] path) =>
        path.Aggregate((JsonNode?)item, static (node, name) => (node as JsonObject)?[name]);

    private static double? NumberOf(JsonNode? node) => node?.GetValueKind() == JsonValueKind.Number
        ? double.Parse(node.ToJsonString(), CultureInfo.InvariantCulture)
        : null;

    private static string[][] PathsOf(string? list) =>
        [.. (list ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(static path => path.Split('.'))];
}
