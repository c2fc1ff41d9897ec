using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Text;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.SchemaRegistry.Wire;

/// <summary>Writes results and errors, in the media type that the client accepts.</summary>
internal static class ReplyWriter
{
    /// <summary>Responses up to this size are not counted in the memory budget, and are sent in one piece.</summary>
    private const int SmallBytesMax = 64 << 10;

    /// <summary>About what a listing holds while it is sent: one page from the broker, as UTF-16.</summary>
    private const int ListingBytes = 2 << 20;

    /// <summary>In order of preference.</summary>
    private static readonly string[] MediaTypes =
        ["application/vnd.schemaregistry.v1+json", "application/vnd.schemaregistry+json", "application/json"];

    /// <summary>Escapes control characters, but not letters. The response is never taken for HTML.</summary>
    private static readonly JsonSerializerOptions Json =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = 2 * RequestJson.DepthMax };

    /// <param name="context">The request.</param>
    /// <param name="reply">Its result.</param>
    /// <param name="reserve">Counts memory until the response ends, or throws.</param>
    public static Task WriteAsync(HttpContext context, RegistryReply reply, Action<int> reserve)
    {
        if (reply.Items is { } items)
        {
            reserve(ListingBytes);
            return StreamAsync(context, items);
        }

        var body = reply.Text is { } text
            ? Encoding.UTF8.GetBytes(text)
            : JsonSerializer.SerializeToUtf8Bytes(reply.Json, Json);
        if (body.Length > SmallBytesMax)
        {
            reserve(body.Length);
        }

        return SendAsync(context, body);
    }

    public static Task WriteErrorAsync(HttpContext context, RegistryException error)
    {
        var (response, headers) = (context.Response, context.Response.Headers);
        if (response.HasStarted)
        {
            // The client must not take a part of a listing for all of it.
            context.Abort();
            return Task.CompletedTask;
        }

        response.StatusCode = error.Status;
        headers.Allow = error.Allow;
        switch (error.Status)
        {
            case 401:
                headers.WWWAuthenticate = "Basic realm=\"Schema Registry\", charset=\"UTF-8\"";
                break;
            case 408 or 413:
                headers.Connection = "close";
                break;
            case 429 or 503:
                var seconds = Math.Max(1, Math.Ceiling(error.RetryAfter.TotalSeconds));
                headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
                break;
        }

        var body = new JsonObject { ["error_code"] = error.Code, ["message"] = PrintableText.ForError(error.Message) };
        return SendAsync(context, JsonSerializer.SerializeToUtf8Bytes(body, Json));
    }

    private static async Task SendAsync(HttpContext context, ReadOnlyMemory<byte> body)
    {
        SetHeaders(context);
        context.Response.ContentLength = body.Length;
        await context.Response.BodyWriter.WriteAsync(body, context.RequestAborted);
    }

    private static async Task StreamAsync(HttpContext context, IAsyncEnumerable<JsonNode> items)
    {
        var buffer = new ArrayBufferWriter<byte>();
        await using var json = new Utf8JsonWriter(buffer, new() { Encoder = Json.Encoder });
        SetHeaders(context);
        json.WriteStartArray();
        await foreach (var item in items)
        {
            item.WriteTo(json);
            await json.FlushAsync(context.RequestAborted);
            if (buffer.WrittenCount > SmallBytesMax)
            {
                await context.Response.BodyWriter.WriteAsync(buffer.WrittenMemory, context.RequestAborted);
                buffer.ResetWrittenCount();
            }
        }

        json.WriteEndArray();
        await json.FlushAsync(context.RequestAborted);
        await context.Response.BodyWriter.WriteAsync(buffer.WrittenMemory, context.RequestAborted);
    }

    private static void SetHeaders(HttpContext context)
    {
        var (accept, headers) = (context.Request.Headers.Accept.ToString(), context.Response.Headers);
        headers.ContentType =
            Array.Find(MediaTypes, type => accept.Contains(type, StringComparison.OrdinalIgnoreCase)) ?? MediaTypes[0];
        headers.CacheControl = "no-store";
        headers.XContentTypeOptions = "nosniff";
        headers.ContentSecurityPolicy = "default-src 'none'; frame-ancestors 'none'";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
    }
}
