using ClusterLog.Peers.Load;

namespace ClusterLog.Peers;

/// <summary>A measured system. Partitions are its streams or queues, numbered from 0.</summary>
internal interface IPeer
{
    /// <summary>Creates empty partitions in place of earlier ones, and returns once they accept writes.</summary>
    Task CreateAsync(int partitions);

    /// <summary>Connects a publisher, which reports each acknowledgement to the flight.</summary>
    IPublisher OpenPublisher(int partitions, Flight flight);

    /// <summary>Reads all partitions from their start, and then follows them until it is canceled.</summary>
    Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken);
}

/// <summary>Receives a record's value, which is valid during the call. May be called concurrently.</summary>
internal delegate void RecordHandler(ReadOnlySpan<byte> value);

/// <summary>Sends records, from one thread.</summary>
internal interface IPublisher
{
    /// <summary>Sends or buffers a record. The value stays valid until the record is acknowledged.</summary>
    void Publish(int partition, long number, ReadOnlyMemory<byte> value);

    /// <summary>Sends the buffered records.</summary>
    void Flush();
}
