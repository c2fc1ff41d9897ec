using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Routing;

/// <summary>Maps a message's priority, from 0 to 255, to one of a record's 32 levels, in order.</summary>
internal static class AmqpPriority
{
    /// <summary>Lower priorities always have their own level, because most applications use only those.</summary>
    private const int SharedLevelMin = 16;

    /// <summary>RabbitMQ's quorum queues have two levels, and the higher one starts here.</summary>
    private const int QuorumHighMin = 5;

    /// <param name="priority">The message's priority.</param>
    /// <param name="max">The queue's <c>x-max-priority</c>, or 0. A native client can store any number.</param>
    /// <param name="queueType">The queue's <c>x-queue-type</c>, if it is known.</param>
    public static byte LevelOf(long priority, long max, string? queueType)
    {
        if (max <= 0)
        {
            return (byte)(queueType == "quorum" && priority >= QuorumHighMin ? 1 : 0);
        }

        max = Math.Min(max, byte.MaxValue);
        var capped = Math.Clamp(priority, 0, max);
        if (max <= DeliveryAttributes.PriorityMax || capped < SharedLevelMin)
        {
            return (byte)capped;
        }

        const int SharedLevels = DeliveryAttributes.PriorityMax + 1 - SharedLevelMin;
        return (byte)(SharedLevelMin + ((capped - SharedLevelMin) * SharedLevels / (max + 1 - SharedLevelMin)));
    }
}
