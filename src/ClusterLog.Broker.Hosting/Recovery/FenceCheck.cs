using System.Net.Sockets;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers;
using ClusterLog.Storage;
using ClusterLog.Storage.Directories;
using ClusterLog.Storage.Foundation;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Broker.Hosting.Recovery;

/// <summary>
/// Asks the members that are not connected whether the cluster was recovered without this broker. Refusing its handshake is not
/// enough: old members that return together have their own majority, and would accept writes.
/// </summary>
internal sealed class FenceCheck(int broker, StorageSet storage, PeerMesh mesh, PeerTls? tls, TimeProvider time)
{
    private const int SocketBlockBytes = 16 << 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly TimeProvider _beatClock = Beat.Of(time);

    /// <summary>Reads the directories' marks, before any replica is opened.</summary>
    /// <exception cref="DataDirectoryException">The broker is fenced, or its recovery is unfinished.</exception>
    public void CheckDirectories()
    {
        foreach (var engine in storage.Engines)
        {
            RecoveryFiles.RequireNone(engine.Disk, engine.Directory);
        }
    }

    /// <summary>Asks once, before the broker listens or dials.</summary>
    /// <exception cref="DataDirectoryException">The broker is fenced.</exception>
    public async Task CheckAtStartAsync()
    {
        if (!storage.HoldsNothing)
        {
            await CheckAsync(CancellationToken.None);
        }
    }

    /// <summary>Keeps asking, for a broker that was only cut off. Ends when the broker is fenced or stops.</summary>
    public async Task RunAsync(Action<Exception> fail, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                await Task.Delay(Interval, _beatClock, cancellationToken);
                await CheckAsync(cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The broker is stopping.
        }
        catch (Exception error) when (error is DataDirectoryException or IOException or UnauthorizedAccessException)
        {
            fail(error);
        }
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var absent = mesh.Membership.Members.Values.Where(member => member.BrokerId != broker && !mesh.IsConnected(new(member.BrokerId))).ToArray();
        var answers = await Task.WhenAll(absent.Select(member => IsFencedByAsync(member, cancellationToken)));

        // Leave the socket thread: the fsyncs and the rest of the start would block it.
        await Task.Yield();
        if (Array.IndexOf(answers, true) is >= 0 and var first)
        {
            foreach (var engine in storage.Engines.Where(static engine => engine.Failure is null))
            {
                RecoveryFiles.SaveFenced(engine.Disk, absent[first].BrokerId);
            }

            throw RecoveryFiles.FencedError(storage.Engines[0].Directory);
        }
    }

    private async Task<bool> IsFencedByAsync(PeerAddress member, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using var memory = new SocketMemory(SocketBlockBytes, SocketBlockBytes);
        try
        {
            await using var connection = await PeerMesh.DialAsync(member.ToListenAddress(), tls, memory, Timeout, time, either.Token);
            await PeerHandshake.SendAsync(connection, new PeerFenceQuery(broker, mesh.Membership.ClusterId, storage.DirectoryId), either.Token);
            return await PeerHandshake.ReceiveAsync(connection, either.Token) is PeerRefused { IsFinal: true };
        }
        catch (Exception error) when (error is SocketException or IOException or PeerHandshakeException or ConnectionAbortedException or OperationCanceledException)
        {
            // It is down, or runs a version without recovery. The mesh logs unreachable peers.
            return false;
        }
    }
}
