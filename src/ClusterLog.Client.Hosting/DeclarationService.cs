using ClusterLog.Client.Provisioning;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Hosting;

/// <summary>Applies the declarations in the phase that precedes the start of all hosted services.</summary>
internal sealed partial class DeclarationService(IServiceProvider services, ILogger<DeclarationService> logger)
    : IHostedLifecycleService
{
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        foreach (var declarations in services.GetServices<Declaration>().GroupBy(static one => one.Key))
        {
            var definition = new ClusterDefinition();
            foreach (var declaration in declarations)
            {
                declaration.Add(services, definition);
            }

            definition.Validate();
            var client = ClusterLogServices.Resolve<ClusterLogClient>(services, declarations.Key);
            var brokers = client.Options.ParseBootstrap().Select(static address => $"{address}");
            Applying(logger, brokers);
            var result = await ApplyAsync(client, definition, cancellationToken).ConfigureAwait(false);
            result.Warnings.ToList().ForEach(warning => Ignored(logger, warning));
            result.Changes.ToList().ForEach(change => Applied(logger, change));
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(2550, LogLevel.Information, "Applied a declaration: {Change}")]
    private static partial void Applied(ILogger logger, ResourceChange change);

    [LoggerMessage(2551, LogLevel.Warning, "A declaration has a warning: {Warning}")]
    private static partial void Ignored(ILogger logger, string warning);

    [LoggerMessage(2552, LogLevel.Information, "Applying declarations on {Bootstrap}; the host starts after that")]
    private static partial void Applying(ILogger logger, IEnumerable<string> bootstrap);

    private async Task<ApplyResult> ApplyAsync(
        ClusterLogClient client, ClusterDefinition definition, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await definition.ApplyAsync(client.Admin, null, cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                var options = client.Access.Options;
                HostingLog.Retrying(logger, "set-up of declared resources", error.Message);
                await Task.Delay(options.RetryBackoffMax, options.TimeProvider, cancellationToken)
                    .ConfigureAwait(false);
            }
        }
    }
}

/// <summary>One call of <c>Declare</c>, for the client with this service key.</summary>
internal sealed record Declaration(string? Key, Action<IServiceProvider, ClusterDefinition> Add);
