using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Streams;

/// <summary>The options of XREAD and XREADGROUP.</summary>
internal sealed record ReadOptions
{
    public const int StreamsMax = 1000;

    /// <summary>What the first pages of all streams take together, unless entries are large.</summary>
    private const int ReadBytesMax = 8 << 20;

    private static readonly TimeSpan WaitMax = TimeSpan.FromDays(10_000);

    public long CountMax { get; private set; } = long.MaxValue;

    /// <summary>Zero without BLOCK, and in a transaction.</summary>
    public TimeSpan Wait { get; private set; }

    /// <summary>The index of the group's name, which the consumer's follows.</summary>
    public int GroupAt { get; private set; }

    public bool AutoAck { get; private set; }

    public int FirstKey { get; private set; }

    /// <summary>The number of keys. As many ids follow them.</summary>
    public int Streams { get; private set; }

    public int BytesPerStream => Math.Min(4 << 20, ReadBytesMax / Streams);

    public static ReadOptions Parse(RedisSession session, Arguments arguments, bool isGroup)
    {
        var options = new ReadOptions();
        for (var at = 1; options.Streams == 0; at++)
        {
            at += at < arguments.Count ? options.ReadOption(arguments, at, isGroup) : throw RedisException.Syntax();
        }

        options.Wait = session.IsExecuting ? TimeSpan.Zero : options.Wait;
        return isGroup && options.GroupAt == 0 ? throw new RedisException("ERR Missing GROUP option for XREADGROUP")
            : options.Streams > StreamsMax ? throw new RedisException($"ERR At most {StreamsMax} streams per read")
            : options;
    }

    /// <summary>Starts the reply for so many streams. Each then follows <see cref="WriteKey"/>.</summary>
    public static void WriteHeader(RespWriter reply, int streams) =>
        _ = streams == 0 ? reply.NullArray() : reply.IsResp3 ? reply.Map(streams) : reply.Array(streams);

    public static void WriteKey(RespWriter reply, StreamKey key) =>
        (reply.IsResp3 ? reply : reply.Array(2)).Name(key.Name);

    private static RedisException OnlyForGroups(string option) =>
        new($"ERR The {option} option is only supported by XREADGROUP. You called XREAD instead.");

    /// <summary>Returns the number of the option's values.</summary>
    private int ReadOption(Arguments arguments, int at, bool isGroup)
    {
        var values = arguments.Count - at - 1;
        switch (arguments.Quote(at).ToUpperInvariant())
        {
            case "BLOCK" when values > 0:
                Wait = arguments.Integer(at + 1, "ERR timeout is not an integer or out of range") switch
                {
                    < 0 => throw new RedisException("ERR timeout is negative"),
                    var ms => ms == 0 || ms > WaitMax.TotalMilliseconds ? WaitMax : TimeSpan.FromMilliseconds(ms),
                };
                return 1;
            case "COUNT" when values > 0:
                CountMax = arguments.Integer(at + 1) is > 0 and var count ? count : long.MaxValue;
                return 1;
            case "GROUP" when values > 1:
                GroupAt = isGroup ? at + 1 : throw OnlyForGroups("GROUP");
                return 2;
            case "NOACK":
                AutoAck = isGroup ? true : throw OnlyForGroups("NOACK");
                return 0;
            case "STREAMS" when values > 0:
                (FirstKey, Streams) = values % 2 == 0 ? (at + 1, values / 2) : throw new RedisException(
                    "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");
                return values;
            default:
                throw RedisException.Syntax();
        }
    }
}
