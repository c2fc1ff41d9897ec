using ClusterLog.Broker.Foundation.Telemetry;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// What has become of a queue's records lately, by the times in the log: so whoever leads next knows the same. No part of the state: a
/// replica that starts counts from there on. Owned by the shard of its group.
/// </summary>
internal sealed class QueueRates
{
    /// <summary>The milliseconds that are counted together.</summary>
    public const long PartMs = 10_000;

    /// <summary>How many of those make a minute.</summary>
    public const int Parts = 6;

    // Each with the number of its part of time; most queues never need them.
    private (long Number, QueueCounts Counts)[]? _parts;

    /// <summary>Adds what has happened at a time, in Unix milliseconds.</summary>
    public void Add(in QueueCounts counts, long at)
    {
        if (counts != default)
        {
            var number = at / PartMs;
            ref var part = ref (_parts ??= new (long, QueueCounts)[Parts])[number % Parts];
            part = (number, part.Number == number ? part.Counts + counts : counts);
        }
    }

    /// <summary>What has happened in the minute before a time, or a few seconds less.</summary>
    public QueueCounts LastMinute(long now)
    {
        var sum = default(QueueCounts);
        foreach (var (number, counts) in _parts ?? [])
        {
            sum += number > (now / PartMs) - Parts ? counts : default;
        }

        return sum;
    }
}
