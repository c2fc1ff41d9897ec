using System.Text;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>The message ids of a batch as digests, which is what they are compared by. Pure.</summary>
internal static class BatchMessageIds
{
    /// <summary>Those of a batch that was found good; null where it has no place for any, or only for the sake of key hashes.</summary>
    /// <inheritdoc cref="Read(in RecordBatchHeader, DeliveryBlock)" path="/returns"/>
    public static KeyDigest[]? TryRead(ReadOnlySpan<byte> batch, in RecordBatchHeader header) =>
        DeliveryBlock.MayHaveMessageIds(batch, header)
        && DeliveryBlock.TryRead(batch, header, out var block, out _)
        && block is { HasMessageIds: true, HasKeyHashesWithoutIds: false }
            ? Read(header, block)
            : null;

    /// <summary>Those of a batch, by its header and its block; none once it is compacted, and does not say any more which offsets they have.</summary>
    /// <returns>One for each record, in their order; the default for those without.</returns>
    public static KeyDigest[] Read(in RecordBatchHeader header, DeliveryBlock block)
    {
        if (header.Attributes.IsCompacted)
        {
            return [];
        }

        var ids = new KeyDigest[header.RecordCount];
        Span<byte> text = stackalloc byte[DeliveryAttributes.MessageIdBytesMax];
        for (var i = 0; i < ids.Length; i++)
        {
            if (block[i].MessageId is { Length: > 0 } id)
            {
                ids[i] = KeyDigest.Of(text[..Encoding.UTF8.GetBytes(id, text)]);
            }
        }

        return ids;
    }
}
