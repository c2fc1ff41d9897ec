using System.Reflection;
using Aspire.Hosting.ApplicationModel;
using ClusterLog.Aspire.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Aspire.Hosting;

/// <summary>Adds ClusterLog to an Aspire app host.</summary>
public static class ClusterLogResources
{
    /// <summary>
    /// Adds a development cluster that starts empty in every run. It needs no container runtime: the SDK runs the tool
    /// package <c>ClusterLog.Server</c> of this package's version, from the app host's NuGet sources. When publishing,
    /// the resource becomes a secret parameter with the connection string of an existing cluster.
    /// </summary>
    /// <param name="name">The resource's name, which is also the name of its connection string.</param>
    /// <param name="portBase">The first of the cluster's 30 ports. Default: a free range.</param>
    public static IResourceBuilder<ClusterLogResource> AddClusterLog(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? portBase = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentOutOfRangeException.ThrowIfLessThan(portBase ?? 1, 1, nameof(portBase));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(portBase ?? 1, Ports.BaseMax, nameof(portBase));
        var resource = new ClusterLogResource(name, builder.AppHostDirectory);
        if (builder.ExecutionContext.IsPublishMode)
        {
            resource.Published = builder.AddConnectionString(name).Resource;
            return builder.CreateResourceBuilder(resource);
        }

        int[] taken = [.. builder.Resources.OfType<ClusterLogResource>().Select(static one => one.Server.PortBase)];
        resource.Server.HasExplicitPorts = portBase is not null;
        builder.Services.AddKeyedSingleton(resource, (_, _) => new RunDirectory(resource.Server.RunPath));
        return builder.AddResource(resource)
            .WithPorts(portBase ?? Ports.FindFreeBase(taken))
            .WithLinks()
            .WithHealthChecks()
            .WithOtlpExporter()
            .WithArgs(context => resource.Server.Arguments().ToList().ForEach(context.Args.Add))
            .OnBeforeResourceStarted(static (resource, starting, cancellationToken) =>
            {
                starting.Services.GetRequiredKeyedService<RunDirectory>(resource);
                return resource.Server.WriteFilesAsync(cancellationToken);
            });
    }

    /// <summary>Keeps the data between runs. The cluster then also keeps the ports of its first run.</summary>
    /// <param name="path">The directory, relative to the app host's.</param>
    public static IResourceBuilder<ClusterLogResource> WithDataDirectory(
        this IResourceBuilder<ClusterLogResource> builder, string path)
    {
        var directory = FullPath(builder, path);
        var server = builder.Resource.Server;
        server.DataDirectory = directory;
        return builder.Resource.Published is null && !server.HasExplicitPorts && server.ReadSavedPortBase() is { } saved
            ? builder.WithPorts(saved)
            : builder;
    }

    /// <summary>Runs an installed server instead of the tool package.</summary>
    /// <param name="command">
    /// A command on the <c>PATH</c>, or the path of an executable or of <c>clusterlog-server.dll</c>.
    /// </param>
    public static IResourceBuilder<ClusterLogResource> WithServer(
        this IResourceBuilder<ClusterLogResource> builder, string command = "clusterlog-server")
    {
        var path = FullPath(builder, command);
        var isAssembly = command.EndsWith(".dll", StringComparison.OrdinalIgnoreCase);
        builder.Resource.Server.Launcher = isAssembly ? [path] : [];
        return builder.WithCommand(isAssembly ? "dotnet" : Path.GetFileName(command) == command ? command : path);
    }

    /// <summary>Runs the server from its source instead of the tool package.</summary>
    /// <typeparam name="TProject">The server's project, which the app host references and therefore builds.</typeparam>
    public static IResourceBuilder<ClusterLogResource> WithServerProject<TProject>(
        this IResourceBuilder<ClusterLogResource> builder)
        where TProject : IProjectMetadata, new()
    {
        ArgumentNullException.ThrowIfNull(builder);
        var built = typeof(TProject).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration;
        builder.Resource.Server.Launcher =
            ["run", "--no-build", "--configuration", built ?? "Debug", "--project", new TProject().ProjectPath, "--"];
        return builder.WithCommand("dotnet");
    }

    /// <summary>
    /// Adds a connection string for Kafka clients, <c>host:port</c>. When publishing, it becomes a parameter.
    /// </summary>
    public static IResourceBuilder<IResourceWithConnectionString> AddKafkaConnection(
        this IResourceBuilder<ClusterLogResource> builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddConnection(name, builder.Resource.KafkaEndpoint.Property(EndpointProperty.HostAndPort));
    }

    /// <summary>
    /// Adds a connection string for RabbitMQ clients, <c>amqp://host:port</c>. When publishing, it becomes a parameter.
    /// </summary>
    public static IResourceBuilder<IResourceWithConnectionString> AddAmqpConnection(
        this IResourceBuilder<ClusterLogResource> builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddConnection(name, builder.Resource.AmqpEndpoint.Property(EndpointProperty.Url));
    }

    internal static string FullPath(IResourceBuilder<ClusterLogResource> builder, string path)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(path);
        return Path.GetFullPath(path, builder.ApplicationBuilder.AppHostDirectory);
    }

    private static IResourceBuilder<ClusterLogResource> WithPorts(
        this IResourceBuilder<ClusterLogResource> builder, int portBase)
    {
        builder.Resource.Server.PortBase = portBase;
        foreach (var listener in Ports.All)
        {
            builder.WithEndpoint(listener.Name, endpoint =>
            {
                // Clients connect to the addresses that brokers advertise, so a proxy would be bypassed.
                endpoint.IsProxied = false;
                endpoint.UriScheme = listener.Scheme;
                endpoint.TargetHost = Ports.Host;
                endpoint.Port = endpoint.TargetPort = portBase + listener.Offset;
            });
        }

        return builder;
    }

    private static IResourceBuilder<ClusterLogResource> WithLinks(this IResourceBuilder<ClusterLogResource> builder)
    {
        foreach (var listener in Ports.All.Except([Ports.Http]))
        {
            builder.WithUrlForEndpoint(listener.Name, static url =>
            {
                url.DisplayLocation = UrlDisplayLocation.DetailsOnly;
            });
        }

        return builder.WithUrlForEndpoint(Ports.Http.Name, static url =>
        {
            url.DisplayText = "Console";
        });
    }

    private static IResourceBuilder<ClusterLogResource> WithHealthChecks(
        this IResourceBuilder<ClusterLogResource> builder)
    {
        var (resource, services) = (builder.Resource, builder.ApplicationBuilder.Services);
        var name = $"{resource.Name}_started";
        services.AddKeyedSingleton(resource, (provider, _) =>
            new ReadyHealthCheck(resource, provider.GetRequiredService<ResourceLoggerService>()));
        services.AddHealthChecks().Add(new HealthCheckRegistration(
            name, provider => provider.GetRequiredKeyedService<ReadyHealthCheck>(resource), null, null));
        return builder.WithHealthCheck(name).WithHttpHealthCheck("/health/ready", endpointName: Ports.Http.Name);
    }

    private static IResourceBuilder<IResourceWithConnectionString> AddConnection(
        this IResourceBuilder<ClusterLogResource> builder, string name, EndpointReferenceExpression address) =>
        builder.Resource.Published is not null
            ? builder.ApplicationBuilder.AddConnectionString(name)
            : builder.ApplicationBuilder.AddConnectionString(name, ReferenceExpression.Create($"{address}"))
                .WithParentRelationship(builder.Resource)
                .WaitFor(builder);
}
