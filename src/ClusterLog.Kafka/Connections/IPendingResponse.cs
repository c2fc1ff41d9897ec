namespace ClusterLog.Kafka.Connections;

/// <summary>
/// What a handler returns when its response has to wait for commits. Thousands of requests wait at once, and each GC
/// would otherwise copy their suspended methods and decoded bodies.
/// </summary>
internal interface IPendingResponse
{
    /// <summary>Called once. The caller may continue on the thread of a commit, so it must not block.</summary>
    ValueTask WaitAsync();

    /// <summary>Called last, in request order. Returns the response, or null if none is sent.</summary>
    object? Finish();
}
