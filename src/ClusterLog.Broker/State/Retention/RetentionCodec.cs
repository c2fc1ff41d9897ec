using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Retention's field of the partition's state, written from <see cref="FeatureLevel.Safeguards"/> on.
/// <code>[expiredTo, trackedFrom or nil, [end, at ...], expiriesEnd?]</code>
/// </summary>
internal static class RetentionCodec
{
    private const int StateFieldCount = 3;

    public static void WriteState(ref WireWriter writer, long expiredTo, AppendTimes? times, long expiriesEnd)
    {
        writer.WriteArrayHeader(StateFieldCount + (expiriesEnd > 0 ? 1 : 0));
        writer.Write(expiredTo);
        if (times is not null)
        {
            writer.Write(times.TrackedFrom);
        }
        else
        {
            writer.WriteNil();
        }

        var marks = times?.Marks ?? [];
        writer.WriteArrayHeader(2 * marks.Count);
        foreach (var (end, at) in marks)
        {
            writer.Write(end);
            writer.Write(at);
        }

        if (expiriesEnd > 0)
        {
            writer.Write(expiriesEnd);
        }
    }

    public static (long ExpiredTo, AppendTimes? Times, long ExpiriesEnd) ReadState(ref WireReader reader, long highWatermark)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, StateFieldCount, "the retention state");
        var expiredTo = ReadNumber(ref reader, max: highWatermark);
        var times = reader.TryReadNil() ? null : new AppendTimes(ReadNumber(ref reader, max: highWatermark));
        var numbers = reader.ReadArrayHeader();
        var marksMax = times is null ? 0 : AppendTimes.MarksMax;
        if (numbers % 2 != 0 || numbers > 2 * marksMax)
        {
            reader.Fail($"at most {marksMax} pairs of an offset and a time", $"{numbers} numbers");
        }

        for (var end = 0L; numbers > 0 && reader.Ok; numbers -= 2)
        {
            end = ReadNumber(ref reader, end, highWatermark);
            times!.Add(end, ReadNumber(ref reader));
        }

        var expiriesEnd = count > StateFieldCount ? ReadNumber(ref reader, max: highWatermark) : 0;
        StateFields.SkipRest(ref reader, count, StateFieldCount + 1);
        return (expiredTo, times, expiriesEnd);
    }

    private static long ReadNumber(ref WireReader reader, long min = 0, long max = long.MaxValue)
    {
        var number = reader.ReadInt64();
        if (reader.Ok && (number < min || number > max))
        {
            reader.Fail($"a number from {min} to {max}", $"{number}");
        }

        return number;
    }
}
