using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Web.Records;

namespace ClusterLog.Web.Api;

/// <summary>Streams the matches, partition by partition. A slow reader slows the search.</summary>
internal sealed class SearchResult(
    ApiCall call, TopicReader reader, OffsetSpan[] spans, RecordFilter filter, JsonSerializerOptions json) : IResult
{
    public const string JsonLines = "application/x-ndjson";

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    private readonly long _total = spans.Sum(static span => span.Length);
    private long _searched;
    private long _found;
    private long _reportedAt = call.Time.GetTimestamp();

    public required string FileName { get; init; }

    public required bool IsCsv { get; init; }

    public required int Limit { get; init; }

    public required bool ReportsProgress { get; init; }

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = IsCsv ? "text/csv; charset=utf-8" : JsonLines;
        response.Headers.ContentDisposition = $"attachment; filename=\"{FileName}\"";
        try
        {
            await response.WriteAsync(IsCsv ? RecordCsv.Header : "", call.Aborted);
            foreach (var span in spans)
            {
                await SearchAsync(response, span);
            }

            await ReportAsync(response);
        }
        catch (Exception error)
            when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            if (ReportsProgress && error is ClusterLogException)
            {
                await response.WriteAsync(LineOf(new { Problem = Problem.Of(error) }), CancellationToken.None);
                return;
            }

            // A normal end would pass a part of the result off as all of it.
            httpContext.Abort();
        }
    }

    private async Task SearchAsync(HttpResponse response, OffsetSpan span)
    {
        if (span.Length == 0 || _found == Limit)
        {
            return;
        }

        var before = _searched;
        await foreach (var record in reader.ReadDecodedAsync(span, call.Aborted))
        {
            _searched = before + record.Record.Offset.Value + 1 - span.Start;
            if (filter.MatchesDecoded(record))
            {
                using var memory = call.Memory;
                memory.Hold(record.TotalBytes);
                var line = IsCsv ? RecordCsv.Row(record.Readable) : LineOf(new RecordJson(record));
                await response.WriteAsync(line, call.Aborted);
                if (++_found == Limit)
                {
                    return;
                }
            }

            if (call.Time.GetElapsedTime(_reportedAt) >= ProgressInterval)
            {
                await ReportAsync(response);
            }
        }

        _searched = before + span.Length;
    }

    private Task ReportAsync(HttpResponse response)
    {
        _reportedAt = call.Time.GetTimestamp();
        var line = new { Progress = new { Searched = _searched, Total = _total, Found = _found } };
        return ReportsProgress ? response.WriteAsync(LineOf(line), call.Aborted) : Task.CompletedTask;
    }

    private string LineOf<T>(T value) => JsonSerializer.Serialize(value, json) + "\n";
}
