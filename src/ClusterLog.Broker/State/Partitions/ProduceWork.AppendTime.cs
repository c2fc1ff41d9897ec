using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.State.Partitions;

/// <content>Batches for topics with <c>timestamp.type=append</c>.</content>
internal sealed partial class ProduceWork
{
    private bool UsesAppendTime => Address.Config.TimestampType == TimestampType.Append;

    /// <summary>If the topic uses append times, replaces the batch with one that can take its time.</summary>
    /// <param name="bytesMax">A batch of several records must not grow beyond this.</param>
    public void PrepareAppendTime(PayloadMemory? payloads, int bytesMax)
    {
        if (!UsesAppendTime || Refusal is not null || Header.Attributes.IsKafka)
        {
            return;
        }

        if (AppendTimeBatch.TryPrepare(Batch, payloads, out var prepared) is { IsValid: false } damaged)
        {
            Refusal = damaged with { Message = $"{Address}: {damaged.Message}" };
            return;
        }

        if (prepared.Length > Math.Max(bytesMax, Batch.Length) && Header.RecordCount > 1)
        {
            Refusal = new(
                ErrorCode.RecordTooLarge,
                $"{Address}: with append times the batch has {prepared.Length} bytes; the maximum is {bytesMax}.");
        }

        Replace(prepared);
    }

    /// <summary>Null for a retry whose first copy has left memory.</summary>
    private long? FindAppendTime(Partition partition)
    {
        if (!IsDuplicate)
        {
            return Header.MaxTimestamp;
        }

        var (log, offset) = (partition.Replica.Log, FirstOffset);
        var first = log.FindInMemoryByTimestamp(long.MinValue, offset, log.LastIndex);
        return first?.BaseOffset <= offset ? first.MaxTimestamp : null;
    }
}
