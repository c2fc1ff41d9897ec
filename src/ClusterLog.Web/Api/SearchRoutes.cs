using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Web.Records;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Options;

namespace ClusterLog.Web.Api;

/// <summary>Searches a topic to its end.</summary>
internal static class SearchRoutes
{
    /// <summary>The console's copy of the route is outside the API, which does not accept its cookie.</summary>
    public const string DownloadRoot = WebOptions.DownloadRoot;

    private const string Pattern = "/topics/{topic}/search";

    public static void Map(IEndpointRouteBuilder api) => api.MapGet(Pattern, SearchAsync)
        .WithTags("Records")
        .Named("search", "Stream the records that match a condition, as JSON Lines or CSV")
        .Produces<RecordJson>(contentType: SearchResult.JsonLines);

    public static void MapDownload(IEndpointRouteBuilder routes) => routes.MapGet(DownloadRoot + Pattern, SearchAsync);

    private static async Task<SearchResult> SearchAsync(
        ApiCall call,
        IOptions<JsonOptions> json,
        string topic,
        string? where,
        string? key,
        string? header,
        string? text,
        string? type,
        int? partition,
        string from = "earliest",
        string format = "jsonl",
        int limit = int.MaxValue,
        bool progress = false)
    {
        if (format is not ("jsonl" or "csv") || (format == "csv" && progress))
        {
            throw new ArgumentException("format must be jsonl or csv, and progress needs jsonl.");
        }

        RecordFilter filter;
        try
        {
            filter = new(key, header, text, where, type);
        }
        catch (FormatException error)
        {
            throw new ArgumentException($"where: the {error.Message}.", error);
        }

        var start = call.Position(from);
        var found = await call.Admin.DescribeTopicAsync(topic, call.Aborted);
        var first = Require.Range(partition ?? 0, 0, found.Partitions.Count - 1, nameof(partition));
        await RecordCursor.CheckAccessAsync(call.Client, new(topic, first), call.Aborted);
        var spans = TopicReader.SpansOf(found, partition);
        if (spans.Length < (partition is null ? found.Partitions.Count : 1))
        {
            throw new ClusterLogException(ErrorCode.LeaderNotAvailable, $"A partition of '{topic}' has no leader.");
        }

        var held = await TopicReader.FindHeldAsync(call.Admin, topic, spans, call.Aborted);
        var reader = new TopicReader(call.Client, call.Memory, topic, found.Id);
        spans = await reader.FromAsync(spans, start, call.Aborted);
        return new(call, reader, spans, filter, json.Value.SerializerOptions)
        {
            FileName = $"{topic}.{format}",
            Held = held,
            IsCsv = format == "csv",
            Limit = Require.Range(limit, 1, int.MaxValue, nameof(limit)),
            ReportsProgress = progress,
        };
    }
}
