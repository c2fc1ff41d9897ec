using ClusterLog.Client.Connections;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>One question to a broker for records, and what has come of it.</summary>
/// <param name="broker">Who is asked.</param>
/// <param name="partitions">Of which partitions.</param>
/// <param name="startedAt">Since when, as a timestamp.</param>
/// <param name="endsAt">When it is answered at the latest, if there is nothing.</param>
internal sealed class LeasePoll(BrokerAddress broker, PolledPartition[] partitions, long startedAt, long endsAt)
{
    public BrokerAddress Broker { get; } = broker;

    public PolledPartition[] Partitions { get; } = partitions;

    public long StartedAt { get; } = startedAt;

    public long EndsAt { get; } = endsAt;

    /// <summary>The most records that it asks for.</summary>
    public required int RecordsMax { get; init; }

    /// <summary>Whether it only waits beside another, which is the one that its partitions go by.</summary>
    public bool IsSpare { get; init; }

    /// <summary>The records; null if none came.</summary>
    public ReceiveResponse? Given { get; set; }

    /// <summary>Why there is no answer.</summary>
    public ClusterLogException? Error { get; set; }
}
