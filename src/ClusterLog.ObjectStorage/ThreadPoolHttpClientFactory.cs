using Amazon.Runtime;

namespace ClusterLog.ObjectStorage;

/// <summary>Gives the AWS SDK its clients from <see cref="ThreadPoolHttp"/>.</summary>
internal sealed class ThreadPoolHttpClientFactory(TimeSpan readTimeout) : HttpClientFactory
{
    public override HttpClient CreateHttpClient(IClientConfig clientConfig) =>
        new ThreadPoolHttp(readTimeout).CreateClient();
}
