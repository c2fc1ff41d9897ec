using System.Buffers;
using System.IO.Pipelines;
using ClusterLog.Broker.Services;
using ClusterLog.Protocol.Threads;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Hosting.Connections;

/// <summary>
/// One large request on its way in. Until its turn comes, its bytes stay with the client: nothing reads the socket.
/// Owned by its connection's reader.
/// </summary>
internal sealed class LargeFrame(ClientServices services, string owner, int length) : IDisposable
{
    /// <summary>Batches of a partition that has lost its majority must not hold up the others for longer.</summary>
    private static readonly TimeSpan CommitWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>How often that wait is repeated while the disks are behind, where more would only pile up.</summary>
    private const int CommitWaitsMax = 4;

    private Memory<byte> _bytes;
    private bool _hasCommitTurn;

    /// <summary>The frame without its prefix. Valid until disposal.</summary>
    public ReadOnlySequence<byte> Bytes => new(_bytes);

    /// <summary>Waits until the broker has memory for the frame.</summary>
    public async Task ReserveAsync(CancellationToken cancellationToken)
    {
        PoolHeadroom.Raise();
        await services.Large.Requests.TakeAsync(length, owner, Timeout.InfiniteTimeSpan, cancellationToken);
        await SocketThread.Leave();
        _bytes = services.Payloads.Rent(length);
    }

    /// <summary>Reads the frame, whose prefix has been consumed. False if the client leaves before its end.</summary>
    public async Task<bool> ReadAsync(PipeReader input, CancellationToken cancellationToken)
    {
        for (var filled = 0; filled < length;)
        {
            var read = await input.ReadAsync(cancellationToken);
            await SocketThread.Leave();
            var part = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, length - filled));
            part.CopyTo(_bytes.Span[filled..]);
            filled += (int)part.Length;
            input.AdvanceTo(part.End);
            if (read.IsCompleted && filled < length)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Waits until few large batches are uncommitted. Continues on the thread pool.</summary>
    public async Task WaitForCommitsAsync(CancellationToken cancellationToken)
    {
        var waits = 0;
        do
        {
            _hasCommitTurn = await services.Large.Commits.TakeAsync(length, CommitWaitMax, cancellationToken);
        }
        while (!_hasCommitTurn && ++waits < CommitWaitsMax && WritePressure.SlowsClients(services.Storage));

        // Copying and checking so much would hold up the other connections of a socket thread.
        await Task.Yield();
    }

    public void Dispose()
    {
        if (_hasCommitTurn)
        {
            services.Large.Commits.Give(length);
        }

        if (!_bytes.IsEmpty)
        {
            PayloadSlice.Discard(_bytes);
            services.Large.Requests.Give(length, owner);
        }

        (_bytes, _hasCommitTurn) = (default, false);
    }
}
