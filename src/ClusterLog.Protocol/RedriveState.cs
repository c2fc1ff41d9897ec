namespace ClusterLog.Protocol;

/// <summary>The state of a redrive job.</summary>
public enum RedriveState
{
    /// <summary>Not started yet. The jobs of one subscription run one after another.</summary>
    Queued = 0,

    /// <summary>A broker runs it, or is about to resume it.</summary>
    Running = 1,

    /// <summary>Cancellation was requested. The current batch still finishes.</summary>
    Cancelling = 2,

    /// <summary>It has examined all its dead letters, or reached its limit.</summary>
    Completed = 3,

    /// <summary>It was cancelled. The remaining dead letters stay.</summary>
    Cancelled = 4,

    /// <summary>It ended with an error. The remaining dead letters stay.</summary>
    Failed = 5,
}
