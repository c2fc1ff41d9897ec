using System.Text;

namespace ClusterLog.Client.Queues;

/// <summary>
/// The key of a group's redriven record in its queue: <c>TOPIC/KEY</c>. That queue keeps the order of each key, and a
/// record of a topic that no member reads must not hold up those of other topics.
/// </summary>
internal static class RedrivenKey
{
    /// <summary>No topic name has it.</summary>
    private const byte Separator = (byte)'/';

    public static ReadOnlyMemory<byte>? Of(string topic, ReadOnlyMemory<byte>? key)
    {
        if (key is not { } bytes)
        {
            return null;
        }

        byte[] prefixed = [.. Encoding.UTF8.GetBytes(topic), Separator, .. bytes.Span];
        return prefixed;
    }

    public static ReadOnlyMemory<byte>? Restore(ReadOnlyMemory<byte>? key) =>
        key?[(key.Value.Span.IndexOf(Separator) + 1)..];
}
