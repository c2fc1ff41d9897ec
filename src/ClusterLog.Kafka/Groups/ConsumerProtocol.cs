using System.Buffers;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Kafka.Groups;

/// <summary>
/// The subscriptions and assignments that classic consumers exchange. Only the fields common to all versions are read. Other
/// applications use other formats, so unreadable bytes name no topics.
/// </summary>
internal static class ConsumerProtocol
{
    /// <summary>The topics and partitions of one SyncGroup. The request's own limit sees them only as bytes.</summary>
    private const int AssignedMax = 500_000;

    /// <summary>Lazy, so that the service checks the right first.</summary>
    public static IEnumerable<(string Member, ClassicAssignment Assignment)> ReadAssignments(SyncAssignment[] sent)
    {
        var assigned = 0;
        foreach (var one in sent)
        {
            var assignment = ReadAssignment(one.Assignment);
            assigned += assignment.Topics.Sum(static topic => 1 + topic.Partitions.Count);
            if (assigned > AssignedMax)
            {
                throw new KafkaErrorException(
                    KafkaError.InvalidRequest, $"Assignments have at most {AssignedMax} topics and partitions.");
            }

            yield return (one.MemberId, assignment);
        }
    }

    public static Subscription ReadSubscription(byte[] bytes) =>
        Subscription.Of(Read<SubscriptionPrefix>(bytes)?.Topics.Where(TopicName.IsValid) ?? [], string.Empty);

    public static ClassicAssignment ReadAssignment(byte[] bytes) => new(bytes, [.. (Read<AssignmentPrefix>(bytes)?.Topics ?? [])
        .Where(static topic => TopicName.IsValid(topic.Name) && topic.Partitions.All(static partition => partition >= 0))
        .Select(static topic => new TopicPartitions(topic.Name, topic.Partitions))]);

    public static byte[] Write(Subscription subscription) => Encode(new SubscriptionPrefix(0, [.. subscription.Topics]));

    public static byte[] Write(AssignedTopic[] topics) =>
        Encode(new AssignmentPrefix(0, [.. topics.Select(static topic => new NamedPartitions(topic.Name, topic.Partitions))]));

    private static T? Read<T>(byte[] bytes)
        where T : class
    {
        try
        {
            var reader = new KafkaReader(bytes);
            return bytes.Length == 0 ? null : (T)MessageCodec.Of(typeof(T)).Read(ref reader);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private static byte[] Encode(object prefix)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new KafkaWriter(output);
        MessageCodec.Of(prefix.GetType()).Write(writer, prefix);

        // Empty user data completes version 0.
        writer.WriteCount(0);
        return output.WrittenSpan.ToArray();
    }

    [KafkaMessage]
    internal sealed record SubscriptionPrefix(short Version, string[] Topics);

    [KafkaMessage]
    internal sealed record AssignmentPrefix(short Version, NamedPartitions[] Topics);
}
