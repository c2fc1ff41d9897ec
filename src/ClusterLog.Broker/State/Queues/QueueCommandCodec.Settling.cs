using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <content>What becomes of records that were delivered.</content>
internal static partial class QueueCommandCodec
{
    private const int SettleFieldCountMin = 6;

    private static void WriteSettle(ref WireWriter writer, SettleChange settle)
    {
        var optional = settle.Priority is not null ? 6
            : settle.KeepsToken ? 5
            : settle.KeepsReason ? 4
            : settle.Reason.Length > 0 ? 3
            : settle.FailuresMax != 0 ? 2
            : settle.At != 0 ? 1
            : 0;
        WriteHeader(ref writer, Settle, settle, SettleFieldCountMin + optional);
        writer.Write(settle.First);
        writer.Write(settle.Count);
        writer.Write(settle.Token);
        writer.Write((byte)settle.Verb);
        if (optional > 0)
        {
            writer.Write(settle.At);
        }

        if (optional > 1)
        {
            writer.Write(settle.FailuresMax);
        }

        if (optional > 2)
        {
            writer.Write(settle.Reason);
        }

        if (optional > 3)
        {
            writer.Write(settle.KeepsReason);
        }

        if (optional > 4)
        {
            writer.Write(settle.KeepsToken);
        }

        if (settle.Priority is { } priority)
        {
            writer.Write(priority);
        }
    }

    private static SettleChange ReadSettle(ref WireReader reader, LogIndex subscription, int count, out int known)
    {
        known = Math.Min(count, SettleFieldCountMin + 6);
        var change = new SettleChange(
            subscription,
            ReadNumber(ref reader),
            ReadInt(ref reader, 1),
            reader.ReadUInt64(),
            (SettleVerb)reader.ReadByte(),
            known > SettleFieldCountMin ? ReadNumber(ref reader) : 0,
            known > SettleFieldCountMin + 1 ? ReadInt(ref reader) : 0,
            known > SettleFieldCountMin + 2 ? reader.ReadString() : string.Empty)
        {
            KeepsReason = known > SettleFieldCountMin + 3 && reader.ReadBoolean(),
            KeepsToken = known > SettleFieldCountMin + 4 && reader.ReadBoolean(),
            Priority = known > SettleFieldCountMin + 5 && !reader.TryReadNil() ? reader.ReadByte() : null,
        };
        if (reader.Ok && change.Priority > DeliveryAttributes.PriorityMax)
        {
            reader.Fail($"a priority of 0 to {DeliveryAttributes.PriorityMax}", $"{change.Priority}");
        }

        if (reader.Ok && (!Enum.IsDefined(change.Verb) || change.First > long.MaxValue - change.Count))
        {
            reader.Fail("a verb of 1 to 9 and offsets of 64 bits", $"{change}");
        }

        return change;
    }

    private static void WriteCopied(ref WireWriter writer, CopiedChange copied)
    {
        var optional = copied.Offset >= 0 ? 2 : copied.IsParked ? 1 : 0;
        WriteHeader(ref writer, Copied, copied, CopiedFieldCountMin + optional);
        writer.Write(copied.Letter);
        if (optional > 0)
        {
            writer.Write(copied.IsParked);
        }

        if (optional > 1)
        {
            writer.Write(copied.Offset);
        }
    }

    private static CopiedChange ReadCopied(ref WireReader reader, LogIndex subscription, int count, out int known)
    {
        known = Math.Min(count, CopiedFieldCountMin + 2);
        return new CopiedChange(
            subscription,
            ReadNumber(ref reader),
            known > CopiedFieldCountMin && reader.ReadBoolean(),
            known > CopiedFieldCountMin + 1 ? ReadNumber(ref reader) : -1);
    }
}
