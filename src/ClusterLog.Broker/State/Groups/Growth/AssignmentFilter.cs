using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>Removes partitions from an assignment that a classic consumer has computed. Pure.</summary>
internal static class AssignmentFilter
{
    private const int VersionBytes = sizeof(short);

    /// <summary>Keeps the version and the user data. Malformed bytes stay as they are.</summary>
    public static ClassicAssignment Without(ClassicAssignment assignment, Dictionary<string, HashSet<int>> withheld)
    {
        bool IsWithheld(string topic, int partition) => withheld.GetValueOrDefault(topic)?.Contains(partition) == true;

        if (!assignment.Topics.Any(topic => topic.Partitions.Any(partition => IsWithheld(topic.Topic, partition)))
            || ClassicMetadata.FindAssignmentTail(assignment.Bytes) is not { } tail)
        {
            return assignment;
        }

        ImmutableArray<TopicPartitions> kept =
        [
            .. from topic in assignment.Topics
               let partitions = topic.Partitions.Where(partition => !IsWithheld(topic.Topic, partition)).ToArray()
               where partitions.Length > 0
               select new TopicPartitions(topic.Topic, partitions),
        ];
        List<byte> bytes = [.. assignment.Bytes.AsSpan(0, VersionBytes)];
        Append(bytes, kept.Length);
        foreach (var topic in kept)
        {
            var name = Encoding.UTF8.GetBytes(topic.Topic);
            Append(bytes, name.Length, sizeof(short));
            bytes.AddRange(name);
            Append(bytes, topic.Partitions.Count);
            foreach (var partition in topic.Partitions)
            {
                Append(bytes, partition);
            }
        }

        return new([.. bytes, .. assignment.Bytes.AsSpan(tail)], kept);
    }

    private static void Append(List<byte> bytes, int value, int size = sizeof(int))
    {
        Span<byte> encoded = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(encoded, value);
        bytes.AddRange(encoded[^size..]);
    }
}
