using System.Net.Security;
using Amazon.Runtime;

namespace ClusterLog.Chaos.Workloads.Gateways;

/// <summary>Points an AWS SDK's client at one broker, so that it contacts nothing else.</summary>
internal sealed class AwsConnection : HttpClientFactory
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly SslClientAuthenticationOptions? _trust;

    static AwsConnection() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");

    private AwsConnection(SslClientAuthenticationOptions? trust) => _trust = trust;

    /// <summary>For a cluster without logins.</summary>
    public static AWSCredentials AnyCredentials { get; } = new BasicAWSCredentials("unused", "unused");

    /// <param name="address">HOST:PORT.</param>
    /// <param name="trust">Null without TLS.</param>
    public static T Configure<T>(T config, string address, SslClientAuthenticationOptions? trust = null)
        where T : ClientConfig
    {
        config.ServiceURL = $"{(trust is null ? "http" : "https")}://{address}";
        config.AuthenticationRegion = "us-east-1";

        // A retry by the SDK could store a record twice, which the checks would blame on the brokers.
        config.MaxErrorRetry = 0;
        config.MaxStaleConnectionRetries = 0;
        config.HttpClientFactory = new AwsConnection(trust);
        return config;
    }

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) =>
        new(new SocketsHttpHandler { UseProxy = false, SslOptions = _trust ?? new() }) { Timeout = RequestTimeout };
}
