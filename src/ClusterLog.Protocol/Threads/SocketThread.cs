using System.Runtime.CompilerServices;

namespace ClusterLog.Protocol.Threads;

/// <summary>
/// In a broker, socket operations complete inline, on a few threads that also receive the peers' heartbeats. A loop
/// over a large record would keep such a thread for as long as the other side keeps up.
/// </summary>
internal static class SocketThread
{
    /// <summary>Continues on the thread pool. Costs nothing there.</summary>
    public static ConfiguredTaskAwaitable Leave() => Task.CompletedTask.ConfigureAwait(
        Thread.CurrentThread.IsThreadPoolThread ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding);
}
