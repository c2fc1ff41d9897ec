using System.Diagnostics.CodeAnalysis;
using ClusterLog.Broker.Services;

namespace ClusterLog.Simulation.Brokers;

/// <summary>A client's connection to one broker process, with the state that the services keep for it.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer and no wait handle.")]
internal sealed class SimulatedConnection
{
    private readonly CancellationTokenSource _closed = new();

    public SimulatedConnection(BrokerLife life, string clientName = "client")
    {
        Life = life;
        Caller = new Caller(address: null, life.Services.Shared.ProduceWindow, _closed.Token)
        {
            ClientName = clientName,

            // Conversion for older clients runs on the thread pool.
            ReadsKafkaBatches = true,
        };
    }

    public BrokerLife Life { get; }

    public Caller Caller { get; }

    public bool IsOpenTo(BrokerLife life) => life == Life && !_closed.IsCancellationRequested;

    /// <summary>The broker sees the connection close, which ends its long polls.</summary>
    public void Close() => _closed.Cancel();
}
