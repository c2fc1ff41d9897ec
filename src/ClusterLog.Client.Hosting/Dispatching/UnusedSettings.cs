using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Hosting.Dispatching;

/// <summary>Reports settings and rules for groups and queues without a handler, which are probably misspelt.</summary>
internal sealed class UnusedSettings(IServiceProvider services, ILogger<HandlerService> logger) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        var handlers = services.GetServices<HandlerRegistration>().ToList();
        foreach (var rule in services.GetServices<DefaultRule>())
        {
            if (!handlers.Exists(one => one.Endpoint == rule.Endpoint && one.Message == (rule.Message ?? one.Message)))
            {
                throw new InvalidOperationException(
                    $"The {rule.Endpoint} has a rule for unknown types, but no handler of "
                    + $"{rule.Message?.Name ?? "any type"}.");
            }
        }

        // Configuration ignores case.
        var builders = services.GetServices<ClusterLogBuilder>().ToList();
        var used = builders.SelectMany(static builder => builder.UsedSections);
        var configured = builders.SelectMany(static builder => builder.ListEndpointSections());
        foreach (var path in configured.Except(used, StringComparer.OrdinalIgnoreCase))
        {
            HostingLog.UnusedSection(logger, path);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
