using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Retention;

/// <summary>Retention's part of a partition's state, written from <see cref="FeatureLevel.Safeguards"/> on.</summary>
/// <param name="TrackedFrom">Null unless append times are tracked.</param>
[WireRecord]
internal sealed partial record StoredRetention(
    [WireField(Min = 0)] long ExpiredTo,
    [WireField(Min = 0)] long? TrackedFrom,
    [WireField(Inline = true)] ImmutableArray<StoredRetention.Mark> Marks,
    [WireOptional(Min = 0)] long ExpiriesEnd)
{
    public static StoredRetention None { get; } = new(0, null, [], 0);

    /// <summary>The highest offset that it names.</summary>
    public long End => new[] { ExpiredTo, TrackedFrom ?? 0, Marks.LastOrDefault().End, ExpiriesEnd }.Max();

    public static StoredRetention Of(long expiredTo, AppendTimes? times, long expiriesEnd) => new(
        expiredTo, times?.TrackedFrom, [.. times?.Marks.Select(one => new Mark(one.End, one.At)) ?? []], expiriesEnd);

    public AppendTimes? ToTimes()
    {
        var times = TrackedFrom is { } from ? new AppendTimes(from) : null;
        foreach (var (end, at) in Marks)
        {
            times!.Add(end, at);
        }

        return times;
    }

    private void Validate(ref WireReader reader)
    {
        var marksMax = TrackedFrom is null ? 0 : AppendTimes.MarksMax;
        if (Marks.Length > marksMax || Marks.Zip(Marks.Skip(1)).Any(pair => pair.First.End > pair.Second.End))
        {
            reader.Fail($"at most {marksMax} pairs of an offset and a time, in order", $"{Marks.Length} pairs");
        }
    }

    internal readonly record struct Mark([WireField(Min = 0)] long End, [WireField(Min = 0)] long At);
}
