namespace ClusterLog.Peers.Load;

/// <summary>Lets the sending thread, which is not a pool thread, call asynchronous clients.</summary>
internal static class Blocking
{
    /// <summary>Blocks until the task ends. Allocates nothing if it has completed already.</summary>
    public static void Wait(this ValueTask task) => task.AsTask().GetAwaiter().GetResult();

    /// <summary>Blocks until the task has its result.</summary>
    public static T Wait<T>(this ValueTask<T> task) =>
        task.IsCompletedSuccessfully ? task.Result : task.AsTask().Result;
}
