using ClusterLog.Client.Provisioning;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Client.Hosting;

/// <summary>Lets an application declare the topics, queues and routes that it needs.</summary>
public static class ClusterLogDeclarations
{
    /// <summary>
    /// Creates or updates resources when the host starts, before any hosted service does. It deletes nothing. While the
    /// cluster is unreachable it retries, until <c>HostOptions.StartupTimeout</c>; any other error fails the start.
    /// </summary>
    /// <param name="builder">The client's registration.</param>
    /// <param name="declare">Adds to the definition. All calls for one client share it, so their order is free.</param>
    public static ClusterLogBuilder Declare(this ClusterLogBuilder builder, Action<ClusterDefinition> declare)
    {
        ArgumentNullException.ThrowIfNull(declare);
        return Add(builder, (_, definition) => declare(definition));
    }

    /// <summary>Like <see cref="Declare"/>, for a file or directory that <c>clusterlog apply</c> accepts.</summary>
    /// <param name="builder">The client's registration.</param>
    /// <param name="path">A relative path starts at the host's content root.</param>
    public static ClusterLogBuilder DeclareFile(this ClusterLogBuilder builder, string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return Add(builder, (services, definition) =>
            definition.File(Path.Combine(services.GetService<IHostEnvironment>()?.ContentRootPath ?? "", path)));
    }

    private static ClusterLogBuilder Add(ClusterLogBuilder builder, Action<IServiceProvider, ClusterDefinition> add)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton(new Declaration(builder.Key, add));
        builder.Services.AddHostedService<DeclarationService>();
        return builder;
    }
}
