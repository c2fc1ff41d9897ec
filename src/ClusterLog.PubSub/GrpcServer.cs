using System.Collections.Frozen;
using ClusterLog.Gateways.Sessions;
using ClusterLog.PubSub.Delivery;
using ClusterLog.PubSub.Wire;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.PubSub;

/// <summary>
/// Google's services on ASP.NET Core's gRPC server. They have a container and a route table of their own, so that no
/// other port can serve them, and so that a caller's errors stay out of the broker's log.
/// </summary>
internal sealed class GrpcServer : IEndpointRouteBuilder, IDisposable
{
    private readonly ServiceProvider _services;

    public GrpcServer(ILocalBroker broker, TimeProvider time, ILogger<GrpcServer> logger)
    {
        var services = new ServiceCollection()
            .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddSingleton(time)
            .AddSingleton(broker.Peers)
            .AddSingleton(new CallInterceptor(time, logger))
            .AddSingleton<Publishing>()
            .AddSingleton<Receiving>()
            .AddSingleton<OpenStreams>()
            .AddSingleton<Settling>()
            .AddSingleton<PublisherService>()
            .AddSingleton<SubscriberService>();
        services
            .AddGrpc(static grpc =>
            {
                grpc.IgnoreUnknownServices = true;
                grpc.MaxReceiveMessageSize = PubSubLimits.PublishBytesMax;
                grpc.CompressionProviders = [new BoundedGzip(PubSubLimits.PublishBytesMax)];
                grpc.Interceptors.Add<CallInterceptor>();
            })
            .AddServiceOptions<SubscriberService>(static grpc =>
            {
                grpc.MaxReceiveMessageSize = PubSubLimits.RequestBytesMax;
                grpc.CompressionProviders = [new BoundedGzip(PubSubLimits.RequestBytesMax)];
            });
        _services = services.BuildServiceProvider();
        this.MapGrpcService<PublisherService>();
        this.MapGrpcService<SubscriberService>();
        this.MapGrpcService<SchemaListService>();
        Methods = DataSources.SelectMany(static source => source.Endpoints).OfType<RouteEndpoint>()
            .Where(static one => one.Metadata.GetMetadata<GrpcMethodMetadata>()?.Method
                is not { ServiceName: "google.pubsub.v1.SchemaService", Name: not "ListSchemas" })
            .ToFrozenDictionary(static one => one.RoutePattern.RawText!, static one => one.RequestDelegate!);
    }

    /// <summary>The handlers by path. A request's services must be <see cref="ServiceProvider"/>.</summary>
    public FrozenDictionary<string, RequestDelegate> Methods { get; }

    public IServiceProvider ServiceProvider => _services;

    public ICollection<EndpointDataSource> DataSources { get; } = [];

    public IApplicationBuilder CreateApplicationBuilder() => new ApplicationBuilder(_services);

    public void Dispose() => _services.Dispose();
}
