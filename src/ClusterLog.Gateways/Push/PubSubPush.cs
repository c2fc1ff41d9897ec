using System.Buffers;
using System.Collections.Frozen;
using System.Globalization;
using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Gateways.Messages;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Gateways.Push;

/// <summary>Turns a subscription's records into the push requests of Google Pub/Sub.</summary>
internal sealed class PubSubPush(string subscription, PubSubNames names, ILocalBroker broker, TopicLineage lineage)
{
    /// <summary>
    /// An attribute must not change the request's framing, routing or credentials, nor pose as metadata.
    /// </summary>
    private static readonly FrozenSet<string> ReservedHeaders = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "Authorization", "Connection", "Cookie", "Expect", "Forwarded", "Host", "Keep-Alive", "TE", "Trailer",
        "Transfer-Encoding", "Upgrade", "User-Agent", "Via");

    private static readonly string[] ReservedPrefixes =
        ["clusterlog-", "content-", "proxy-", "webhook-", "x-forwarded-", "x-goog-", "x-http-method"];

    private readonly (string Project, string Id) _name = names.Show(subscription);

    private string FullName => $"projects/{_name.Project}/subscriptions/{_name.Id}";

    /// <summary>The record whose value is the body of the request.</summary>
    public LeasedRecord Wrap(LeasedRecord leased, PushFormat format) => format != PushFormat.PubSub
        ? leased
        : leased with
        {
            Record = leased.Record with
            {
                Value = CreateEnvelope(leased),
                Headers = [RecordHeader.Text("content-type", "application/json")],
            },
        };

    public void AddHeaders(HttpRequestMessage request, ConsumedRecord record)
    {
        Add("x-goog-pubsub-subscription-name", FullName);
        Add("x-goog-pubsub-message-id", PubSubView.IdOf(record, lineage));
        Add("x-goog-pubsub-publish-time", TimeOf(record));
        if (record.Key is { IsEmpty: false } key)
        {
            Add("x-goog-pubsub-ordering-key", PubSubView.ToText(key));
        }

        foreach (var (name, value) in AttributesOf(record).Where(static one => !IsReserved(one.Key)))
        {
            request.Headers.TryAddWithoutValidation(name, PercentEncoding.Escape(value));
        }

        void Add(string name, string value) => request.Headers.Add(name, PercentEncoding.Escape(value));
    }

    private static bool IsReserved(string name) => ReservedHeaders.Contains(name)
        || Array.Exists(ReservedPrefixes, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static string TimeOf(ConsumedRecord record) =>
        record.Timestamp.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    private Dictionary<string, string> AttributesOf(ConsumedRecord record)
    {
        Dictionary<string, string> attributes = [];
        PubSubView.AddAttributes(record, names, attributes);
        return attributes;
    }

    private ReadOnlyMemory<byte> CreateEnvelope(LeasedRecord leased)
    {
        var (record, output) = (leased.Record, new ArrayBufferWriter<byte>());
        using var json = new Utf8JsonWriter(output);
        json.WriteStartObject();
        if (broker.HasFailureLimit(subscription))
        {
            json.WriteNumber("deliveryAttempt", leased.Failures + 1);
        }

        json.WriteStartObject("message");
        if (AttributesOf(record) is { Count: > 0 } attributes)
        {
            json.WritePropertyName("attributes");
            JsonSerializer.Serialize(json, attributes);
        }

        if (record.Value is { IsEmpty: false } data)
        {
            json.WriteBase64String("data", data.Span);
        }

        if (record.Key is { IsEmpty: false } key)
        {
            json.WriteString("orderingKey", PubSubView.ToText(key));
        }

        // Google sends both spellings.
        var id = PubSubView.IdOf(record, lineage);
        json.WriteString("messageId", id);
        json.WriteString("message_id", id);
        json.WriteString("publishTime", TimeOf(record));
        json.WriteString("publish_time", TimeOf(record));
        json.WriteEndObject();
        json.WriteString("subscription", FullName);
        json.WriteEndObject();
        json.Flush();
        return output.WrittenMemory;
    }
}
