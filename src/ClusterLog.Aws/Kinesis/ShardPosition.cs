using System.Globalization;
using ClusterLog.Gateways;

namespace ClusterLog.Aws.Kinesis;

/// <summary>
/// Where a reader is. With an expiry time it is a shard iterator, which any broker accepts. An iterator is not signed,
/// because it gives no access: each read is authorized.
/// </summary>
/// <param name="NotBefore">Unix milliseconds: earlier records are skipped until one is read. 0 for none.</param>
internal sealed record ShardPosition(string Stream, Guid TopicId, int Shard, long Offset, long NotBefore = 0)
{
    public const int IteratorLengthMax = 512;

    /// <summary>Null if it is malformed.</summary>
    public static (ShardPosition Position, long ExpiresAtMs)? FromIterator(string iterator) =>
        iterator.Length <= IteratorLengthMax
        && OpaqueText.Decode(iterator)?.Split('/') is [[_, ..] stream, var id, _, _, _, _] parts
        && Guid.TryParseExact(id, "N", out var topicId)
        && Array.ConvertAll(parts[2..], Number) is [<= int.MaxValue and { } shard, { } offset, { } time, { } expiry]
            ? (new(stream, topicId, (int)shard, offset, time), expiry)
            : null;

    public string ToIterator(long expiresAtMs) => OpaqueText.Encode(string.Create(
        CultureInfo.InvariantCulture, $"{Stream}/{TopicId:N}/{Shard}/{Offset}/{NotBefore}/{expiresAtMs}"));

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
