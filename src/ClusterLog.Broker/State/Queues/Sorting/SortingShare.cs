using System.Numerics;
using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>
/// How much memory one queue of a partition may take for sorting: however many there are, together they have what
/// <see cref="WholeSharesMax"/> have. With less, the log is read more often. Pure.
/// </summary>
/// <param name="Divisor">A power of two, so that it seldom changes: backlogs are made anew when it does.</param>
internal readonly record struct SortingShare(int Divisor)
{
    /// <summary>Up to so many queues each has all that one may have.</summary>
    public const int WholeSharesMax = 32;

    private const int WindowRecordsMin = 4;

    /// <summary>With so many records aside new ones wait.</summary>
    public long AsideMax => PartitionQueue.AsideMax / Divisor;

    /// <summary>The share of each of so many subscriptions.</summary>
    public static SortingShare Among(int subscriptions) =>
        new((int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(1, (subscriptions + WholeSharesMax - 1) / WholeSharesMax)));

    /// <summary>How large a backlog may be.</summary>
    public BacklogSizes Of(BacklogSizes whole) => whole with
    {
        ReadyMax = Of(whole.ReadyMax),
        ReadySpanMax = Of(whole.ReadySpanMax),
        DelayedMax = Of(whole.DelayedMax),
        OfKeysMax = Of(whole.OfKeysMax),
    };

    /// <summary>How much is read at a time. All queues may do so at once, and what they find goes into one entry.</summary>
    public BacklogGap Of(BacklogGap whole) =>
        Divisor == 1 ? whole : whole with { End = Math.Min(whole.End, whole.First + Of(BacklogGap.RecordsMax)) };

    private int Of(int records) => Math.Max(WindowRecordsMin, records / Divisor);
}
