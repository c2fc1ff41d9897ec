using System.Buffers;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// The command of kind 5 in a partition's log (<see cref="State.Partitions.PartitionCommandCodec"/>). It stands there for ever: never reuse a
/// kind of change, append fields only at the end. A reader skips fields that it does not know, and refuses kinds that it does not.
/// <code>
/// [5, unixMilliseconds, [change ...], [note ...]?]
///
/// change   [0 Open,   subscription, start]
///          [1 Close,  subscription]
///          [2 Lease,  subscription, recordsMax, leaseMs, failuresMax, outstandingMax, [gap, count, key ...]?, [priority ...]?, isStrict?,
///                     leasedMax?, isolation?, rules?]
///          [3 Settle, subscription, offset, count, token, verb, at?, failuresMax?, reason?, keepsReason?,
///                     keepsToken?]
///          [4 Copied, subscription, letter, isParked?, offset?]
///          [5 Sort,   subscription, first, end, [gap, count ...]]
///          [6 Seek,   subscription, offset, skipsEarlier]
///          [7 Shed,   subscription, below, waitingMax]
///          [8 Discard, subscription, [gap, count ...], reason, deadLetters, token]
/// note     see <see cref="LeaseNoteCodec"/>
/// </code>
/// A gap is that to the end of the range before; the first one that to 0, and of Sort that to first. Of Lease it may be negative.
/// The optional fields are left out from the end on, as long as they are 0, empty or false; the ranges of Lease where it has none, and
/// what follows them where all their priorities are 0. Before a leasedMax all are there, and the ranges nil where it has none.
/// </summary>
internal static partial class QueueCommandCodec
{
    /// <summary>The kind of the command.</summary>
    public const int Kind = 5;

    // The entry keeps the whole buffer for as long as it is in memory.
    private const int UsualBytes = 112;
    private const int FieldCount = 3;
    private const int Open = 0;
    private const int Close = 1;
    private const int Lease = 2;
    private const int Settle = 3;
    private const int Copied = 4;
    private const int Sort = 5;
    private const int Seek = 6;
    private const int Shed = 7;
    private const int Discard = 8;
    private const int LeaseFieldCountMin = 6;
    private const int CopiedFieldCountMin = 3;
    private const int SortFieldCount = 5;
    private const int SeekFieldCount = 4;
    private const int ShedFieldCount = 4;

