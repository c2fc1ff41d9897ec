using System.Buffers.Text;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Options;

namespace ClusterLog.Web.Api;

/// <summary>Produce, fetch, tail and get by key.</summary>
internal static class RecordRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var topic = api.MapGroup("/topics/{topic}").WithTags("Records");
        topic.MapPost("/records", ProduceAsync).Named("produce", "Produce records and wait for their commit").Produces<BatchResponse<Produced>>();
        topic.MapGet("/records", FetchAsync).SendsRecords()
            .Named("fetch", "Fetch records from a position or cursor");
        topic.MapGet("/tail", TailAsync).Named("tail", "Stream records as server-sent events; Last-Event-ID resumes")
            .Produces<RecordJson>(contentType: RecordTail.ContentType);
        topic.MapGet("/latest", GetAsync).SendsRecords()
            .Named("getByKey", "Get the latest record of a key in a compacted topic").Produces<RecordJson>();
    }

    private static async Task<IResult> ProduceAsync(ApiCall call, string topic, ProduceBody body)
    {
        var key = body.KeySchema?.ToChoice(topic + TopicSubjects.KeySuffix, "keySchema");
        var value = body.ValueSchema?.ToChoice(topic + TopicSubjects.ValueSuffix, "valueSchema");
        var records = Require.Items(body.Records, "records")
            .Select((record, i) => record.ToRecord(topic, $"records[{i}]", key is not null, value is not null))
            .ToList();

        // Once, instead of once per record.
        await call.Client.RequireTopicAsync(topic, call.Aborted);
        if ((key ?? value) is not null)
        {
            var encoder = await RecordEncoder.OpenAsync(call.Admin.Schemas, key, value, call.Aborted);
            if (await encoder.EncodeAsync(records, call.Aborted) is var (index, reason))
            {
                throw new ArgumentException($"records[{index}]: {reason}");
            }
        }

        var results = await Task.WhenAll(records.ConvertAll(record => SendAsync(call, record)));
        return new BatchResponse<Produced>(results).ToResult(static result => result.Error);
    }

    private static async Task<Produced> SendAsync(ApiCall call, ProducerRecord record)
    {
        try
        {
            var report = await call.Lease.Producer.ProduceAsync(record, call.Aborted);
            return new(report.Partition.Partition, report.Offset.Value, report.IsDuplicate, null);
        }
        catch (Exception error) when (Problem.Of(error) is { } problem)
        {
            return new(null, null, false, problem);
        }
    }

    private static async Task<Page<RecordJson>> FetchAsync(
        ApiCall call,
        string topic,
        int? partition,
        string? cursor,
        int? limit,
        string from = "earliest",
        int waitMs = 0,
        bool decode = false)
    {
        var (count, wait) = (Require.Limit(limit), Require.WaitTime(waitMs));
        var position = await RecordCursor.OpenAsync(call, topic, partition, call.Position(from), cursor);

        // Only the read is repeated for lack of memory. Opening "latest" again would skip the records that had no room.
        var records = await call.Memory.RunAsync(
            () => ReadOrWaitAsync(call, topic, position, count, decode, wait), call.Aborted);
        (records ?? throw new ClusterLogException(ErrorCode.LeaderNotAvailable, $"A partition of '{topic}' did not answer in time."))
            .ForEach(position.Advance);
        return new(records, position.ToString());
    }

    private static async Task<List<RecordJson>?> ReadOrWaitAsync(
        ApiCall call, string topic, RecordCursor position, int limit, bool decode, TimeSpan wait)
    {
        var records = await ReadAvailableAsync(call, topic, position, limit, decode);
        if (records is [] && wait > TimeSpan.Zero && !call.Memory.HasReservation
            && await ReadAsync(call, position.ToOptions(), 1, decode, wait) is { } first)
        {
            return await ReadAvailableAsync(call, topic, position, limit, decode) ?? first;
        }

        return records;
    }

    // In random order: each request has a new consumer, so a backlog in the first partition would starve the others.
    private static async Task<List<RecordJson>?> ReadAvailableAsync(
        ApiCall call, string topic, RecordCursor position, int limit, bool decode)
    {
        var options = position.ToOptions();
        var partitions = options.Partitions ?? await call.Client.GetShuffledPartitionsAsync(topic, call.Aborted);
        options = options with { UntilEnd = true, Partitions = partitions, LeavesWaitingChildren = true };
        return await ReadAsync(call, options, limit, decode, call.Client.Options.RequestTimeout);
    }

    /// <summary>Null if the time is up before the first record.</summary>
    private static async Task<List<RecordJson>?> ReadAsync(
        ApiCall call, ConsumeOptions options, int limit, bool decode, TimeSpan time)
    {
        using var timeout = new CancellationTokenSource(time, call.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, call.Aborted);
        List<RecordJson> records = [];
        try
        {
            await RecordJson.FillAsync(call, records, call.Consume(options, decode, either.Token), limit);
            return records;
        }
        catch (OperationCanceledException) when (!call.Aborted.IsCancellationRequested)
        {
            return records.Count > 0 ? records : null;
        }
    }

    private static async Task<RecordTail> TailAsync(
        ApiCall call,
        HttpRequest request,
        IOptions<JsonOptions> json,
        string topic,
        int? partition,
        string? cursor,
        string from = "latest",
        bool decode = false)
    {
        cursor = $"{request.Headers["Last-Event-ID"]}" is { Length: > 0 } last ? last : cursor;
        var position = await RecordCursor.OpenAsync(call, topic, partition, call.Position(from), cursor);
        return new(call, position, decode, json.Value.SerializerOptions);
    }

    private static async Task<IResult> GetAsync(
        ApiCall call, string topic, string? key, string? keyBase64, bool decode = false)
    {
        // An unescaped "+" arrives as a space, which Base64 decoders skip.
        var binary = keyBase64?.Replace(' ', '+') is not { } text ? null
            : Base64.IsValid(text) ? Convert.FromBase64String(text) : throw new ArgumentException("keyBase64 is not Base64.");
        var bytes = NewRecord.BytesOf(key, binary, nameof(key)) ?? throw new ArgumentException("Give the query parameter key or keyBase64.");
        var found = await call.Client.GetAsync(topic, bytes, call.Aborted);
        call.Memory.Take(found?.PayloadBytes ?? 0);
        return found is { } record
            ? new RecordsResult(call.Memory, (await call.ToJsonAsync([record], decode))[0])
            : new Problem(StatusCodes.Status404NotFound, "UnknownKey", $"Topic '{topic}' has no record with this key.");
    }

    internal sealed record ProduceBody(
        NewRecord[] Records, SchemaSelector? KeySchema = null, SchemaSelector? ValueSchema = null);

    internal sealed record Produced(int? Partition, long? Offset, bool IsDuplicate, Problem? Error);
}
