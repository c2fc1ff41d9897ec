using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Client.Managing;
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

    /// <summary>What open transactions keep from the search.</summary>
    public required IReadOnlyList<HeldOffsets> Held { get; init; }

    public required bool IsCsv { get; init; }

    public required int Limit { get; init; }

    public required bool ReportsProgress { get; init; }

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = IsCsv ? "text/csv; charset=utf-8" : JsonLines;
        response.Headers.ContentDisposition = $"attachment; filename=\"{FileName}\"";
        if (HeldOffsets.Warning(Held) is { } warning)
        {
            response.Headers.Warning = $"299 - \"{warning}\"";
        }

        var output = new RecordOutput(response.BodyWriter, call.Memory, call.Aborted);
        try
        {
            await response.WriteAsync(IsCsv ? RecordCsv.Header : "", call.Aborted);
            foreach (var span in spans)
            {
                await SearchAsync(output, span);
            }

            await TryReportAsync(output);
            await output.WaitForClientAsync();
        }
        catch (Exception error)
            when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            if (ReportsProgress && error is ClusterLogException && output.CanReportError)
            {
                var line = JsonSerializer.Serialize(new { Problem = Problem.Of(error) }, json) + "\n";
                await response.WriteAsync(line, CancellationToken.None);
                return;
            }

            // A normal end would pass a part of the result off as all of it.
            httpContext.Abort();
        }
    }

    private async Task SearchAsync(RecordOutput output, OffsetSpan span)
    {
        var rest = span;
        while (rest.Length > 0 && _found < Limit)
        {
            rest = await SearchUntilPausedAsync(output, rest);
            await output.WaitForClientAsync();
        }
    }

    /// <summary>Returns what is left of the span. Its records are no longer in memory then.</summary>
    private async Task<OffsetSpan> SearchUntilPausedAsync(RecordOutput output, OffsetSpan span)
    {
        var before = _searched;
        await foreach (var record in reader.ReadDecodedAsync(span, call.Aborted))
        {
            var offset = record.Record.Offset.Value;
            var keepsPace = !filter.MatchesDecoded(record) || await TrySendAsync(output, record);
            var next = !keepsPace && output.IsInsideEntry ? offset : offset + 1;
            _searched = before + next - span.Start;
            if (!keepsPace || _found == Limit)
            {
                return span with { Start = next };
            }

            output.RequireWholeEntry();
            if (call.Time.GetElapsedTime(_reportedAt) >= ProgressInterval && !await TryReportAsync(output))
            {
                return span with { Start = next };
            }
        }

        output.RequireWholeEntry();
        _searched = before + span.Length;
        return span with { Start = span.End };
    }

    private async ValueTask<bool> TrySendAsync(RecordOutput output, DecodedRecord record)
    {
        if (IsCsv)
        {
            RecordCsv.AppendRow(output.Text, record.Readable);
        }
        else
        {
            AppendLine(output.Text, new RecordJson(record));
        }

        var keepsPace = await output.TrySendAsync();
        if (!output.IsInsideEntry)
        {
            _found++;
        }

        return keepsPace;
    }

    private async ValueTask<bool> TryReportAsync(RecordOutput output)
    {
        _reportedAt = call.Time.GetTimestamp();
        if (!ReportsProgress)
        {
            return true;
        }

        var heldBack = Held.Sum(static range => range.End - range.Start);
        var progress = new { Searched = _searched, Total = _total, Found = _found, HeldBack = heldBack };
        AppendLine(output.Text, new { Progress = progress });
        return await output.TrySendAsync();
    }

    private void AppendLine(ResponseText text, object value)
    {
        text.AppendJson(value, json);
        text.Append("\n");
    }
}
