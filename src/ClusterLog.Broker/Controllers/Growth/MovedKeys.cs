using System.IO.Hashing;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>Recognizes a batch whose producer has partitioned it by the count before a growth. Pure.</summary>
internal static class MovedKeys
{
    /// <summary>
    /// The newest count by which a known hash puts all keys in the partition.
    /// </summary>
    /// <param name="mayUseCrc">Whether the producer may be librdkafka, whose default hash is CRC-32.</param>
    public static KeyFit Judge(ReadOnlyMemory<byte> batch, int partition, GrowthStep step, bool mayUseCrc)
    {
        using var memory = new RecordMemory();
        if (!RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid)
        {
            return KeyFit.Current;
        }

        var murmur = KeyFit.Current;
        var crc = mayUseCrc ? KeyFit.Current : KeyFit.None;
        while ((murmur != KeyFit.None || crc != KeyFit.None) && reader.TryRead(out var record))
        {
            if (record.Key is { IsEmpty: false } key)
            {
                murmur = Narrow(murmur, KeyHash.PartitionOf(key.Span, step.To), partition, step);
                crc = Narrow(crc, (int)(Crc32.HashToUInt32(key.Span) % (uint)step.To), partition, step);
            }
        }

        return murmur < crc ? murmur : crc;
    }

    private static KeyFit Narrow(KeyFit fit, int target, int partition, GrowthStep step)
    {
        if (target == partition || fit == KeyFit.None)
        {
            return fit;
        }

        return target % step.From == partition ? KeyFit.Earlier : KeyFit.None;
    }
}

/// <summary>The partition count by which a hash explains a batch's keys.</summary>
internal enum KeyFit
{
    Current,
    Earlier,
    None,
}
