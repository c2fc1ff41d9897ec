namespace ClusterLog.Client;

/// <summary>A record whose handler has failed permanently.</summary>
/// <param name="Record">The record.</param>
/// <param name="Error">The exception from the last attempt.</param>
/// <param name="Attempts">The number of attempts.</param>
public sealed record FailedRecord(ConsumedRecord Record, Exception Error, int Attempts)
{
    /// <summary>The group whose handler failed; null if the application made this instance.</summary>
    internal string? Group { get; init; }
}
