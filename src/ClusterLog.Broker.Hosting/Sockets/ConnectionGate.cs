using System.Runtime.InteropServices;

namespace ClusterLog.Broker.Hosting.Sockets;

/// <summary>Decides whether one listener keeps a socket that it has accepted. Called by its accept loop only.</summary>
/// <param name="budget">Says which descriptors are reserved.</param>
/// <param name="guaranteed">Connections served even on reserved descriptors, so that a flood on one listener does not lock out the others.</param>
/// <param name="rejectionsMax">Further connections that stay open until they have received an error.</param>
internal sealed class ConnectionGate(DescriptorBudget budget, int guaranteed, int rejectionsMax = 0)
{
    private readonly List<SafeHandle> _served = [];
    private readonly List<SafeHandle> _rejected = [];

    public enum Verdict
    {
        Serve,
        Reject,
        Close,
    }

    public Verdict Admit(SafeHandle socket)
    {
        if (socket.DangerousGetHandle() < budget.FirstReserved || TryAdd(_served, guaranteed, socket))
        {
            return Verdict.Serve;
        }

        return TryAdd(_rejected, rejectionsMax, socket) ? Verdict.Reject : Verdict.Close;
    }

    private static bool TryAdd(List<SafeHandle> open, int max, SafeHandle socket)
    {
        open.RemoveAll(static handle => handle.IsClosed);
        if (open.Count >= max)
        {
            return false;
        }

        open.Add(socket);
        return true;
    }
}
