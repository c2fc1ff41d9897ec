using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Sessions;

/// <summary>The reply of pipelined commands whose work is batched or still running.</summary>
internal interface IDeferredReply
{
    /// <summary>Starts the work if it has not started. Called for all deferred commands before any reply.</summary>
    void Start()
    {
    }

    /// <summary>
    /// Writes the reply, or throws as a <see cref="CommandHandler"/> does. Called once per deferral, in their order.
    /// </summary>
    ValueTask WriteAsync(RespWriter reply);
}
