using ClusterLog.Broker.State.Machines;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Finds the exception for a dead letter.</summary>
internal static class FailureDetailsLookup
{
    /// <summary>The replicated one, else the one that this broker remembers, else null.</summary>
    /// <param name="recent">What this broker remembers.</param>
    /// <param name="id">The letter.</param>
    /// <param name="dead">The run that has the letter's record.</param>
    public static string? Find(this FailureDetails recent, LetterId id, QueueRun dead) =>
        dead.Details.Length > 0 ? dead.Details : recent.FindRecent(id);
}
