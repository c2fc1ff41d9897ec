namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// How many records have come to a partition lately, by the times that their producers gave them: so whoever leads next knows the same, and
/// old entries that are applied again do not count. No part of the state. Owned by the shard of its group.
/// </summary>
internal sealed class ArrivalRate
{
    private const long PartMs = QueueRates.PartMs;
    private const int Parts = QueueRates.Parts;

    private readonly (long Number, long Records)[] _parts = new (long, long)[Parts];

    /// <summary>Adds a batch; one from the future counts as of now. Times are Unix milliseconds.</summary>
    public void Add(long records, long at, long now)
    {
        var number = Math.Max(0, Math.Min(at, now)) / PartMs;
        if (IsRecent(number, now))
        {
            ref var part = ref _parts[number % Parts];
            part = (number, part.Number == number ? part.Records + records : records);
        }
    }

    /// <summary>What has come in the minute before a time, or a few seconds less.</summary>
    public long LastMinute(long now) => _parts.Where(part => IsRecent(part.Number, now)).Sum(static part => part.Records);

    private static bool IsRecent(long number, long now) => number > (now / PartMs) - Parts;
}
