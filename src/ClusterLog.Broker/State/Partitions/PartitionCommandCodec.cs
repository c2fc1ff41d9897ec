using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The commands of a partition's group as MessagePack arrays that begin with their kind. They stand in logs for ever:
/// never reuse a kind, append fields only at the end. A reader skips fields that it does not know.
/// <code>
/// 1 Trim       [1, startOffset]
/// 2 Cleaned    [2, offset, unixMilliseconds]
/// 3 Assigned   [3, metadataEntry]
/// 4 Durability [4, metadataEntry, durability]
/// 5 Queues     <see cref="QueueCommandCodec"/>
/// 6 MessageIdClock [6, clockMs, keepMs]
/// 7 Duplicates [7, producerId, epoch, baseSequence, recordCount, baseOffset]
/// 8 Free       [8, [gap, count ...]]
/// 11, 12       <see cref="RetentionCodec"/>
/// </code>
/// </summary>
internal static partial class PartitionCommandCodec
{
    private const int Trim = 1;
    private const int TrimFieldCount = 2;
    private const int Cleaned = 2;
    private const int CleanedFieldCount = 3;
    private const int Assigned = 3;
    private const int AssignedFieldCount = 2;
    private const int DurabilityKind = 4;
    private const int DurabilityFieldCount = 3;

    public static ReadOnlyMemory<byte> Encode(TrimCommand command) => Encode(Trim, command.StartOffset);

    public static ReadOnlyMemory<byte> Encode(CleanedCommand command) =>
        Encode(Cleaned, command.Offset, command.UnixMilliseconds);

    public static ReadOnlyMemory<byte> Encode(AssignedCommand command) => Encode(Assigned, checked((long)command.At.Value));

    public static ReadOnlyMemory<byte> Encode(DurabilityCommand command) =>
        Encode(DurabilityKind, checked((long)command.At.Value), (long)command.Durability);

    /// <summary>Whether these bytes say that they are a <see cref="DurabilityCommand"/>; reads no further.</summary>
    public static bool IsOfDurability(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        return reader.ReadArrayHeader() > 0 && reader.ReadInt32() == DurabilityKind;
    }

    /// <summary>Decodes a command; null with the reason in words where the bytes are none that this version knows.</summary>
    public static IPartitionCommand? Decode(ReadOnlyMemory<byte> bytes, out string? error)
    {
        var reader = new WireReader(bytes);
        var count = reader.ReadArrayHeader();
        var kind = reader.ReadInt32();
        if (kind == QueueCommandCodec.Kind)
        {
            var queues = QueueCommandCodec.Read(ref reader, count);
            error = reader.Error;
            return queues;
        }

        if (kind is MessageIdClock or Duplicates or Free or RetentionCodec.AppendTimeKind or RetentionCodec.ExpireKind)
        {
            IPartitionCommand command = kind == MessageIdClock ? ReadMessageIdClock(ref reader, count)
                : kind == Duplicates ? ReadDuplicates(ref reader, count)
                : kind == Free ? ReadFree(ref reader, count)
                : RetentionCodec.ReadCommand(ref reader, kind, count);
            error = reader.Error;
            return reader.Ok ? command : null;
        }

        var known = kind switch
        {
            Cleaned => CleanedFieldCount,
            Assigned => AssignedFieldCount,
            DurabilityKind => DurabilityFieldCount,
            _ => TrimFieldCount,
        };
        if (reader.Ok && (kind is not (Trim or Cleaned or Assigned or DurabilityKind) || count < known))
        {
            reader.Fail(
                $"a partition's command of kind {Trim} or {Assigned} with {TrimFieldCount} fields or {Cleaned} or "
                + $"{DurabilityKind} with {CleanedFieldCount}",
                $"kind {kind} with {count}");
        }

        var first = ReadNumber(ref reader, kind is Assigned or DurabilityKind ? "an entry" : "an offset");
        var second = known > 2 ? ReadNumber(ref reader, kind == Cleaned ? "a time" : "a durability") : 0;
        if (reader.Ok && kind == DurabilityKind && (first < 1 || second > (long)Durability.Memory))
        {
            reader.Fail("an entry of at least 1 and a durability of 0 or 1", $"{first} and {second}");
        }

        for (var field = known; field < count && reader.Ok; field++)
        {
            reader.Skip();
        }

        error = reader.Error;
        return !reader.Ok ? null
            : kind == Cleaned ? new CleanedCommand(first, second)
            : kind == Assigned ? new AssignedCommand(new LogIndex((ulong)first))
            : kind == DurabilityKind ? new DurabilityCommand(new LogIndex((ulong)first), (Durability)second)
            : new TrimCommand(first);
    }

    /// <summary>Encodes a command whose fields are all numbers.</summary>
    public static ReadOnlyMemory<byte> Encode(int kind, params ReadOnlySpan<long> fields)
    {
        var output = new ArrayBufferWriter<byte>(initialCapacity: 24);
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(1 + fields.Length);
        writer.Write(kind);
        foreach (var field in fields)
        {
            writer.Write(field);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    private static long ReadNumber(ref WireReader reader, string what)
    {
        var number = reader.ReadInt64();
        if (reader.Ok && number < 0)
        {
            reader.Fail($"{what} of at least 0", $"{number}");
        }

        return number;
    }
}
