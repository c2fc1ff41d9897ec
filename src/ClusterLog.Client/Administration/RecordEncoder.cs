using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Administration;

/// <summary>The schema that a user chose for keys or values.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="Version">Null for the latest.</param>
/// <param name="Message">The Protobuf message; null for the first.</param>
internal sealed record SchemaChoice(string Subject, int? Version = null, string? Message = null);

/// <summary>Replaces JSON keys and values by their encoding, for the CLI, the HTTP API and the console.</summary>
internal sealed class RecordEncoder
{
    // Defaults can make a record far larger than its JSON. A call fails at the record that passes this.
    private const int ResultBytesMax = 64 << 20;

    private readonly SchemaAdmin _schemas;
    private readonly JsonPayload? _key;
    private readonly JsonPayload? _value;

    private RecordEncoder(SchemaAdmin schemas, JsonPayload? key, JsonPayload? value) =>
        (_schemas, _key, _value) = (schemas, key, value);

    /// <summary>Looks the schemas up once, so that all records get the same version.</summary>
    /// <exception cref="ClusterLogException">A subject or version does not exist.</exception>
    public static async Task<RecordEncoder> OpenAsync(
        SchemaAdmin schemas, SchemaChoice? key, SchemaChoice? value, CancellationToken cancellationToken)
    {
        return new(schemas, await FindAsync(key).ConfigureAwait(false), await FindAsync(value).ConfigureAwait(false));

        async Task<JsonPayload?> FindAsync(SchemaChoice? choice)
        {
            if (choice is null)
            {
                return null;
            }

            var found = await schemas.GetVersionAsync(
                choice.Subject, choice.Version ?? SubjectVersion.Latest, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            return new(ReadOnlyMemory<byte>.Empty)
            {
                Subject = found.Subject,
                Version = found.Version,
                MessageName = choice.Message,
            };
        }
    }

    /// <summary>Encodes records in place, up to the first that fails. Null keys and values stay null.</summary>
    /// <returns>The index of the record that failed and the reason, or null.</returns>
    public Task<(int Index, string Reason)?> EncodeAsync(
        IList<ProducerRecord> records, CancellationToken cancellationToken) =>
        EncodeAsync(records, messages: null, cancellationToken);

    /// <summary>The same, with each record's Protobuf messages. A chosen message overrides them.</summary>
    public async Task<(int Index, string Reason)?> EncodeAsync(
        IList<ProducerRecord> records,
        IReadOnlyList<(string? Key, string? Value)>? messages,
        CancellationToken cancellationToken)
    {
        var payloads = records.SelectMany((record, i) => new[]
        {
            With(_key, record.Key, messages?[i].Key), With(_value, record.Value, messages?[i].Value),
        });
        var results = await _schemas.EncodeUpToAsync(
            [.. payloads.OfType<JsonPayload>()], ResultBytesMax, cancellationToken).ConfigureAwait(false);
        for (int i = 0, next = 0; i < records.Count; i++)
        {
            var record = records[i];
            var key = _key is null || record.Key is null ? null : results[next++];
            var value = _value is null || record.Value is null ? null : results[next++];
            if ((Refusal("key", _key, key) ?? Refusal("value", _value, value)) is { } reason)
            {
                return (i, reason);
            }

            // A schema id in a header would override the new one at the start of the data.
            var headers = record.Headers?.Where(header => header.Name switch
            {
                SchemaPayload.KeyHeader => key is null,
                SchemaPayload.ValueHeader => value is null,
                _ => true,
            });
            records[i] = record with
            {
                Key = NullBytes.KeepEmpty(key?.Data) ?? record.Key,
                Value = value?.Data ?? record.Value,
                Headers = headers?.ToArray(),
            };
        }

        return null;
    }

    private static JsonPayload? With(JsonPayload? schema, ReadOnlyMemory<byte>? json, string? message) =>
        schema is not null && json is { } data
            ? schema with { Json = data, MessageName = schema.MessageName ?? message }
            : null;

    private static string? Refusal(string part, JsonPayload? schema, ConvertedPayload? result) =>
        result is null or { Error: ErrorCode.None }
            ? null
            : $"The {part} cannot be encoded with version {schema!.Version} of "
                + $"'{PrintableText.Shorten(schema.Subject)}'. {result.Message}";
}
