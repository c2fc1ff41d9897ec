using System.Globalization;
using System.Net.Sockets;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Replication.Peers;
using ClusterLog.Storage.Directories;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Joining;

/// <summary>
/// Asks the members of a cluster, one after the other and again and again, to take this broker in. One that is in
/// already learns from the same question where the others are by now, and lets them know where it is itself.
/// </summary>
internal sealed class Joiner : IDisposable
{
    private const int SocketBlockBytes = 16 << 10;

    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(5);

    private readonly BrokerOptions _options;
    private readonly PeerTls? _tls;
    private readonly BrokerInfo _self;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly SocketMemory _memory = new(SocketBlockBytes, SocketBlockBytes);
    private string? _lastFailure;

    /// <param name="self">What this broker says of itself.</param>
    public Joiner(BrokerOptions options, PeerTls? tls, BrokerInfo self, TimeProvider time, ILogger logger)
    {
        (_options, _tls, _self, _time, _logger) = (options, tls, self, time, logger);
    }

    /// <summary>Asks until a member lets this broker in.</summary>
    /// <exception cref="JoinRefusedException">A member has refused for good.</exception>
    public async Task<JoinedNote> JoinAsync(CancellationToken cancellationToken)
    {
        for (var delay = RetryDelayMin; ; delay = delay < RetryDelayMax ? 2 * delay : RetryDelayMax)
        {
            if (await TryJoinAsync(cancellationToken) is { } note)
            {
                return note;
            }

            await Task.Delay(delay, _time, cancellationToken);
        }
    }

    /// <summary>Asks each member once; null where none could say now.</summary>
    /// <exception cref="JoinRefusedException">A member has refused for good.</exception>
    public async Task<JoinedNote?> TryJoinAsync(CancellationToken cancellationToken)
    {
        foreach (var address in _options.Join)
        {
            switch (await AskAsync(address, cancellationToken))
            {
                case PeerJoined joined:
                    _logger.Joined(_self.BrokerId, joined.ClusterId.ToString("x16", CultureInfo.InvariantCulture), joined.Incarnation);
                    return new JoinedNote(
                        joined.ClusterId, _self.DirectoryId, joined.Incarnation, joined.Founders, joined.Members);
                case PeerRefused { IsFinal: true } refused:
                    throw new JoinRefusedException(
                        $"The broker at {address} refused to let broker {_self.BrokerId} join: {refused.Reason}.");
                case PeerRefused refused:
                    Note(address, refused.Reason);
                    break;
                case string failure:
                    Note(address, failure);
                    break;
            }
        }

        return null;
    }

    /// <summary>The answer, or in words why there is none.</summary>
    private async Task<object> AskAsync(ListenAddress address, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(DialTimeout + AnswerTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await using var connection = await PeerMesh.DialAsync(address, _tls, _memory, DialTimeout, _time, either.Token);
            var proof = JoinToken.Prove(
                _options.JoinToken, _options.ClusterName, _self.BrokerId, _self.DirectoryId, _self.PeerAddress);
            await PeerHandshake.SendAsync(
                connection, new PeerJoin(PeerHello.CurrentVersion, _options.ClusterName, proof, _self), either.Token);
            return await PeerHandshake.ReceiveAsync(connection, either.Token);
        }
        catch (Exception e) when (e is SocketException or IOException or PeerHandshakeException or ConnectionAbortedException)
        {
            return e.Message;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return "the request timed out";
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _memory.Dispose();

    private void Note(ListenAddress address, string failure)
    {
        var news = $"{address}: {failure}";
        if (news != _lastFailure)
        {
            _lastFailure = news;
            _logger.JoinRetried(_self.BrokerId, address.ToString(), failure);
        }
    }
}
