using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using WireHeader = ClusterLog.Protocol.Batches.RecordHeader;

namespace ClusterLog.Client;

/// <content>Records that must share a batch.</content>
public sealed partial class Producer
{
    private static readonly TimeSpan RoomCheckInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Buffers records for partition 0 of one topic. Do not mix it with the other ways to enqueue.</summary>
    internal async ValueTask EnqueueBatchAsync(
        ProducerRecord[] records, Func<int, Action<DeliveryReport>> handlerOf, CancellationToken cancellationToken)
    {
        var (headers, bytesMax, limit) = (new WireHeader[records.Length][], 0L, Options.RecordBytesMax);
        for (var i = 0; i < records.Length; i++)
        {
            var isRepeated = i > 0 && ReferenceEquals(records[i].Headers, records[i - 1].Headers);
            headers[i] = isRepeated ? headers[i - 1] : RecordHeaders.ToWire(records[i].Headers, allowDuplicates: true);
            var bytes = RecordHeaders.BytesMaxOf(records[i], headers[i]);
            bytesMax += bytes <= limit ? bytes : throw TooLarge(records[i], bytes, limit);
        }

        var (name, start) = (records[0].Topic, _access.Time.GetTimestamp());
        var topic = FindTopic(name)
            ?? AddTopic(await _access.Metadata.GetTopicAsync(name, cancellationToken).ConfigureAwait(false));
        var route = new ProducerRecord(name) { Partition = 0 };
        while (!topic.Choose(route).Sender.Accumulator.TryAppendAll(records, headers, bytesMax, handlerOf))
        {
            await (_access.Time.GetElapsedTime(start) < Options.DeliveryTimeout
                ? Task.Delay(RoomCheckInterval, _access.Time, cancellationToken)
                : throw new ClusterLogException(ErrorCode.TooManyRequests, "The producer's buffer stays full."))
                .ConfigureAwait(false);
        }
    }
}
