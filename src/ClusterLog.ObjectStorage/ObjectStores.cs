using System.Net;
using ClusterLog.Storage.Objects;

namespace ClusterLog.ObjectStorage;

/// <summary>Opens an object store by its location.</summary>
internal static class ObjectStores
{
    /// <summary>Looks up the hosts of stores and logins. A server keeps that off its thread pool.</summary>
    public static Func<string, CancellationToken, Task<IPAddress[]>> Resolve { get; set; } = Dns.GetHostAddressesAsync;

    /// <summary>Does no I/O. Credentials come from the environment, by the rules of each cloud's SDK.</summary>
    /// <param name="location">See <see cref="StoreLocation"/>.</param>
    /// <param name="endpoint">The URL of the service. Default: that in the environment, or the cloud's own.</param>
    /// <param name="region">Default: the SDK's, or <c>us-east-1</c> with an endpoint.</param>
    /// <exception cref="ArgumentException">The location or the endpoint is invalid.</exception>
    public static IObjectStore Open(string location, string? endpoint = null, string? region = null)
    {
        if (!StoreLocation.IsValid(location))
        {
            throw new ArgumentException(StoreLocation.LooksLikeAzure(location)
                ? "An Azure location must be azure://account/container/prefix, with the first two in lower case. A "
                    + "key, a SAS or a connection string belongs in AZURE_STORAGE_CONNECTION_STRING."
                : $"The location must be {StoreLocation.Expected}.");
        }

        if (AzureLocation.Parse(location) is { } azure)
        {
            return AzureObjectStore.Create(azure, endpoint);
        }

        if (StoreLocation.ParseS3(location) is not var (bucket, prefix))
        {
            return new DirectoryObjectStore(location);
        }

        endpoint = FirstOf(endpoint, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
        region = FirstOf(region, "AWS_REGION", "AWS_DEFAULT_REGION");
        return endpoint is null || StoreLocation.IsEndpoint(endpoint)
            ? S3ObjectStore.Create(bucket, prefix, endpoint, region, StoreLocation.ParseEncryption(location))
            : throw new ArgumentException("The S3 endpoint must be an http:// or https:// URL without credentials.");
    }

    private static string? FirstOf(string? value, params string[] variables) =>
        variables.Select(Environment.GetEnvironmentVariable).Prepend(value).FirstOrDefault(static text => !string.IsNullOrEmpty(text));
}
