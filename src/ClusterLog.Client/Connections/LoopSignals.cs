using ClusterLog.Protocol.Threads;

namespace ClusterLog.Client.Connections;

/// <summary>Signals from those who may or may not be able to spare their thread.</summary>
internal static class LoopSignals
{
    /// <summary>Lets the loop go on by the handoff, and on the pool where there is none.</summary>
    public static void Give(this LoopSignal signal, Handoff? handoff)
    {
        if (handoff is null)
        {
            signal.Give();
        }
        else
        {
            handoff.Wake(signal);
        }
    }
}
