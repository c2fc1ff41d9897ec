using System.Net;
using System.Runtime.CompilerServices;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using ClusterLog.Storage.Objects;

namespace ClusterLog.ObjectStorage;

/// <summary>
/// An object store under a prefix of an S3 bucket. A put holds one part in memory. No request names a version or has a
/// condition, so Object Lock refuses none. ETags are opaque, because with SSE-KMS they are not digests.
/// </summary>
/// <param name="credentials">Null for the SDK's default chain.</param>
internal sealed class S3ObjectStore(
    string bucket, string prefix, string? endpoint, string? region, AWSCredentials? credentials) : IObjectStore
{
    // Includes the SDK's retries and the body of the response, which its own timeout does not.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    private readonly Lazy<AmazonS3Client> _client =
        new(() => Connect(endpoint, region, credentials), LazyThreadSafetyMode.PublicationOnly);

    /// <summary>The server-side encryption that each upload asks for; null for the bucket's default.</summary>
    public (string Algorithm, string? KmsKeyId)? Encryption { get; init; }

    // Not inlined, so that a caller that opens a directory does not load the SDK.
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static IObjectStore Create(
        string bucket, string prefix, string? endpoint, string? region, (string, string?)? encryption) =>
        new S3ObjectStore(bucket, prefix, endpoint, region, credentials: null) { Encryption = encryption };

    public async Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> chunks, CancellationToken cancellationToken)
    {
        var upload = new S3Upload(this, bucket, prefix, key);
        try
        {
            await PartWriter.WriteAsync(upload, chunks, cancellationToken);
        }
        catch (Exception error) when (upload.Id is { } id && error is not (IOException or OperationCanceledException))
        {
            // The source failed, and the caller may go on without it, as a backup does when a topic is deleted.
            // The caller needs that error, not one of this cleanup.
            await AbortAsync(key, id, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    public async Task<int> ReadAsync(
        string key, long position, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var range = new ByteRange(position, position + Math.Max(buffer.Length, 1) - 1);
        var request = new GetObjectRequest { BucketName = bucket, Key = prefix + key, ByteRange = range };
        try
        {
            return await CallAsync("s3:GetObject", key, GetAsync, cancellationToken);
        }
        catch (StoreAccessDeniedException error)
        {
            // A store answers 403 for a missing key unless the caller may list, and some ignore a right to list that
            // is limited to a prefix.
            if (await ExistsAsync(key, cancellationToken))
            {
                throw;
            }

            throw NotFound(key, error);
        }

        async Task<int> GetAsync(AmazonS3Client s3, CancellationToken token)
        {
            try
            {
                using var response = await s3.GetObjectAsync(request, token);
                var body = response.ResponseStream;
                return await body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, token);
            }
            catch (AmazonS3Exception error) when (error.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
            {
                return 0;
            }
        }
    }

    public async IAsyncEnumerable<StoredObject> ListAsync(string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new ListObjectsV2Request { BucketName = bucket, Prefix = prefix + folder };
        do
        {
            var page = await CallAsync(
                "s3:ListBucket", folder, (s3, token) => s3.ListObjectsV2Async(request, token), cancellationToken);
            foreach (var item in (page.S3Objects ?? []).Where(static item => !item.Key.EndsWith('/')))
            {
                yield return new StoredObject(item.Key[prefix.Length..], item.Size ?? 0);
            }

            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
    }

    public Task DeleteAsync(string key, CancellationToken cancellationToken) => CallAsync(
        "s3:DeleteObject", key, (s3, token) => s3.DeleteObjectAsync(bucket, prefix + key, token), cancellationToken);

    public async Task AbortPutsAsync(string folder, Predicate<string> isAbandoned, CancellationToken cancellationToken)
    {
        var request = new ListMultipartUploadsRequest { BucketName = bucket, Prefix = prefix + folder };
        ListMultipartUploadsResponse page;
        do
        {
            page = await CallAsync(
                "s3:ListBucketMultipartUploads",
                folder,
                (s3, token) => s3.ListMultipartUploadsAsync(request, token),
                cancellationToken);
            foreach (var upload in page.MultipartUploads ?? [])
            {
                if (upload.Key.StartsWith(request.Prefix, StringComparison.Ordinal) && isAbandoned(upload.Key[prefix.Length..]))
                {
                    await AbortAsync(upload.Key[prefix.Length..], upload.UploadId, cancellationToken);
                }
            }

            (request.KeyMarker, request.UploadIdMarker) = (page.NextKeyMarker, page.NextUploadIdMarker);
        }
        while (page.IsTruncated == true);
    }

    public void Dispose()
    {
        if (_client.IsValueCreated)
        {
            _client.Value.Dispose();
        }
    }

    public override string ToString() => $"s3://{bucket}/{prefix}";

    /// <summary>Makes a request within a time limit, and maps its failure to the errors of a store.</summary>
    /// <param name="action">The IAM action that the request needs.</param>
    public async Task<T> CallAsync<T>(
        string action,
        string key,
        Func<AmazonS3Client, CancellationToken, Task<T>> call,
        CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            await (credentials is null ? CredentialChain.RequireAsync(cancellationToken) : Task.CompletedTask);
            timeout.CancelAfter(RequestTimeout);
            return await call(_client.Value, timeout.Token);
        }
        catch (AmazonS3Exception error) when (error.ErrorCode == "NoSuchKey")
        {
            throw NotFound(key, error);
        }
        catch (AmazonS3Exception error) when (error.ErrorCode == "AccessDenied")
        {
            var hint = action != "s3:PutObject" ? ""
                : Encryption is null ? " If the bucket's policy requires the x-amz-server-side-encryption header, "
                    + "add ?sse=AES256 or ?sse=aws:kms[&sse-kms-key-id=KEY] to the location."
                : " The bucket's policy, and any KMS key's, must also allow the location's sse parameters.";
            throw new StoreAccessDeniedException(
                $"Request for {this}{key} failed, and needs {action}: {ReasonOf(error)}.{hint}", error);
        }
        catch (Exception error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var reason = timeout.IsCancellationRequested ? "timed out" : ReasonOf(error);
            throw new IOException($"Request for {this}{key} failed: {reason}.", error);
        }
    }

    // A store's answer may lack the message, the code or both.
    private static string ReasonOf(Exception error)
    {
        var message = error.Message.Trim().TrimEnd('.');
        if (error is not AmazonServiceException { StatusCode: not 0 } answer)
        {
            return message.Length > 0 ? message : error.GetType().Name;
        }

        var code = string.IsNullOrEmpty(answer.ErrorCode) ? answer.StatusCode.ToString() : answer.ErrorCode;
        return $"HTTP {(int)answer.StatusCode} {code}{(message.Length > 0 ? ": " : "")}{message}";
    }

    private static AmazonS3Client Connect(string? endpoint, string? region, AWSCredentials? credentials)
    {
        // Many compatible services reject the SDK's x-amz-checksum headers. Uploads carry Content-MD5 instead.
        var config = new AmazonS3Config
        {
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            MaxErrorRetry = 2,
            HttpClientFactory = new ThreadPoolHttpClientFactory(RequestTimeout),
        };
        if (endpoint is not null)
        {
            (config.ServiceURL, config.ForcePathStyle, config.AuthenticationRegion) = (endpoint, true, region ?? "us-east-1");
        }
        else if (region is not null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }

        return credentials is null ? new(config) : new(credentials, config);
    }

    private async Task<bool> ExistsAsync(string key, CancellationToken cancellationToken)
    {
        // A key sorts before all others that start with it.
        var request = new ListObjectsV2Request { BucketName = bucket, Prefix = prefix + key, MaxKeys = 1 };
        ListObjectsV2Response page;
        do
        {
            page = await CallAsync(
                "s3:ListBucket", key, (s3, token) => s3.ListObjectsV2Async(request, token), cancellationToken);
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (page.S3Objects is null or [] && request.ContinuationToken is not null);

        return page.S3Objects is [var first, ..] && first.Key == request.Prefix;
    }

    private async Task AbortAsync(string key, string uploadId, CancellationToken cancellationToken)
    {
        try
        {
            await CallAsync(
                "s3:AbortMultipartUpload",
                key,
                (s3, token) => s3.AbortMultipartUploadAsync(bucket, prefix + key, uploadId, token),
                cancellationToken);
        }
        catch (IOException error) when (error.InnerException is AmazonS3Exception { ErrorCode: "NoSuchUpload" })
        {
            // Another broker or a lifecycle rule aborted it first.
        }
    }

    private FileNotFoundException NotFound(string key, Exception cause) =>
        new($"Object {this}{key} does not exist.", key, cause);
}
