using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Services;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Server.Hosting;

/// <summary>
/// Offers the front ends' routing to native clients, also where their listeners are off. Their assemblies load with the
/// first message.
/// </summary>
internal sealed class RoutePublishing(GatewayAccess broker, IServiceProvider services)
    : IRoutePublisher, IHostedService, IAsyncDisposable
{
    private readonly Lazy<Task<RouteGateways>> _gateways = new(() => RouteGateways.StartAsync(broker, services));

    public async Task<RoutedOutcome> PublishAsync(Caller caller, RoutedMessage message)
    {
        try
        {
            return await (await _gateways.Value).PublishAsync(caller, message);
        }
        catch (ClusterLogException error) when (
            error.IsTransient && error.Code is not (ErrorCode.MetadataNotAvailable or ErrorCode.ShuttingDown))
        {
            return new(IsRouted: true, "", error.Code, error.Message);
        }
        catch (ClusterLogException error)
        {
            throw new BrokerException(error.Code, error.Message);
        }
        catch (ObjectDisposedException)
        {
            throw new BrokerException(ErrorCode.ShuttingDown, "The session ended during the request.");
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        broker.Services.RoutePublisher = this;
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_gateways.IsValueCreated)
        {
            await (await _gateways.Value).DisposeAsync();
        }
    }
}