    /// <summary>Encodes a command, with its kind.</summary>
    public static ReadOnlyMemory<byte> Encode(QueueCommand command)
    {
        var output = new ArrayBufferWriter<byte>(UsualBytes);
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(command.Notes.Count > 0 ? FieldCount + 1 : FieldCount);
        writer.Write(Kind);
        writer.Write(command.Now);
        writer.WriteArrayHeader(command.Changes.Count);
        foreach (var change in command.Changes)
        {
            Write(ref writer, change);
        }

        if (command.Notes.Count > 0)
        {
            LeaseNoteCodec.Write(ref writer, command.Notes, command.Now);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    /// <summary>Reads what follows the kind.</summary>
    /// <param name="reader">Fails, with the reason, where that is no such command.</param>
    /// <param name="count">How many fields the command has, its kind included.</param>
    /// <returns>Null where the reader has failed.</returns>
    public static QueueCommand? Read(ref WireReader reader, int count)
    {
        StateFields.Require(ref reader, count, FieldCount, "a command about queues");
        var now = ReadNumber(ref reader);
        var changes = new List<QueueChange>(capacity: 1);
        var left = reader.ReadArrayHeader();
        for (; left > 0 && reader.Ok; left--)
        {
            if (ReadChange(ref reader) is { } change)
            {
                changes.Add(change);
            }
        }

        var notes = count > FieldCount ? LeaseNoteCodec.Read(ref reader, now) : [];
        StateFields.SkipRest(ref reader, count, FieldCount + 1);
        return reader.Ok ? new QueueCommand(now, changes) { Notes = notes } : null;
    }

    private static void Write(ref WireWriter writer, QueueChange change)
    {
        switch (change)
        {
            case OpenChange open:
                WriteHeader(ref writer, Open, change, 3);
                writer.Write(open.Start);
                break;
            case CloseChange:
                WriteHeader(ref writer, Close, change, 2);
                break;
            case LeaseChange lease:
                WriteLease(ref writer, lease);
                break;
            case SettleChange settle:
                WriteSettle(ref writer, settle);
                break;
            case CopiedChange copied:
                WriteCopied(ref writer, copied);
                break;
            case SortChange sort:
                WriteSort(ref writer, sort);
                break;
            case SeekChange seek:
                WriteHeader(ref writer, Seek, seek, SeekFieldCount);
                writer.Write(seek.Offset);
                writer.Write(seek.SkipsEarlier);
                break;
            case ShedChange shed:
                WriteHeader(ref writer, Shed, shed, ShedFieldCount);
                writer.Write(shed.Below);
                writer.Write(shed.WaitingMax);
                break;
            case DiscardChange discard:
                WriteHeader(ref writer, Discard, discard, DiscardChange.FieldCount);
                discard.Write(ref writer);
                break;
            default:
                throw new ArgumentException($"No kind stands for {change.GetType().Name}.", nameof(change));
        }
    }

    private static void WriteHeader(ref WireWriter writer, int kind, QueueChange change, int fieldCount)
    {
        writer.WriteArrayHeader(fieldCount);
        writer.Write(kind);
        writer.Write(change.Subscription.Value);
    }

    private static void WriteLease(ref WireWriter writer, LeaseChange lease)
    {
        var optional = lease.Rules != LeaseRules.None ? 6
            : lease.Limits.Isolation != IsolationMode.Off ? 5
            : lease.Limits.LeasedMax < int.MaxValue ? 4
            : lease.Picks is null ? 0
            : lease.Picks.Any(static pick => pick.Priority > 0) ? 3 : 1;
        WriteHeader(ref writer, Lease, lease, LeaseFieldCountMin + optional);
        writer.Write(lease.RecordsMax);
        writer.Write(lease.LeaseMs);
        writer.Write(lease.FailuresMax);
        writer.Write(lease.Limits.OutstandingMax);
        if (optional > 0)
        {
            QueueRangesCodec.Write(ref writer, lease.Picks);
        }

        if (optional > 1)
        {
            QueueRangesCodec.WritePriorities(ref writer, lease.Picks ?? []);
            writer.Write(lease.IsStrict);
        }

        if (optional > 3)
        {
            writer.Write(lease.Limits.LeasedMax);
        }

        if (optional > 4)
        {
            writer.Write((byte)lease.Limits.Isolation);
        }

        if (optional > 5)
        {
            writer.Write((byte)lease.Rules);
        }
    }

    private static void WriteSort(ref WireWriter writer, SortChange sort)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(sort.Kept.Count, SortChange.RangesMax);
        WriteHeader(ref writer, Sort, sort, SortFieldCount);
        writer.Write(sort.First);
        writer.Write(sort.End);
        QueueRangesCodec.Write(ref writer, sort.Kept, sort.First);
    }

    private static QueueChange? ReadChange(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        var kind = reader.ReadInt32();
        var least = kind switch
        {
            Open => 3,
            Close => 2,
            Lease => LeaseFieldCountMin,
            Settle => SettleFieldCountMin,
            Copied => CopiedFieldCountMin,
            Sort => SortFieldCount,
            Seek => SeekFieldCount,
            Shed => ShedFieldCount,
            Discard => DiscardChange.FieldCount,
            _ => int.MaxValue,
        };
        if (reader.Ok && count < least)
        {
            reader.Fail("a change of a known kind with all its fields", $"kind {kind} with {count} fields");
        }

        var subscription = new LogIndex(reader.ReadUInt64());
        var known = least;
        QueueChange change = kind switch
        {
            Open => new OpenChange(subscription, ReadNumber(ref reader)),
            Close => new CloseChange(subscription),
            Lease => ReadLease(ref reader, subscription, count, out known),
            Settle => ReadSettle(ref reader, subscription, count, out known),
            Sort => ReadSort(ref reader, subscription),
            Seek => new SeekChange(subscription, ReadNumber(ref reader), reader.ReadBoolean()),
            Shed => new ShedChange(subscription, ReadNumber(ref reader), ReadNumber(ref reader)),
            Discard => DiscardChange.Read(ref reader, subscription),
            _ => ReadCopied(ref reader, subscription, count, out known),
        };
        StateFields.SkipRest(ref reader, count, known);
        return reader.Ok ? change : null;
    }

    private static LeaseChange ReadLease(ref WireReader reader, LogIndex subscription, int count, out int known)
    {
        known = Math.Min(count, LeaseFieldCountMin + 6);
        var lease = new LeaseChange(subscription, ReadInt(ref reader, 1), ReadNumber(ref reader), ReadInt(ref reader), new(ReadInt(ref reader)));
        if (known <= LeaseFieldCountMin)
        {
            return lease;
        }

        var picks = reader.TryReadNil() ? null : QueueRangesCodec.ReadPicks(ref reader);
        if (known > LeaseFieldCountMin + 1)
        {
            QueueRangesCodec.ReadPriorities(ref reader, picks ?? []);
        }

        var isStrict = known > LeaseFieldCountMin + 2 && reader.ReadBoolean();
        var leasedMax = known > LeaseFieldCountMin + 3 ? ReadInt(ref reader, 1) : int.MaxValue;
        var isolation = known > LeaseFieldCountMin + 4 ? (IsolationMode)reader.ReadByte() : IsolationMode.Off;
        var rules = known > LeaseFieldCountMin + 5 ? (LeaseRules)reader.ReadByte() : LeaseRules.None;
        var limits = lease.Limits with { LeasedMax = leasedMax, Isolation = isolation };
        return lease with { Picks = picks, IsStrict = isStrict, Limits = limits, Rules = rules };
    }

    private static SortChange ReadSort(ref WireReader reader, LogIndex subscription)
    {
        var (first, end) = (ReadNumber(ref reader), ReadNumber(ref reader));
        return new SortChange(subscription, first, end, QueueRangesCodec.ReadKept(ref reader, first, end));
    }

    private static int ReadInt(ref WireReader reader, int least = 0)
    {
        var number = reader.ReadInt32();
        if (reader.Ok && number < least)
        {
            reader.Fail($"a number of at least {least}", $"{number}");
        }

        return number;
    }

    private static long ReadNumber(ref WireReader reader)
    {
        var number = reader.ReadInt64();
        if (reader.Ok && number < 0)
        {
            reader.Fail("a number of at least 0", $"{number}");
        }

        return number;
    }
}
