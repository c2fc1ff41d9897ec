using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;

namespace ClusterLog.Web.Api;

/// <summary>A topic as server-sent events. Each event's id resumes after its record. A slow reader slows the fetching.</summary>
internal sealed class RecordTail(ApiCall call, RecordCursor cursor, bool decode, JsonSerializerOptions json) : IResult
{
    public const string ContentType = "text/event-stream";

    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(15);

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = ContentType;
        response.Headers["X-Accel-Buffering"] = "no";
        try
        {
            // An id without data, so that a reader that reconnects before the first record misses none.
            await response.WriteAsync($"id: {cursor}\n\n", call.Aborted);
            await StreamAsync(response);
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            if (!httpContext.RequestAborted.IsCancellationRequested)
            {
                var problem = Problem.Of(error as ClusterLogException ?? SessionStore.Ended());
                await response.WriteAsync($"event: problem\ndata: {JsonSerializer.Serialize(problem, json)}\n\n", CancellationToken.None);
            }
        }
    }

    private async Task StreamAsync(HttpResponse response)
    {
        var source = call.Read(token => call.Client.ConsumeAsync(cursor.ToOptions(), token), decode, call.Aborted);
        await using var records = source.GetAsyncEnumerator(call.Aborted);
        while (await KeepAliveAsync(response, records.MoveNextAsync().AsTask()))
        {
            using var memory = call.Memory;
            memory.Hold(records.Current.TotalBytes);
            var record = new RecordJson(records.Current);
            cursor.Advance(record);
            await response.WriteAsync($"id: {cursor}\ndata: {JsonSerializer.Serialize(record, json)}\n\n", call.Aborted);
        }
    }

    // Returns only when the move has ended, because an enumerator cannot be disposed during one.
    private async Task<bool> KeepAliveAsync(HttpResponse response, Task<bool> moving)
    {
        while (true)
        {
            await ((Task)moving).WaitAsync(KeepAliveInterval, call.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (moving.IsCompleted)
            {
                return await moving;
            }

            await response.WriteAsync(": keep-alive\n\n", call.Aborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
