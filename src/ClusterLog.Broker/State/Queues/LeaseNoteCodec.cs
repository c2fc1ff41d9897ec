using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// The notes of a <see cref="QueueCommand"/>. Append fields only at the end.
/// <code>
/// note   [subscription, token, ago, leaseMs, holder, [gap, count, deliveries, failures ...]]
/// </code>
/// They were leased so many milliseconds before the command's time. A gap is that to the end of the range before; the first one that to 0.
/// </summary>
internal static class LeaseNoteCodec
{
    private const int FieldCount = 6;
    private const int NumbersOfLease = 4;

    /// <summary>Writes notes as one array.</summary>
    /// <param name="now">The command's time.</param>
    public static void Write(ref WireWriter writer, IReadOnlyList<LeaseNote> notes, long now)
    {
        writer.WriteArrayHeader(notes.Count);
        foreach (var note in notes)
        {
            writer.WriteArrayHeader(FieldCount);
            writer.Write(note.Subscription.Value);
            writer.Write(note.Leases[0].Token);
            writer.Write(Math.Max(0, now - note.At));
            writer.Write(note.LeaseMs);
            writer.Write(note.Holder);
            writer.WriteArrayHeader(NumbersOfLease * note.Leases.Count);
            var end = 0L;
            foreach (var lease in note.Leases)
            {
                writer.Write(lease.First - end);
                writer.Write(lease.Count);
                writer.Write(lease.Deliveries);
                writer.Write(lease.Failures);
                end = lease.First + lease.Count;
            }
        }
    }

    /// <summary>Reads them. The reader fails, with the reason, where they are none.</summary>
    public static IReadOnlyList<LeaseNote> Read(ref WireReader reader, long now)
    {
        var notes = new List<LeaseNote>(capacity: 1);
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var count = reader.ReadArrayHeader();
            WireArray.Require(ref reader, count, FieldCount);
            var (subscription, token) = (new LogIndex(reader.ReadUInt64()), reader.ReadUInt64());
            var (ago, leaseMs, holder) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadString());
            notes.Add(new LeaseNote(subscription, now - ago, leaseMs, holder, ReadLeases(ref reader, token)));
            WireArray.SkipFields(ref reader, count - FieldCount);
        }

        return notes;
    }

    private static List<QueueLease> ReadLeases(ref WireReader reader, ulong token)
    {
        var leases = new List<QueueLease>(capacity: 1);
        var end = 0L;
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= NumbersOfLease)
        {
            var (gap, count) = left >= NumbersOfLease ? (reader.ReadInt64(), reader.ReadInt32()) : default;
            if (reader.Ok && (count < 1 || gap < 0 || gap > long.MaxValue - end - count))
            {
                reader.Fail("a gap, a count and two numbers for each range of offsets", $"{gap} and {count} behind {end}");
                break;
            }

            leases.Add(new QueueLease(end + gap, count, token, reader.ReadInt32(), reader.ReadInt32()));
            end += gap + count;
        }

        return leases;
    }
}
