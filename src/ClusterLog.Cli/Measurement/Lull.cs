namespace ClusterLog.Cli.Measurement;

/// <summary>
/// The end of a load that cannot be told by counting: where retention or compaction have removed records, fewer come than the offsets
/// promise.
/// </summary>
internal static class Lull
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Completes when no record has come for a moment, and none is left. Costs the cluster nothing while records come.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="records">Tells how many records have come so far; called beside the load.</param>
    /// <param name="isNoneLeft">Asks the cluster. What it throws ends the waiting.</param>
    /// <param name="cancellationToken">Lets it complete at once, without an exception.</param>
    public static async Task UntilNoneIsLeftAsync(
        TimeProvider time, Func<long> records, Func<CancellationToken, ValueTask<bool>> isNoneLeft, CancellationToken cancellationToken)
    {
        try
        {
            long before;
            do
            {
                before = records();
                await Task.Delay(Interval, time, cancellationToken);
            }
            while (records() != before || !await isNoneLeft(cancellationToken));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The load has ended otherwise.
        }
    }
}
