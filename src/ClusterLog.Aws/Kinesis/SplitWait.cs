namespace ClusterLog.Aws.Kinesis;

/// <summary>Holds a put while it is unknown which shard has the newest records of its partitions.</summary>
internal sealed class SplitWait(Func<ShardMap> currentShards, TimeProvider time, CancellationToken cancellationToken)
{
    /// <summary>Above the 16 seconds of a slow split, and below the Java SDK's read timeout of 30 seconds.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    /// <summary>The shards of stored records. A growth may have begun while they were written.</summary>
    public async Task<ShardMap> AfterStoringAsync(IEnumerable<int> partitions)
    {
        var shards = currentShards();
        if (!shards.IsUpdating)
        {
            return shards;
        }

        // A split that is still pending afterwards will lie above these records, so the map rightly names the parent.
        _ = await TryWaitAsync(shards, partitions);
        return currentShards();
    }

    /// <summary>Waits until the growth in <paramref name="shards"/> has split these partitions.</summary>
    public async Task<bool> TryWaitAsync(ShardMap shards, IEnumerable<int> partitions)
    {
        // A later growth ends the wait: records that are placed by this count must arrive before its splits.
        var count = shards.OpenCount;
        var started = time.GetTimestamp();
        while (shards.OpenCount == count && partitions.Any(shards.AwaitsSplit))
        {
            if (time.GetElapsedTime(started) > WaitMax)
            {
                return false;
            }

            await Task.Delay(ShardMap.SettlingPause, time, cancellationToken);
            shards = currentShards();
        }

        return true;
    }
}
