using System.Text;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Reads request bodies within a memory budget, and converts them to UTF-8 without replacing any character.</summary>
internal sealed class JsonBodies
{
    /// <summary>Maximum bytes of the bodies of all requests in progress. Further requests get 429.</summary>
    private static readonly MemoryShare Total = new(64 << 20, BytesMin: 32 << 20);

    private static readonly MemoryShare LargeTotal = new(64 << 20, BytesMin: 32 << 20);

    /// <summary>The default of Web.BodyBytesMax.</summary>
    private const int DefaultBodyBytesMax = 4 << 20;

    /// <summary>Room for the JSON around a large record.</summary>
    private const int EnvelopeBytes = 64 << 10;

    private readonly BodyBudget _memory = new(Total.Bytes);

    /// <summary>The same for the part of each body beyond the default size, so that small requests still fit.</summary>
    private readonly BodyBudget _largeMemory = new(LargeTotal.Bytes);

    /// <summary>Lets a body hold one record of this size in Base64, unless the operator has chosen a limit.</summary>
    public static void AllowRecord(HttpContext context, long recordBytes)
    {
        var limit = context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>();
        if (limit is { IsReadOnly: false, MaxRequestBodySize: DefaultBodyBytesMax })
        {
            limit.MaxRequestBodySize = Math.Max(DefaultBodyBytesMax, (recordBytes / 3 * 4) + EnvelopeBytes);
        }
    }

    /// <summary>Replaces the request's body. Its share of the budget is returned when the response is complete.</summary>
    public async Task ReadAsync(HttpContext context, IAcceptsMetadata? accepts)
    {
        var request = context.Request;
        var received = 0L;
        var body = await RequestBody.ReadAsync(context, bytes =>
        {
            received += bytes;
            Reserve(context, received > DefaultBodyBytesMax ? _largeMemory : _memory, bytes);
        });

        if (body.Length == 0 ? accepts is { IsOptional: false } : accepts is null)
        {
            throw new ArgumentException(accepts is null ? "This route takes no body." : "This route needs a JSON body. See /openapi/v1.json.");
        }

        if (body.Length > 0 && request.HasJsonContentType())
        {
            var json = ToUtf8(body.ToArray(), request.GetTypedHeaders().ContentType?.Charset.Value?.Trim('"'));
            var route = context.GetEndpoint()?.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName;
            JsonTokens.Check(json, hasPayloads: route is "produce" or "publishToChannel");
            request.Body = new MemoryStream(json);
            request.ContentType = "application/json";
        }
    }

    private static byte[] ToUtf8(byte[] body, string? charset)
    {
        // JSON starts with an ASCII character, so zero bytes show the encoding even without a byte order mark.
        var name = body switch
        {
            [0xEF, 0xBB, 0xBF, ..] => "utf-8",
            [0xFF, 0xFE, 0, 0, ..] or [_, 0, 0, 0, ..] => "utf-32",
            [0xFF, 0xFE, ..] or [_, 0, ..] => "utf-16",
            [0xFE, 0xFF, ..] or [0, ..] => "utf-16BE",
            _ => charset?.ToLowerInvariant() is null or "utf8" ? "utf-8" : charset,
        };
        try
        {
            return name == "utf-8" && System.Text.Unicode.Utf8.IsValid(body)
                ? body
                : Encoding.Convert(Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback), Encoding.UTF8, body);
        }
        catch (DecoderFallbackException error)
        {
            throw new ArgumentException($"The body is not valid {name} at byte {error.Index}. Send UTF-8, with binary data in the Base64 fields.");
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new BadHttpRequestException(
                $"The charset '{PrintableText.Shorten(name)}' is not supported. Send UTF-8.",
                StatusCodes.Status415UnsupportedMediaType);
        }
    }

    private static void Reserve(HttpContext context, BodyBudget memory, int bytes)
    {
        if (!memory.TryReserve(context, bytes))
        {
            throw new ClusterLogException(
                ErrorCode.TooManyRequests, $"Requests in progress hold {Total.Bytes >> 20} MiB of bodies.");
        }
    }
}
