using ClusterLog.Aws.Kinesis;
using ClusterLog.Aws.Sns;
using ClusterLog.Aws.Sqs;
using ClusterLog.Gateways.Jobs;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Aws;

/// <summary>Adds the SQS, SNS and Kinesis gateway to a broker.</summary>
internal static class AwsSetup
{
    public static void AddServices(IServiceCollection services, AwsOptions options) => services
        .AddSingleton(options)
        .AddSingleton<AwsEndpoint>()
        .AddSingleton<Actions>()
        .AddSingleton<SigningCertificates>()
        .AddSingleton<Publishing>()
        .AddSingleton<TopicPublisher>()
        .AddSingleton<SubscriptionActions>()
        .AddSingleton<SentIds>()
        .AddSingleton<Sending>()
        .AddSingleton<ReceiveAttempts>()
        .AddSingleton<Receiving>()
        .AddSingleton<KinesisActions>()
        .AddSingleton<Subscribing>()
        .AddSingleton<IBackgroundJob, LegacyMoveTask.Runner>();

    /// <summary>Serves every request of the listener.</summary>
    public static RequestDelegate CreateHandler(IServiceProvider services) => services.GetRequiredService<AwsEndpoint>().HandleAsync;
}
