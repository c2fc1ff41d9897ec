using Azure.Core.Pipeline;
using Azure.Identity;
using Azure.Storage;
using Azure.Storage.Blobs;
using ClusterLog.Storage.Objects;

namespace ClusterLog.ObjectStorage;

/// <summary>Finds the address and the credentials of a storage account, in the variables of the Azure CLI.</summary>
internal static class AzureAccount
{
    private const string ConnectionStringVariable = "AZURE_STORAGE_CONNECTION_STRING";
    private const string KeyVariable = "AZURE_STORAGE_KEY";
    private const string EndpointVariable = "AZURE_STORAGE_SERVICE_ENDPOINT";

    private static readonly HttpClientTransport Transport =
        new(new ThreadPoolHttp(AzureObjectStore.RequestTimeout).CreateClient());

    /// <summary>Does no I/O. No error quotes a secret.</summary>
    /// <param name="endpoint">The URL of the account's blob service; null or empty for the default.</param>
    /// <param name="variables">Reads an environment variable.</param>
    /// <exception cref="ArgumentException">The endpoint or a variable is invalid.</exception>
    public static BlobServiceClient Connect(string account, string? endpoint, Func<string, string?> variables)
    {
        // The SDK's default is the newest version, which not every region and emulator has.
        var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2023_11_03)
        {
            Transport = Transport,
            Retry = { MaxRetries = 2 },
        };
        if (variables(ConnectionStringVariable) is { Length: > 0 } connectionString)
        {
            return string.IsNullOrEmpty(endpoint)
                ? Parse(account, connectionString, options)
                : throw new ArgumentException($"{ConnectionStringVariable} has its own endpoint, so set no other.");
        }

        var address = FindAddress(account, string.IsNullOrEmpty(endpoint) ? variables(EndpointVariable) : endpoint);
        if (variables(KeyVariable) is { Length: > 0 } key)
        {
            return new(address, ParseKey(account, key), options);
        }

        return address.Scheme == Uri.UriSchemeHttps
            ? new(address, FindIdentity(), options)
            : throw new ArgumentException($"An Azure endpoint without TLS needs {KeyVariable}.");
    }

    private static BlobServiceClient Parse(string account, string connectionString, BlobClientOptions options)
    {
        BlobServiceClient service;
        try
        {
            service = new(connectionString, options);
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw new ArgumentException($"{ConnectionStringVariable} is not a valid connection string.");
        }

        // Applications often have this variable set for another account. With a custom domain it may name none.
        return string.IsNullOrEmpty(service.AccountName) || service.AccountName == account
            ? service
            : throw new ArgumentException(
                $"{ConnectionStringVariable} is for the account '{service.AccountName}', not for '{account}'.");
    }

    private static Uri FindAddress(string account, string? endpoint)
    {
        if (string.IsNullOrEmpty(endpoint))
        {
            return new($"https://{account}.blob.core.windows.net");
        }

        return StoreLocation.IsEndpoint(endpoint) && !endpoint.Contains('?', StringComparison.Ordinal)
            ? new(endpoint)
            : throw new ArgumentException("The Azure endpoint must be an http:// or https:// URL without credentials.");
    }

    private static StorageSharedKeyCredential ParseKey(string account, string key)
    {
        try
        {
            return new(account, key);
        }
        catch (FormatException)
        {
            throw new ArgumentException($"{KeyVariable} must be an account key in Base64.");
        }
    }

    private static DefaultAzureCredential FindIdentity()
    {
        try
        {
            return new DefaultAzureCredential(new DefaultAzureCredentialOptions { Transport = Transport });
        }
        catch (InvalidOperationException error)
        {
            // AZURE_TOKEN_CREDENTIALS names no credential.
            throw new ArgumentException(error.Message, error);
        }
    }
}
