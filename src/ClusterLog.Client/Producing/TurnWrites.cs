using ClusterLog.Client.Connections;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Collects the small batches of one turn of the <see cref="SenderLoop"/>, so that those for one broker leave in one
/// socket write. The broker then handles them in one shard turn and one WAL write. Not thread safe.
/// </summary>
internal sealed class TurnWrites
{
    /// <summary>A turn can be long, so it also flushes after this many batches.</summary>
    private const int BatchesMax = 128;

    private readonly List<BrokerConnection> _unflushed = [];
    private int _batches;

    /// <inheritdoc cref="BrokerConnection.Send"/>
    public void Send(BrokerConnection connection, ProduceExchange request, bool isAlone)
    {
        if (isAlone || request.Batch.Bytes.Length >= TransportWriter.BorrowedBytesMin)
        {
            connection.Send(request, isAlone);
            return;
        }

        if (connection.TryEnqueue(request) && !_unflushed.Contains(connection))
        {
            _unflushed.Add(connection);
        }

        if (++_batches == BatchesMax)
        {
            Flush();
        }
    }

    /// <summary>Starts the writes. Call it when a turn ends, and before handlers, which may block.</summary>
    public void Flush()
    {
        foreach (var connection in _unflushed)
        {
            connection.Flush();
        }

        _unflushed.Clear();
        _batches = 0;
    }
}
