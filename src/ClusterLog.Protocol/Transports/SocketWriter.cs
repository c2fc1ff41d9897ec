using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;

namespace ClusterLog.Protocol.Transports;

/// <summary>The plaintext writer: one system call (<c>sendmsg</c>) per flush, without copying borrowed batches.</summary>
/// <param name="socket">Connected; its owner closes it, which ends a flush that waits.</param>
[SuppressMessage("Design", "CA1001", Justification = "Between two sends, what sends holds nothing of the system.")]
internal sealed class SocketWriter(Socket socket) : TransportWriter(socket)
{
    private GatherSend? _gather;

    /// <inheritdoc/>
    protected override ValueTask<int> SendAsync(List<ArraySegment<byte>> pieces) => pieces.Count == 1
        ? Socket.SendAsync(pieces[0].AsMemory(), CancellationToken.None)
        : (_gather ??= new()).SendAsync(Socket, pieces);
}
