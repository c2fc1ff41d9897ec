using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Records;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Messages;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Resources;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Encoding = System.Text.Encoding;

namespace ClusterLog.PubSub.Delivery;

/// <summary>Publish. It answers after the commit. Thread safe.</summary>
internal sealed class Publishing
{
    /// <summary>A partition's messages are one atomic batch up to this size. Larger batches hold one record.</summary>
    private const int BatchBytesMax = 2_000_000;

    private uint _turn;

    public async Task<PublishResponse> PublishAsync(PubSubCall call, PublishRequest request)
    {
        var name = ResourceName.Parse(request.Topic, ResourceName.Topics);
        var stored = call.Authorize(name, AclOperation.Write);
        if (request.Messages.Count is 0 or > PubSubLimits.MessagesMax)
        {
            throw Statuses.Invalid(
                $"A request must have 1 to {PubSubLimits.MessagesMax} messages; found {request.Messages.Count}.");
        }

        var now = call.Broker.Clock.GetUtcNow();
        ProducerRecord[] records = [.. request.Messages.Select(message => ToRecord(stored, message, now))];
        var topic = await call.FindTopicAsync(name);
        await call.FollowAsync(topic);
        var unkeyed = (int)(Interlocked.Increment(ref _turn) % topic.Partitions);
        var ids = new string[records.Length];
        var hasAppendTime = call.Broker.DescribeTopic(stored) is { HasAppendTime: true };
        await StoreAsync(Enumerable.Range(0, records.Length), topic.Partitions);
        call.Connection?.Record(ResourceUse.Producer(stored));
        return new() { MessageIds = { ids } };

        Task StoreAsync(IEnumerable<int> indexes, int count) => Task.WhenAll(indexes
            .GroupBy(i => records[i].Key is { } key ? BatchCalls.PartitionOf(key.Span, count) : unkeyed)
            .Select(group => StoreInPartitionAsync(group, count)));

        async Task StoreInPartitionAsync(IGrouping<int, int> indexes, int count)
        {
            var partition = new TopicPartition(stored, indexes.Key);
            try
            {
                // One after the other, so that a failure leaves no gap in the order.
                foreach (var batch in Split(indexes, request, Math.Min(BatchBytesMax, call.Host.FrameBytesMax / 2)))
                {
                    var (offset, idTime) = await call.Client.ProduceBatchAsync(
                        (partition, topic.Id, count), batch.ConvertAll(i => records[i]), wantsIdTime: hasAppendTime,
                        Backpressure.Is, call.Aborted);
                    var lineage = await call.Broker.GetLineageAsync(topic.Name, call.Aborted);
                    batch.ForEach(i => ids[i] = PubSubView.IdOf(partition, offset++, idTime ?? now, lineage));
                }
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.StalePartitionCount)
            {
                var grownCount = await call.Client.FindGrownCountAsync(stored, count, call.Aborted);
                await StoreAsync(indexes.Where(i => ids[i] is null), grownCount);
            }
        }
    }

    private static IEnumerable<List<int>> Split(IEnumerable<int> indexes, PublishRequest request, int bytesMax)
    {
        var (batch, bytes) = (new List<int>(), 0);
        foreach (var index in indexes)
        {
            var size = request.Messages[index].CalculateSize();
            if (batch.Count > 0 && bytes + size > bytesMax)
            {
                yield return batch;
                (batch, bytes) = ([], 0);
            }

            batch.Add(index);
            bytes += size;
        }

        yield return batch;
    }

    private static ProducerRecord ToRecord(string topic, PubsubMessage message, DateTimeOffset now)
    {
        if (message.Data.IsEmpty && message.Attributes.Count == 0)
        {
            throw Statuses.Invalid("Each message must have either non-empty data or at least one attribute.");
        }

        if (message.Attributes.Count > PubSubLimits.AttributesMax)
        {
            throw Statuses.Invalid($"A message can have at most {PubSubLimits.AttributesMax} attributes.");
        }

        var record = new ProducerRecord(topic, message.Data.Memory)
        {
            Timestamp = now,
            Headers = message.Attributes.Count == 0 ? null : message.Attributes.Select(ToHeader).ToArray(),
        };
        return message.OrderingKey.Length == 0
            ? record
            : record with { Key = Encode(message.OrderingKey, PubSubLimits.OrderingKeyBytesMax, "An ordering key") };
    }

    private static RecordHeader ToHeader(KeyValuePair<string, string> attribute)
    {
        var (key, value) = attribute;
        return Encoding.UTF8.GetByteCount(key) is > 0 and <= PubSubLimits.AttributeKeyBytesMax
            && !key.StartsWith(LetterHeaders.Prefix, StringComparison.Ordinal)
            ? new(key, Encode(value, PubSubLimits.AttributeValueBytesMax, "An attribute value"))
            : throw Statuses.Invalid(
                $"An attribute key must have 1 to {PubSubLimits.AttributeKeyBytesMax} bytes, and must not start with "
                + $"'{LetterHeaders.Prefix}'.");
    }

    private static byte[] Encode(string text, int bytesMax, string what) => Encoding.UTF8.GetByteCount(text) <= bytesMax
        ? Encoding.UTF8.GetBytes(text)
        : throw Statuses.Invalid($"{what} can have at most {bytesMax} bytes.");
}
