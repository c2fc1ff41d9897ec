using ClusterLog.Client.Foundation;

namespace ClusterLog.Client.Consuming;

/// <summary>How a <see cref="FetchLoop"/> fetches: the part of its caller's options that it needs.</summary>
internal sealed record FetchSettings
{
    /// <summary>The least that a partition may have in an answer, however many there are: reading less is not worth a request.</summary>
    private const int PartitionBytesMin = 64 * 1024;

    /// <summary>The bytes of one answer, unless one batch alone is larger.</summary>
    public int FetchBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>The bytes of one partition in an answer, unless one batch alone is larger.</summary>
    public int PartitionFetchBytesMax { get; init; } = 1024 * 1024;

    /// <summary>
    /// The bytes of all partitions that are fetched and not yet read to their end, about: answers get smaller as brokers and
    /// partitions get more.
    /// </summary>
    public long PrefetchBytesMax { get; init; } = long.MaxValue;

    /// <summary>A broker is not asked while so many of its answers wait to be read.</summary>
    public int UnreadAnswersMax { get; init; } = 1;

    /// <summary>How long a broker that has nothing new waits before it answers so.</summary>
    public required TimeSpan FetchWaitMax { get; init; }

    /// <summary>What to do where a partition does not hold the offset that comes next.</summary>
    public required OffsetResetPolicy WhenOutOfRange { get; init; }

    /// <summary>Told when that was done.</summary>
    public Action<OffsetReset>? OnReset { get; init; }

    /// <summary>Whether the loop ends once all partitions are done. If not, it waits for others.</summary>
    public bool EndsWhenDone { get; init; }

    /// <summary>Whether a <see cref="ParentGate"/> orders the partitions of a grown topic.</summary>
    public bool ReadsParentsFirst { get; init; }

    /// <inheritdoc cref="ConsumeOptions.LeavesWaitingChildren"/>
    public bool LeavesWaitingChildren { get; init; }

    /// <summary>Whether a topic that is not there is waited for. If not, the loop fails after a while.</summary>
    public bool WaitsForTopics { get; init; }

    /// <summary>Followers in this rack may serve fetches.</summary>
    public string? Rack { get; init; }

    /// <summary>Counts the answers until <see cref="FetchLoop.End"/>. One that does not fit ends the loop.</summary>
    public IReadMemory? Memory { get; init; }

    /// <summary>
    /// Of each answer and the next one of its broker. A broker reads no further from a connection whose unanswered fetches ask for too
    /// much together: so each that goes beside others asks for half of the one before, and however many wait, heartbeats and
    /// commits get through.
    /// </summary>
    /// <param name="brokers">That are fetched from.</param>
    /// <param name="underWay">Fetches that this broker has not answered.</param>
    public int AnswerBytesOf(int brokers, int underWay)
    {
        var first = Math.Min(FetchBytesMax, Math.Max(PrefetchBytesMax / (2 * brokers), PartitionBytesMin));
        return (int)Math.Min(first, Math.Max(first >> Math.Min(underWay, 31), PartitionBytesMin));
    }

    /// <summary>Of what is read of a partition and what waits behind it.</summary>
    public int PartitionBytesOf(int partitions) =>
        (int)Math.Min(PartitionFetchBytesMax, Math.Max(PrefetchBytesMax / (2 * partitions), PartitionBytesMin));
}
