using ClusterLog.Amqp;
using ClusterLog.Aws;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Sessions;
using ClusterLog.SchemaRegistry;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Server.Hosting;

/// <summary>Adds the gateways that are switched on to a broker. Only lambdas name their assemblies, so one that is off does not load.</summary>
internal static class GatewayHosting
{
    public static void AddTo(BrokerOptions options)
    {
        options.AddHttpServices += static services =>
            services.AddHostedService<RoutePublishing>().AddHostedService<SampleSource>();
        var hasAmqp = (options.Amqp.Listen ?? options.Amqp.Management.Listen) is not null;
        if (GatewayListener.All(options).Any(static one => one.IsOn) || options.Push.AllowedDestinations.Length > 0)
        {
            options.AddHttpServices += services => GatewaySetup.AddServices(
                services.AddSingleton<ILocalBroker, LocalBroker>(),
                ToGatewayOptions(options),
                options.Push.AllowedDestinations,
                options.Push.CaFile);
        }

        if (hasAmqp)
        {
            options.AddHttpServices += services => AmqpSetup.AddServices(services, ToAmqpOptions(options));
            options.Amqp.ConnectionHandler = static services => AmqpSetup.CreateHandler(services);
            ManagementHosting.AddTo(options);
        }

        if (options.SchemaRegistry.Listen is { } registry)
        {
            options.AddHttpServices += services =>
                RegistrySetup.AddServices(services, new(WebHosting.AllowedHostsOf(options, registry)));
            options.SchemaRegistry.RequestHandler = static services => RegistrySetup.CreateHandler(services);
        }

        if (options.Aws is { Listen: { } listen } aws)
        {
            string[] publicHost = Uri.TryCreate(aws.PublicUrl, UriKind.Absolute, out var url) ? [url.Host] : [];
            options.AddHttpServices += services => AwsSetup.AddServices(services, ToAwsOptions(options) with
            {
                AllowedHosts = [.. WebHosting.AllowedHostsOf(options, listen), .. publicHost],
            });
            options.Aws.RequestHandler = static services => AwsSetup.CreateHandler(services);
        }

        RedisHosting.AddTo(options);
        PubSubHosting.AddTo(options);
    }

    public static GatewayOptions ToGatewayOptions(BrokerOptions options) => new()
    {
        BrokerId = options.BrokerId,
        Section = "Gateways",
        AcceptsLogin = options.Authentication.Mode != AuthenticationMode.Off,
        RequiresLogin = options.Authentication.Mode == AuthenticationMode.Required,
        AcceptsTokens = options.Tls.ClientMode != TlsMode.Off && options.Authentication.Oidc.Issuer.Length > 0,
        ClientsMax = options.Gateways.ClientsMax,
        PubSubProject = options.PubSub.DefaultProject,
        SessionLifetime = TimeSpan.MaxValue,
        RequestTimeout = options.Gateways.RequestTimeout,
        Producer = ("gateway", TimeSpan.Zero),
    };

    public static AmqpOptions ToAmqpOptions(BrokerOptions options) =>
        new(options.Amqp.EffectiveMessageBytesMax(options.Limits), options.Limits.BytesBufferedMax / 2)
        {
            RecordBytesMax = options.Limits.RecordBytesMax,
            ConsumerTimeoutMs = options.Amqp.ConsumerTimeout > TimeSpan.Zero
                ? (long)options.Amqp.ConsumerTimeout.TotalMilliseconds
                : null,
        };

    public static AwsOptions ToAwsOptions(BrokerOptions options)
    {
        var aws = options.Aws;
        return new(aws.Region, aws.AccountId, aws.PublicUrl.Length > 0 ? aws.PublicUrl.TrimEnd('/') : null)
        {
            SigningCertUrl = aws.SigningCertUrl.Length > 0 ? aws.SigningCertUrl.TrimEnd('/') : null,
        };
    }
}
