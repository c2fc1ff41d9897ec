using ClusterLog.Client.Connections;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Options for <see cref="NamedConsumer.ReceiveAsync"/>.</summary>
public sealed record NamedReceiveOptions
{
    /// <summary>
    /// The maximum number of records from one partition; default 100, capped at 10,000. A call returns records of
    /// several partitions only if they become ready at the same time.
    /// </summary>
    public int RecordsMax { get; init; } = 100;

    /// <summary>The approximate maximum size of one partition's records in bytes; default 4 MiB.</summary>
    public int BytesMax { get; init; } = 4 << 20;

    /// <summary>
    /// How long to wait if no record is ready; default <see cref="Timeout.InfiniteTimeSpan"/>. Zero does not wait.
    /// </summary>
    public TimeSpan Wait { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>
    /// Whether the broker acknowledges the records before it sends them, so that they are delivered at most once.
    /// </summary>
    public bool AutoAck { get; init; }

    /// <summary>The only partition to receive from; default null, for all partitions of the subscription.</summary>
    public TopicPartition? Partition { get; init; }

    /// <summary>If set, the records are not copied, and are valid only until it is disposed.</summary>
    internal FrameLoan? Loan { get; init; }

    /// <summary>Receives that share it retry one at a time when the broker is short of memory.</summary>
    internal ReadAllowance? Allowance { get; init; }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(RecordsMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(BytesMax, 1);
        if (Wait != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(Wait, TimeSpan.Zero);
        }
    }
}
