using ClusterLog.Client;

namespace ClusterLog.Cli.Connection;

/// <summary>What the commands need of a producer; the same seam as <see cref="ICluster"/>.</summary>
internal interface IRecordProducer : IRecordSink, IAsyncDisposable
{
    /// <summary>What the producer counted so far.</summary>
    ProducerStatistics GetStatistics();
}
