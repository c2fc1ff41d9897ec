using System.Runtime.InteropServices;
using System.Text;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Shares;

internal enum ShareVerdict
{
    Accept = 1,
    Release = 2,
    Reject = 3,
}

internal sealed record ShareRecord(string Topic, int Partition, long Offset, string Value, int Deliveries);

/// <summary>
/// librdkafka's share consumer with explicit acknowledgements. Confluent.Kafka bundles it, but has no class for it.
/// For one thread at a time. The chaos harness compiles this file too.
/// </summary>
internal sealed class ShareConsumer : IDisposable
{
    private const int ErrorBytes = 512;

    private readonly nint _handle;

    /// <exception cref="KafkaException">A setting is invalid.</exception>
    public ShareConsumer(IEnumerable<KeyValuePair<string, string>> settings, params string[] topics)
    {
        var (config, error) = (Rdkafka.NewConfig(), new byte[ErrorBytes]);
        var isValid = settings.Append(new("share.acknowledgement.mode", "explicit"))
            .All(setting => Rdkafka.Set(config, setting.Key, setting.Value, error, ErrorBytes) == 0);
        _handle = isValid ? Rdkafka.NewConsumer(config, error, ErrorBytes) : 0;
        if (_handle == 0)
        {
            Rdkafka.DestroyConfig(config);
            var reason = Encoding.UTF8.GetString(error).Split('\0')[0];
            throw new KafkaException(new Error(ErrorCode.Local_InvalidArg, reason));
        }

        var list = Rdkafka.NewList(topics.Length);
        Array.ForEach(topics, topic => Rdkafka.AddToList(list, topic, -1));
        var code = Rdkafka.Subscribe(_handle, list);
        Rdkafka.DestroyList(list);
        Check(code);
    }

    /// <summary>Returns the next records, or none. Each needs a verdict before the next poll.</summary>
    /// <exception cref="KafkaException">The consumer reports an error.</exception>
    public ShareRecord[] Poll(TimeSpan timeout)
    {
        Check(Rdkafka.Poll(_handle, (int)timeout.TotalMilliseconds, out var messages));
        if (messages == 0)
        {
            return [];
        }

        try
        {
            var count = (int)Rdkafka.CountMessages(messages);
            return [.. Enumerable.Range(0, count).Select(index => Read(Rdkafka.GetMessage(messages, index)))];
        }
        finally
        {
            Rdkafka.DestroyMessages(messages);
        }
    }

    public void Acknowledge(ShareRecord record, ShareVerdict verdict = ShareVerdict.Accept) =>
        Check(Rdkafka.Acknowledge(_handle, record.Topic, record.Partition, record.Offset, verdict));

    /// <summary>Sends the verdicts, and returns each partition's result.</summary>
    public Dictionary<TopicPartition, ErrorCode> Commit(TimeSpan timeout)
    {
        Check(Rdkafka.Commit(_handle, (int)timeout.TotalMilliseconds, out var list));
        if (list == 0)
        {
            return [];
        }

        var (count, _, elements) = Marshal.PtrToStructure<PartitionList>(list);
        var size = Marshal.SizeOf<PartitionEntry>();
        var results = Enumerable.Range(0, count)
            .Select(index => Marshal.PtrToStructure<PartitionEntry>(elements + (index * size)))
            .ToDictionary(
                entry => new TopicPartition(Marshal.PtrToStringUTF8(entry.Topic), entry.Partition),
                entry => entry.Error);
        Rdkafka.DestroyList(list);
        return results;
    }

    /// <summary>Closes the share sessions, which releases the records that have no verdict.</summary>
    public void Dispose()
    {
        Rdkafka.DestroyError(Rdkafka.Close(_handle));
        Rdkafka.DestroyError(Rdkafka.Destroy(_handle));
    }

    private static ShareRecord Read(nint pointer)
    {
        var message = Marshal.PtrToStructure<Message>(pointer);
        Check(message.Error);
        return new(
            Marshal.PtrToStringUTF8(Rdkafka.NameOfTopic(message.Topic))!,
            message.Partition,
            message.Offset,
            message.Value == 0 ? "" : Marshal.PtrToStringUTF8(message.Value, (int)message.ValueBytes),
            Rdkafka.DeliveryCount(pointer));
    }

    private static void Check(ErrorCode code)
    {
        if (code != ErrorCode.NoError)
        {
            throw new KafkaException(code);
        }
    }

    private static void Check(nint error)
    {
        if (error != 0)
        {
            var described = new Error(Rdkafka.CodeOfError(error), Marshal.PtrToStringUTF8(Rdkafka.TextOfError(error)));
            Rdkafka.DestroyError(error);
            throw new KafkaException(described);
        }
    }

    // The start of rd_kafka_message_t.
    private readonly record struct Message(
        ErrorCode Error, nint Topic, int Partition, nint Value, nint ValueBytes, nint Key, nint KeyBytes, long Offset);

    // rd_kafka_topic_partition_list_t
    private readonly record struct PartitionList(int Count, int Capacity, nint Elements);

    // rd_kafka_topic_partition_t
    private readonly record struct PartitionEntry(
        nint Topic, int Partition, long Offset, nint Metadata, nint Bytes, nint Opaque, ErrorCode Error, nint Private);
}
