using System.IO.Hashing;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>Recognizes a batch whose producer has partitioned it by the count before a growth. Pure.</summary>
internal static class MovedKeys
{
    /// <summary>
    /// Whether a known hash puts all keys in the partition by the earlier count, and none does by the new one.
    /// </summary>
    /// <param name="mayUseCrc">Whether the producer may be librdkafka, whose default hash is CRC-32.</param>
    public static bool AreIn(ReadOnlyMemory<byte> batch, int partition, GrowthStep step, bool mayUseCrc)
    {
        using var memory = new RecordMemory();
        if (!RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid)
        {
            return false;
        }

        var murmur = Fit.Current;
        var crc = mayUseCrc ? Fit.Current : Fit.None;
        while ((murmur != Fit.None || crc != Fit.None) && reader.TryRead(out var record))
        {
            if (record.Key is { IsEmpty: false } key)
            {
                murmur = Narrow(murmur, KeyHash.PartitionOf(key.Span, step.To), partition, step);
                crc = Narrow(crc, (int)(Crc32.HashToUInt32(key.Span) % (uint)step.To), partition, step);
            }
        }

        return murmur != Fit.Current && crc != Fit.Current && (murmur == Fit.Earlier || crc == Fit.Earlier);
    }

    private static Fit Narrow(Fit fit, int target, int partition, GrowthStep step)
    {
        if (target == partition || fit == Fit.None)
        {
            return fit;
        }

        return target % step.From == partition ? Fit.Earlier : Fit.None;
    }

    /// <summary>The partition count by which a hash explains all keys so far.</summary>
    private enum Fit
    {
        Current,
        Earlier,
        None,
    }
}
