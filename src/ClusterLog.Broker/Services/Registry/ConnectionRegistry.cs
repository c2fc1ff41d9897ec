using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Broker.Services.Registry;

/// <summary>This broker's open client connections, of all protocols. The listeners bound it. Thread safe.</summary>
internal sealed class ConnectionRegistry(int brokerId, TimeProvider time)
{
    /// <summary>With <see cref="RecentUses.RoundsMax"/>, it keeps a use for at least a minute.</summary>
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, RegisteredConnection> _open = new(StringComparer.Ordinal);

    // The random part keeps an id from before a restart from naming another client's connection.
    private readonly string _idPrefix = $"{brokerId}-{RandomNumberGenerator.GetHexString(10, lowercase: true)}-";
    private long _lastNumber;
    private long _sampledAt = time.GetTimestamp();

    /// <summary>In no order. Enumerating takes no lock.</summary>
    public IEnumerable<RegisteredConnection> All => _open.Select(static pair => pair.Value);

    /// <summary>Adds a connection until <see cref="Remove"/>.</summary>
    public RegisteredConnection Add(
        TrackedConnection tracked, ConnectionProtocol protocol, EndPoint? remote, bool isEncrypted)
    {
        var number = Interlocked.Increment(ref _lastNumber);
        var address = remote is IPEndPoint { Address.IsIPv4MappedToIPv6: true } mapped
            ? new IPEndPoint(mapped.Address.MapToIPv4(), mapped.Port)
            : remote;
        var connection = new RegisteredConnection(tracked, time)
        {
            Id = $"{_idPrefix}{number}",
            Number = number,
            Protocol = protocol,
            Address = $"{address}",
            IsEncrypted = isEncrypted,
        };
        return _open[connection.Id] = connection;
    }

    public void Remove(RegisteredConnection connection) => _open.TryRemove(connection.Id, out _);

    public RegisteredConnection? Find(string id) => _open.GetValueOrDefault(id);

    /// <summary>Updates the rates and forgets old uses, if that is due. For one caller at a time.</summary>
    public void Sample()
    {
        if (time.GetElapsedTime(_sampledAt) < SampleInterval)
        {
            return;
        }

        _sampledAt = time.GetTimestamp();
        foreach (var connection in All)
        {
            connection.Sample();
        }
    }
}
