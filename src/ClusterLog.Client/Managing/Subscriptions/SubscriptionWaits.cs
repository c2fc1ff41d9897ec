namespace ClusterLog.Client.Managing;

/// <summary>A leader learns that a wait has ended only when a worker asks, so the parent's progress decides.</summary>
internal static class SubscriptionWaits
{
    /// <param name="partitions">In order, which puts each parent before its children.</param>
    public static void RemoveEnded(SubscriptionProgress[] partitions)
    {
        Dictionary<(string Topic, int Partition), SubscriptionProgress> earlier = [];
        for (var i = 0; i < partitions.Length; i++)
        {
            var one = partitions[i];
            if (one.Wait is { Offset: { } split } wait
                && earlier.TryGetValue((one.Topic, wait.Parent), out var parent)
                && parent.Wait is null
                && parent.LowWatermark.Value >= split.Value)
            {
                partitions[i] = one with { Wait = null };
            }

            earlier[(one.Topic, one.Partition)] = partitions[i];
        }
    }
}
