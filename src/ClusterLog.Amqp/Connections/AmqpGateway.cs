using System.IO.Pipelines;
using System.Net;
using ClusterLog.Amqp.Topology;
using ClusterLog.Gateways.Sessions;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Connections;

/// <summary>The services that a broker's AMQP connections share.</summary>
internal sealed record AmqpGateway(
    AmqpOptions Options, MemoryBudget Budget, TopologyCache Topology, Callers Callers, ILocalBroker Broker, TimeProvider Time, ILogger<AmqpGateway> Logger)
{
    public async Task ServeAsync(IDuplexPipe transport, IPAddress address, CancellationToken stopping)
    {
        using var state = new ConnectionState(Options, Budget, Time);
        using var handshake = new Handshake(state, this, address);
        await new AmqpConnection(transport, state, handshake, this, address).RunAsync(stopping);
        await state.Cancelled;
    }
}
