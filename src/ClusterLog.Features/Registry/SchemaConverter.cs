using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Schemas;

namespace ClusterLog.Features.Registry;

/// <summary>
/// Decodes keys and values to JSON and encodes them, for clients that have no schema library. A response ends early
/// when it is large or has taken long, and the client sends the rest again.
/// </summary>
internal sealed class SchemaConverter(SchemaCalls calls)
{
    private const int ResponseBytes = 1 << 20;

    /// <summary>Avro wraps each value of a union in an object, and each level of a payload can have one.</summary>
    private const int JsonDepthMax = 4 * SchemaLimits.PayloadDepthMax;

    private static readonly TimeSpan BatchTimeMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Leaves non-ASCII text readable. Whoever puts the JSON into a page escapes it there.</summary>
    public static JsonWriterOptions JsonOptions => new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public async Task<List<ConvertedPayload>> DecodeAsync(ServiceRequest request, IReadOnlyList<SchemaPayload> payloads)
    {
        request.Weigh(payloads.Sum(static one => (long)one.Data.Length + one.Header.Length));
        var (access, store) = (new SubjectAccess(request), calls.Local);
        var isKnown = await calls.RunAsync(request, () => payloads.All(payload => IsKnown(access, store, payload)));

        // Without a controller, only the payloads with unknown ids fail.
        var isCurrent = isKnown || await calls.Services.MetadataBarrier.TryPassAsync();
        store = isKnown ? store : calls.Local;
        return await ConvertAsync(request, payloads, Find, Decode);

        StoredVersion Find(SchemaPayload payload) =>
            !SchemaFrame.TryRead(payload.Data.Span, payload.Header.Span, out var frame)
                ? throw new BrokerException(ErrorCode.InvalidArgument, "The data has no schema id.")
            : isCurrent || store.Find(frame) is not null ? SchemaCalls.FindSchema(access, store, frame.Id, frame.Guid)
            : throw new BrokerException(
                ErrorCode.MetadataNotAvailable, "This broker does not know the schema, and there is no controller.");
    }

    public async Task<List<ConvertedPayload>> EncodeAsync(ServiceRequest request, IReadOnlyList<JsonPayload> payloads)
    {
        request.Weigh(payloads.Sum(static one => (long)one.Json.Length));
        var (access, store) = (new SubjectAccess(request), await calls.ReadAsync());
        return await ConvertAsync(request, payloads, Find, Encode);

        StoredVersion Find(JsonPayload payload) => payload.SchemaId != 0
            ? SchemaCalls.FindSchema(access, store, payload.SchemaId, Guid.Empty)
            : SchemaCalls.FindVersion(
                store, access.Resolve(store, payload.Subject, AclOperation.Read), payload.Version,
                includesDeleted: false);
    }

    private static bool IsKnown(SubjectAccess access, SchemaStore store, SchemaPayload payload) =>
        !SchemaFrame.TryRead(payload.Data.Span, payload.Header.Span, out var frame)
        || (store.Find(frame) is { } schema && store.VersionsOf(schema.Id).Any(one => access.CanRead(one.Subject)));

    /// <summary>Returns the name of the Protobuf message.</summary>
    private string? Decode(SchemaPayload payload, StoredSchema schema, IBufferWriter<byte> output)
    {
        _ = SchemaFrame.TryRead(payload.Data.Span, payload.Header.Span, out var frame);
        using var writer = new Utf8JsonWriter(output, JsonOptions);
        var parsed = calls.Services.ParsedSchemas().Get(schema);
        parsed.Decode(frame.GetPayload(), writer);
        return schema.Format == SchemaFormat.Protobuf ? parsed.FindRecordName(frame.GetPayload()) : null;
    }

    private string? Encode(JsonPayload payload, StoredSchema schema, IBufferWriter<byte> output)
    {
        using var json = JsonDocument.Parse(payload.Json, new() { MaxDepth = JsonDepthMax });
        SchemaFrame.WritePrefix(output, schema.Id);
        calls.Services.ParsedSchemas().Get(schema).Encode(json.RootElement, payload.MessageName, output);
        return null;
    }

    private Task<List<ConvertedPayload>> ConvertAsync<T>(
        ServiceRequest request,
        IReadOnlyList<T> payloads,
        Func<T, StoredVersion> find,
        Func<T, StoredSchema, IBufferWriter<byte>, string?> convert) => calls.RunAsync(request, () =>
        {
            if (request.Access.Mode == AuthorizationMode.Enforce)
            {
                calls.Services.RequireCaughtUp();
            }

            var (results, bytes, time) = (new List<ConvertedPayload>(), 0L, calls.Services.Time);
            var started = time.GetTimestamp();

            // The last result may follow almost a full response.
            var resultBytesMax = Math.Clamp(
                request.Caller.BatchBytesMax - (2 * ResponseBytes), ResponseBytes, ProtocolLimits.LargeRecordBytesMax);
            while (results.Count < payloads.Count
                && (results.Count == 0 || (bytes < ResponseBytes && time.GetElapsedTime(started) < BatchTimeMax)))
            {
                var result = Convert(payloads[results.Count], find, convert, resultBytesMax);
                results.Add(result);
                bytes += result.Data.Length + result.Message.Length + result.Subject.Length;
                bytes += result.MessageName?.Length ?? 0;
            }

            request.HoldRecords(bytes);
            return results;
        });

    private static ConvertedPayload Convert<T>(
        T payload,
        Func<T, StoredVersion> find,
        Func<T, StoredSchema, IBufferWriter<byte>, string?> convert,
        int bytesMax)
    {
        var result = new ConvertedPayload(ErrorCode.None, "");
        try
        {
            var (subject, number, schema, _) = find(payload);
            result = result with { SchemaId = schema.Id, Format = schema.Format, Subject = subject, Version = number };
            var output = new ArrayBufferWriter<byte>();
            var messageName = convert(payload, schema, output);
            return output.WrittenCount <= bytesMax
                ? result with { Data = output.WrittenSpan.ToArray(), MessageName = messageName }
                : Fail(
                    ErrorCode.RecordTooLarge, $"The result has {output.WrittenCount} bytes; the limit is {bytesMax}.");
        }
        catch (BrokerException error)
        {
            return Fail(error.Code, error.Message);
        }
        catch (SchemaException error)
        {
            return Fail(
                ErrorCode.InvalidArgument, $"The data does not match schema {result.SchemaId}: {error.Message}");
        }
        catch (JsonException error)
        {
            return Fail(ErrorCode.InvalidArgument, $"The data is not valid JSON: {error.Message}");
        }

        ConvertedPayload Fail(ErrorCode code, string message) =>
            result with { Error = code, Message = PrintableText.ForError(message) };
    }
}
