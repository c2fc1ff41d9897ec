using ClusterLog.Protocol.Batches;
using WireHeader = ClusterLog.Protocol.Batches.RecordHeader;

namespace ClusterLog.Client.Producing;

/// <content>Records that must share a batch.</content>
internal sealed partial class BatchAccumulator
{
    /// <summary>Puts all records into one batch, even if that exceeds its size. False if the buffer is full.</summary>
    /// <param name="bytesMax">The most encoded bytes of all of them.</param>
    public bool TryAppendAll(
        ProducerRecord[] records, WireHeader[][] headers, long bytesMax, Func<int, Action<DeliveryReport>> handlerOf)
    {
        var (now, bytes) = (_time.GetTimestamp(), RecordBatchHeader.Size + bytesMax);
        bool isAlone;
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_ended, typeof(Producer));
            if (!_budget.TryReserve(bytes, _heldBytes))
            {
                return false;
            }

            if (_open is not null && _open.SizeBytes + bytesMax > _batchBytesMax)
            {
                CloseLocked();
            }

            _open ??= OpenLocked(bytes, now);
            _open.ReservedBytes += bytes;
            _heldBytes += bytes;
            for (var i = 0; i < records.Length; i++)
            {
                _open.Append(records[i], headers[i], handlerOf(i), now);
            }

            isAlone = _lingerTicks == 0 && _open.ReservedBytes == _budget.Used;
        }

        _wakeSender(isAlone);
        return true;
    }
}
