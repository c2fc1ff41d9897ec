using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What is to become of adjacent records.</summary>
/// <remarks>
/// <code>
/// offset   i64         the first one
/// count    int         1 or more
/// token    u64         of their lease; 0 for Redeliver and Drop
/// verb     SettleVerb  one that the broker does not know is refused, for this item alone
/// delayMs  int         Release: after how long they come again; Fail: the same, -1 = as the subscription says;
///                      Extend: how long the lease lasts from now on; of no meaning for the others
/// reason   str         Fail and Reject: for people; else empty
/// fingerprint  i64     appended
/// </code>
/// </remarks>
internal sealed record SettledItem(
    long Offset, int Count, ulong Token, SettleVerb Verb, int DelayMs, string Reason)
    : IWireFields<SettledItem>
{
    /// <inheritdoc/>
    public static int FieldCount => 6;

    /// <summary>
    /// For Redeliver and Drop: the <see cref="Batches.RecordFingerprint"/> that the first record must have; 0 for none.
    /// </summary>
    public long Fingerprint { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => Fingerprint == 0 ? 0 : 1;

    /// <inheritdoc/>
    public static SettledItem Read(ref WireReader reader) => new(
        reader.ReadInt64(),
        reader.ReadInt32(),
        reader.ReadUInt64(),
        (SettleVerb)reader.ReadByte(),
        reader.ReadInt32(),
        reader.ReadString());

    /// <inheritdoc/>
    public static SettledItem ReadAppended(SettledItem fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { Fingerprint = reader.ReadInt64() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Offset);
        writer.Write(Count);
        writer.Write(Token);
        writer.Write((byte)Verb);
        writer.Write(DelayMs);
        writer.Write(Reason);
        if (Fingerprint != 0)
        {
            writer.Write(Fingerprint);
        }
    }
}
