using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Identifies the definitions that links copy. A hash is never 0. They are stored in
/// <see cref="LinkInfo.Definitions"/> and compared between clusters, so the derivations must never change.
/// </summary>
internal static class DefinitionHash
{
    public static long Of(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(bytes)) | 1;

    public static long OfName(string subscription) => OfTexts(subscription);

    public static long OfName(CatalogKey key) => OfTexts(key.Kind, $"{(int)key.Type}", key.Resource, key.Name);

    /// <summary>Without the starts, which rise as the mirror grows.</summary>
    public static long OfValue(CopiedSubscription subscription) =>
        Of(PeerMessage.Encode(subscription with { Starts = SubscriptionInfo.NoStarts }).Span);

    public static long OfValue(CatalogEntry entry) =>
        OfTexts(entry.OwnerTopic, entry.OwnerSubscription, Convert.ToBase64String(entry.Value.Span));

    /// <summary>Progress counts skipped records as finished, so it fits only a subscription with this filter.</summary>
    public static long OfFilter(SubscriptionSettings settings) => OfTexts(settings.RoutingKeys, settings.Filter);

    private static long OfTexts(params string[] texts) =>
        Of(Encoding.UTF8.GetBytes(string.Concat(texts.Select(static text => $"{text.Length}:{text}"))));
}
