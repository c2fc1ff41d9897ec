using ClusterLog.Broker.Services;

namespace ClusterLog.Broker.Hosting.Connections;

/// <summary>
/// What one unfinished or queued request holds of Limits.BytesBufferedMax, and of its caller's share. Not thread safe.
/// </summary>
internal struct RequestBytes
{
    private string _owner;
    private long _count;

    /// <summary>Any thread may read it.</summary>
    public readonly long Count => Volatile.Read(in _count);

    /// <summary>False, and nothing changes, if the broker or the caller holds too much. Zero always succeeds.</summary>
    public bool TrySet(FramedConnection connection, long bytes)
    {
        var services = connection.Services;
        if (bytes == _count)
        {
            return true;
        }

        if (_count == 0)
        {
            _owner = connection.IsEstablished ? connection.Caller.BudgetOwner : connection.Network.ToString();
        }

        if (bytes < _count)
        {
            services.BytesBuffered.Give(_count - bytes);
        }
        else if (IsOverShare(services) || !services.BytesBuffered.TryReplace(_count, bytes))
        {
            return false;
        }

        services.BufferShares.Add(_owner, bytes - _count);
        Volatile.Write(ref _count, bytes);
        return true;
    }

    // Responses stop at half. This limit is higher, so that a caller with slow readers can still send.
    private readonly bool IsOverShare(ClientServices services) =>
        services.BufferShares.HeldBy(_owner) - _count > services.Options.Limits.BytesBufferedMax / 4 * 3;
}
