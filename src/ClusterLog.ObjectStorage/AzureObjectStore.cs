using System.Runtime.CompilerServices;
using Azure;
using Azure.Identity;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using ClusterLog.Storage.Objects;

namespace ClusterLog.ObjectStorage;

/// <summary>
/// An object store under a prefix of a container in Azure Blob Storage. It never deletes a version or a snapshot.
/// </summary>
internal sealed class AzureObjectStore(AzureLocation location, BlobServiceClient service) : IObjectStore
{
    public const string WriterRole = "Storage Blob Data Contributor";

    /// <summary>Includes getting a token, the SDK's retries and the body of the response.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    private const string ReaderRole = "Storage Blob Data Reader";

    private readonly BlobContainerClient _container = service.GetBlobContainerClient(location.Container);

    /// <summary>The most blobs in one page of a listing; null for the service's limit.</summary>
    public int? PageSize { get; init; }

    // Not inlined, so that a caller that opens another kind of store does not load the SDK.
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static IObjectStore Create(AzureLocation location, string? endpoint) => new AzureObjectStore(
        location, AzureAccount.Connect(location.Account, endpoint, Environment.GetEnvironmentVariable));

    public Task PutAsync(
        string key, IAsyncEnumerable<ReadOnlyMemory<byte>> chunks, CancellationToken cancellationToken) =>
        PartWriter.WriteAsync(new AzureUpload(this, BlobOf(key), key), chunks, cancellationToken);

    public Task<int> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var options = new BlobDownloadOptions { Range = new HttpRange(position, Math.Max(buffer.Length, 1)) };
        return CallAsync(ReaderRole, key, DownloadAsync, cancellationToken);

        async Task<int> DownloadAsync(CancellationToken token)
        {
            try
            {
                using var download = (await BlobOf(key).DownloadStreamingAsync(options, token)).Value;
                return await download.Content.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, token);
            }
            catch (RequestFailedException error) when (error.ErrorCode == BlobErrorCode.InvalidRange)
            {
                return 0;
            }
        }
    }

    public async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var options = new GetBlobsOptions { Prefix = location.Prefix + folder, Traits = BlobTraits.Metadata };
        string? continuation = null;
        do
        {
            var page = await CallAsync(ReaderRole, folder, ReadPageAsync, cancellationToken);
            foreach (var blob in page.Values.Where(static blob => !IsDirectory(blob)))
            {
                yield return new StoredObject(blob.Name[location.Prefix.Length..], blob.Properties.ContentLength ?? 0);
            }

            continuation = page.ContinuationToken;
        }
        while (!string.IsNullOrEmpty(continuation));

        async Task<Page<BlobItem>> ReadPageAsync(CancellationToken token) =>
            await _container.GetBlobsAsync(options, token).AsPages(continuation, PageSize).FirstAsync(token);
    }

    public async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            // DeleteIfExists would hide a missing container too.
            await CallAsync(
                WriterRole, key, token => BlobOf(key).DeleteAsync(cancellationToken: token), cancellationToken);
        }
        catch (FileNotFoundException)
        {
            // It is gone already.
        }
    }

    /// <summary>
    /// Does nothing: Azure discards uncommitted blocks after a week. The only request that removes them earlier would
    /// also delete a blob that was committed meanwhile.
    /// </summary>
    public Task AbortPutsAsync(string folder, Predicate<string> isAbandoned, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public void Dispose()
    {
        // The connections belong to the process.
    }

    public override string ToString() => $"azure://{location.Account}/{location.Container}/{location.Prefix}";

    /// <summary>Makes a request within a time limit, and maps its failure to the errors of a store.</summary>
    /// <param name="role">The built-in role that allows the request.</param>
    public async Task<T> CallAsync<T>(
        string role, string key, Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(RequestTimeout);
        try
        {
            return await call(timeout.Token);
        }
        catch (RequestFailedException error) when (error.ErrorCode == BlobErrorCode.BlobNotFound)
        {
            throw new FileNotFoundException($"Object {this}{key} does not exist.", key, error);
        }
        catch (RequestFailedException error) when (error.ErrorCode == BlobErrorCode.AuthorizationPermissionMismatch)
        {
            throw new StoreAccessDeniedException(
                $"Request for {this}{key} failed, and needs the role '{role}': {ReasonOf(error)}.", error);
        }
        catch (Exception error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var reason = timeout.IsCancellationRequested ? "timed out" : ReasonOf(error);
            throw new IOException($"Request for {this}{key} failed: {reason}.", error);
        }
    }

    // An account with a hierarchical namespace lists its directories as empty blobs.
    private static bool IsDirectory(BlobItem blob) =>
        blob.Name.EndsWith('/') || blob.Metadata?.ContainsKey("hdi_isfolder") == true;

    private static string ReasonOf(Exception error)
    {
        var lines = error.Message.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        if (error is AuthenticationFailedException)
        {
            // The message has a line for each source that was tried.
            return $"no Azure credentials could be loaded: {string.Join(' ', lines).TrimEnd('.', ' ')}";
        }

        if (error is AggregateException { InnerExceptions: [.., var lastAttempt] })
        {
            return ReasonOf(lastAttempt);
        }

        // Further lines repeat the response with all its headers.
        var message = lines.FirstOrDefault(error.GetType().Name).TrimEnd('.');
        return error is RequestFailedException { Status: not 0 } answer
            ? $"HTTP {answer.Status} {answer.ErrorCode}: {message}"
            : message;
    }

    private BlockBlobClient BlobOf(string key) => _container.GetBlockBlobClient(location.Prefix + key);
}
