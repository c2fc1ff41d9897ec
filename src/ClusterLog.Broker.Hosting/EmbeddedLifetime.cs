using Microsoft.Extensions.Hosting;

namespace ClusterLog.Broker.Hosting;

/// <summary>Leaves signals to the process that hosts the broker. The default lifetime cancels SIGINT, SIGTERM and SIGQUIT.</summary>
internal sealed class EmbeddedLifetime : IHostLifetime
{
    /// <inheritdoc/>
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
