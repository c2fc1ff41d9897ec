using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Controllers.Clocks;

/// <summary>
/// Asks a peer for its time. Sent only to versions that speak feature level 21. A reader skips unknown fields.
/// <code>
/// request   [22]
/// response  [22, wallMs, agreedMs]      Unix milliseconds; agreedMs is 0 if the peer has no agreed time
/// </code>
/// </summary>
internal static class ClockQuestion
{
    /// <summary>The kind of request between brokers.</summary>
    public const int Kind = 22;

    /// <summary>The year 6429. A later time could overflow a date.</summary>
    public const long TimeMax = 1L << 47;

    public static ReadOnlyMemory<byte> Request { get; } = PeerMessage.EncodeNumbers(Kind);

    public static ReadOnlyMemory<byte> EncodeResponse(long wallMs, long agreedMs) =>
        PeerMessage.EncodeNumbers(Kind, wallMs, agreedMs);

    /// <summary>Null if the response is malformed or a time is out of range.</summary>
    public static (long WallMs, long AgreedMs)? DecodeResponse(ReadOnlyMemory<byte> response)
    {
        var reader = new WireReader(response);
        var (count, kind) = (reader.ReadArrayHeader(), reader.ReadInt32());
        var (wall, agreed) = (reader.ReadInt64(), reader.ReadInt64());
        var isInRange = wall is >= 0 and <= TimeMax && agreed is >= 0 and <= TimeMax;
        return reader.Ok && count >= 3 && kind == Kind && isInRange ? (wall, agreed) : null;
    }
}
