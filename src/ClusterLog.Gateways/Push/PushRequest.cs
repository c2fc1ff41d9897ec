using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Client;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Push;

namespace ClusterLog.Gateways.Push;

/// <summary>The POST for one record, signed in the Standard Webhooks format.</summary>
internal static class PushRequest
{
    /// <summary>The id by which endpoints drop repeats. A position is not unique after a recovery.</summary>
    public static string IdOf(ConsumedRecord record, TopicLineage lineage)
    {
        var position = $"{lineage.TopicId:N}-{record.Partition.Partition}-{record.Offset.Value}";
        var timestamp = record.Timestamp.ToUnixTimeMilliseconds();
        var generation = lineage.GenerationOf(record.Partition.Partition, record.Offset.Value);
        if (generation > 0)
        {
            // Two restores of one backup have the same generation.
            return $"{position}-{timestamp}-{generation}";
        }

        return lineage.WasRecovered ? $"{position}-{timestamp}" : position;
    }

    public static HttpRequestMessage Create(
        string subscription,
        PushTarget target,
        ReadOnlySpan<byte> key,
        LeasedRecord leased,
        string id,
        DateTimeOffset now)
    {
        var (record, body) = (leased.Record, leased.Record.Value.GetValueOrDefault());
        var timestamp = now.ToUnixTimeSeconds();
        var request = new HttpRequestMessage(HttpMethod.Post, target.Url)
        {
            Content = new ReadOnlyMemoryContent(body) { Headers = { ContentType = new("application/octet-stream") } },
            Headers =
            {
                { "User-Agent", "ClusterLog" },
                { "webhook-id", id },
                { "webhook-timestamp", $"{timestamp}" },
                { "webhook-signature", Sign(key, id, timestamp, body.Span) },
                { "clusterlog-subscription", subscription },
                { "clusterlog-topic", record.Topic },
                { "clusterlog-attempt", $"{leased.Deliveries}" },
            },
        };
        if (record.Key is { } recordKey)
        {
            request.Headers.Add("clusterlog-key", PercentEncoding.Escape(recordKey));
        }

        foreach (var (name, value) in record.Headers)
        {
            if (name.Equals("content-type", StringComparison.OrdinalIgnoreCase)
                && MediaTypeHeaderValue.TryParse(PercentEncoding.Escape(value), out var type))
            {
                request.Content.Headers.ContentType = type;
            }
            else if (target.Forwards(name))
            {
                request.Headers.TryAddWithoutValidation(name, PercentEncoding.Escape(value));
            }
        }

        return request;
    }

    public static string Sign(ReadOnlySpan<byte> key, string id, long timestamp, ReadOnlySpan<byte> body)
    {
        using var hmac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);
        hmac.AppendData(Encoding.ASCII.GetBytes($"{id}.{timestamp}."));
        hmac.AppendData(body);
        return "v1," + Convert.ToBase64String(hmac.GetHashAndReset());
    }
}
