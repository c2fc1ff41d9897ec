using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Streams;

/// <summary>The options of XADD and XTRIM.</summary>
/// <param name="Limit">The most entries to delete; 0 for no limit.</param>
internal readonly record struct TrimRule(long? LengthMax, RecordId? MinId, bool IsApproximate, long? Limit)
{
    /// <summary>Redis's limit for an approximate trim.</summary>
    private const long LimitDefault = 10_000;

    /// <summary>NOMKSTREAM.</summary>
    public bool NeedsStream { get; init; }

    public bool Trims => LengthMax is not null || MinId is not null;

    /// <summary>Reads the options that follow the key.</summary>
    /// <param name="arguments">The command.</param>
    /// <param name="end">The index of the first word that is no option.</param>
    public static TrimRule Parse(Arguments arguments, out int end)
    {
        TrimRule rule = default;
        for (end = 2; end < arguments.Count; end++)
        {
            var hasValue = end + 1 < arguments.Count;
            if (hasValue && (arguments.Is(end, "MAXLEN") || arguments.Is(end, "MINID")))
            {
                rule = rule.WithThreshold(arguments, ref end);
            }
            else if (hasValue && arguments.Is(end, "LIMIT"))
            {
                rule = rule with { Limit = NonNegative(arguments, ++end, "LIMIT") };
            }
            else if (arguments.Is(end, "NOMKSTREAM") && arguments.Is(0, "XADD"))
            {
                rule = rule with { NeedsStream = true };
            }
            else
            {
                break;
            }
        }

        return rule switch
        {
            { Limit: > 0, Trims: false } => throw new RedisException(
                "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy"),
            { Limit: not null, IsApproximate: false } => throw new RedisException(
                "ERR syntax error, LIMIT cannot be used without the special ~ option"),
            _ => rule,
        };
    }

    /// <summary>Whether entries with an earlier rule can wait for this one, which deletes at least as much.</summary>
    public bool Covers(TrimRule earlier) =>
        this == earlier
        || (!earlier.Trims && NeedsStream == earlier.NeedsStream)
        || (MinId >= earlier.MinId && this with { MinId = earlier.MinId } == earlier);

    /// <summary>Trims once for so many commands. Returns the number of deleted entries.</summary>
    public Task<long> ApplyAsync(RecordLog log, int commands, CancellationToken cancellationToken)
    {
        var limit = IsApproximate ? Math.Min(Limit ?? LimitDefault, long.MaxValue / commands) * commands : 0;
        var options = new TrimOptions { IsApproximate = IsApproximate, Limit = limit > 0 ? limit : null };
        return MinId is { } id
            ? log.TrimBeforeAsync(id, options, cancellationToken)
            : log.TrimToLengthAsync(LengthMax!.Value, options, cancellationToken);
    }

    private static long NonNegative(Arguments arguments, int index, string option) =>
        arguments.Integer(index) is >= 0 and var value
            ? value
            : throw new RedisException($"ERR The {option} argument must be >= 0.");

    private TrimRule WithThreshold(Arguments arguments, ref int at)
    {
        if (Trims)
        {
            throw new RedisException("ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
        }

        var (isLength, isApproximate) = (arguments.Is(at++, "MAXLEN"), false);
        if (at + 1 < arguments.Count && arguments[at] is [(byte)'~' or (byte)'='])
        {
            isApproximate = arguments[at++][0] == '~';
        }

        return isLength
            ? this with { LengthMax = NonNegative(arguments, at, "MAXLEN"), IsApproximate = isApproximate }
            : this with { MinId = StreamIds.Parse(arguments[at]), IsApproximate = isApproximate };
    }
}
