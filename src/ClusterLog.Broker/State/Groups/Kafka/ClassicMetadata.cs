using System.Buffers.Binary;
using System.Text;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>
/// What a change of protocol needs from the bytes that classic consumers exchange. Replicas apply commands by it, so
/// its results must never change.
/// <code>
/// subscription  version:int16, [topic], userData, [topic, [partition]] from version 1, ...
/// assignment    version:int16, [topic, [partition]], userData, ...
/// </code>
/// </summary>
/// <param name="Partitions">What the member owns, or is assigned.</param>
/// <param name="HasUserData">Whether the client's assignor added data of its own.</param>
internal sealed record ClassicMetadata(HashSet<(string Topic, int Partition)> Partitions, bool HasUserData)
{
    /// <summary>The subscription of the member's preferred protocol; null if it is malformed.</summary>
    public static ClassicMetadata? Of(ClassicMember member) =>
        member.Protocols is [var first, ..] ? ReadSubscription(first.Metadata) : null;

    /// <summary>Returns null if the bytes are malformed.</summary>
    public static ClassicMetadata? ReadSubscription(ReadOnlySpan<byte> bytes)
    {
        var reader = new Reader(bytes);
        var version = reader.ReadInt16();
        for (var left = reader.ReadInt32(); left > 0 && !reader.HasFailed; left--)
        {
            reader.Take(reader.ReadInt16());
        }

        var hasUserData = reader.SkipUserData();

        // Some clients put their assignor's version here, and send only the fields of version 0.
        var owned = version >= 1 && !reader.IsAtEnd ? reader.ReadPartitions() : [];
        return reader.HasFailed ? null : new(owned, hasUserData);
    }

    /// <summary>Returns null if the bytes are malformed. No bytes are an empty assignment.</summary>
    public static ClassicMetadata? ReadAssignment(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return new([], HasUserData: false);
        }

        var reader = new Reader(bytes);
        reader.ReadInt16();
        var metadata = new ClassicMetadata(reader.ReadPartitions(), reader.SkipUserData());
        return reader.HasFailed ? null : metadata;
    }

    /// <summary>Where an assignment's user data begins; null if the bytes are malformed.</summary>
    public static int? FindAssignmentTail(ReadOnlySpan<byte> bytes)
    {
        var reader = new Reader(bytes);
        reader.ReadInt16();
        reader.ReadPartitions();
        return reader.HasFailed ? null : bytes.Length - reader.RestBytes;
    }

    private ref struct Reader(ReadOnlySpan<byte> bytes)
    {
        private ReadOnlySpan<byte> _rest = bytes;

        public bool HasFailed { get; private set; }

        public readonly bool IsAtEnd => _rest.IsEmpty;

        public readonly int RestBytes => _rest.Length;

        public short ReadInt16() => BinaryPrimitives.TryReadInt16BigEndian(Take(2), out var value) ? value : default;

        public int ReadInt32() => BinaryPrimitives.TryReadInt32BigEndian(Take(4), out var value) ? value : default;

        /// <summary>Returns whether there was any. A negative length means null.</summary>
        public bool SkipUserData() => !Take(Math.Max(0, ReadInt32())).IsEmpty;

        public HashSet<(string Topic, int Partition)> ReadPartitions()
        {
            var partitions = new HashSet<(string, int)>();
            for (var topics = ReadInt32(); topics > 0 && !HasFailed; topics--)
            {
                var name = Take(ReadInt16());
                HasFailed |= name.Length > ProtocolLimits.TopicNameLengthMax;
                var topic = Encoding.UTF8.GetString(name);
                for (var left = ReadInt32(); left > 0 && !HasFailed; left--)
                {
                    partitions.Add((topic, ReadInt32()));
                }
            }

            return partitions;
        }

        public ReadOnlySpan<byte> Take(int length)
        {
            HasFailed |= (uint)length > (uint)_rest.Length;
            var taken = HasFailed ? [] : _rest[..length];
            _rest = _rest[taken.Length..];
            return taken;
        }
    }
}
