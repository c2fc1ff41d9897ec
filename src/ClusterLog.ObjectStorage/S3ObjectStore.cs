using System.Net;
using System.Runtime.CompilerServices;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using ClusterLog.Storage.Objects;

namespace ClusterLog.ObjectStorage;

/// <summary>An object store under a prefix of an S3 bucket. A put holds one part in memory.</summary>
internal sealed class S3ObjectStore(Lazy<AmazonS3Client> client, string bucket, string prefix) : IObjectStore
{
    // S3 allows 10,000 parts of at least 5 MiB.
    private const int PartBytes = 5 << 20;

    // Includes the SDK's retries and the body of the response, which its own timeout does not.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    // Not inlined, so that a caller that opens a directory does not load the SDK.
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static IObjectStore Create(string bucket, string prefix, string? endpoint, string? region) =>
        new S3ObjectStore(new(() => Connect(endpoint, region), LazyThreadSafetyMode.PublicationOnly), bucket, prefix);

    public async Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> chunks, CancellationToken cancellationToken)
    {
        var upload = new CompleteMultipartUploadRequest { BucketName = bucket, Key = prefix + key, PartETags = [] };
        var (buffer, length) = (ObjectBuffers.Pool.Rent(PartBytes), 0);
        try
        {
            await foreach (var chunk in chunks.WithCancellation(cancellationToken))
            {
                for (var rest = chunk; !rest.IsEmpty;)
                {
                    if (length == PartBytes)
                    {
                        await PutPartAsync(key, upload, new MemoryStream(buffer, 0, length), cancellationToken);
                        length = 0;
                    }

                    var count = Math.Min(rest.Length, PartBytes - length);
                    rest[..count].CopyTo(buffer.AsMemory(length));
                    rest = rest[count..];
                    length += count;
                }
            }

            await FinishAsync(key, upload, new MemoryStream(buffer, 0, length), cancellationToken);
        }
        finally
        {
            ObjectBuffers.Pool.Return(buffer);
        }
    }

    public Task<int> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken) => CallAsync(
        key,
        async (s3, token) =>
        {
            try
            {
                var range = new ByteRange(position, position + Math.Max(buffer.Length, 1) - 1);
                using var response = await s3.GetObjectAsync(new GetObjectRequest { BucketName = bucket, Key = prefix + key, ByteRange = range }, token);
                return await response.ResponseStream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, token);
            }
            catch (AmazonS3Exception error) when (error.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
            {
                return 0;
            }
        },
        cancellationToken);

    public async IAsyncEnumerable<StoredObject> ListAsync(string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new ListObjectsV2Request { BucketName = bucket, Prefix = prefix + folder };
        do
        {
            var page = await CallAsync(folder, (s3, token) => s3.ListObjectsV2Async(request, token), cancellationToken);
            foreach (var item in (page.S3Objects ?? []).Where(static item => !item.Key.EndsWith('/')))
            {
                yield return new StoredObject(item.Key[prefix.Length..], item.Size ?? 0);
            }

            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
    }

    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        CallAsync(key, (s3, token) => s3.DeleteObjectAsync(bucket, prefix + key, token), cancellationToken);

    public async Task AbortPutsAsync(string folder, Predicate<string> isAbandoned, CancellationToken cancellationToken)
    {
        var request = new ListMultipartUploadsRequest { BucketName = bucket, Prefix = prefix + folder };
        ListMultipartUploadsResponse page;
        do
        {
            page = await CallAsync(folder, (s3, token) => s3.ListMultipartUploadsAsync(request, token), cancellationToken);
            foreach (var upload in page.MultipartUploads ?? [])
            {
                if (upload.Key.StartsWith(request.Prefix, StringComparison.Ordinal) && isAbandoned(upload.Key[prefix.Length..]))
                {
                    await CallAsync(folder, (s3, token) => s3.AbortMultipartUploadAsync(bucket, upload.Key, upload.UploadId, token), cancellationToken);
                }
            }

            (request.KeyMarker, request.UploadIdMarker) = (page.NextKeyMarker, page.NextUploadIdMarker);
        }
        while (page.IsTruncated == true);
    }

    public void Dispose()
    {
        if (client.IsValueCreated)
        {
            client.Value.Dispose();
        }
    }

    public override string ToString() => $"s3://{bucket}/{prefix}";

    private static AmazonS3Client Connect(string? endpoint, string? region)
    {
        // Objects carry their own checksums, and many compatible services lack the SDK's.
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

        return new AmazonS3Client(config);
    }

    private async Task PutPartAsync(string key, CompleteMultipartUploadRequest upload, MemoryStream content, CancellationToken cancellationToken)
    {
        upload.UploadId ??= (await CallAsync(key, (s3, token) => s3.InitiateMultipartUploadAsync(bucket, upload.Key, token), cancellationToken)).UploadId;
        var number = upload.PartETags.Count + 1;
        var request = new UploadPartRequest
        {
            BucketName = bucket,
            Key = upload.Key,
            UploadId = upload.UploadId,
            PartNumber = number,
            InputStream = content,
            UseChunkEncoding = false,
        };
        upload.PartETags.Add(new PartETag(number, (await CallAsync(key, (s3, token) => s3.UploadPartAsync(request, token), cancellationToken)).ETag));
    }

    private async Task FinishAsync(string key, CompleteMultipartUploadRequest upload, MemoryStream rest, CancellationToken cancellationToken)
    {
        if (upload.UploadId is null)
        {
            var request = new PutObjectRequest { BucketName = bucket, Key = upload.Key, InputStream = rest, UseChunkEncoding = false };
            await CallAsync(key, (s3, token) => s3.PutObjectAsync(request, token), cancellationToken);
            return;
        }

        await PutPartAsync(key, upload, rest, cancellationToken);
        await CallAsync(key, (s3, token) => s3.CompleteMultipartUploadAsync(upload, token), cancellationToken);
    }

    private async Task<T> CallAsync<T>(string key, Func<AmazonS3Client, CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(RequestTimeout);
        try
        {
            return await call(client.Value, timeout.Token);
        }
        catch (AmazonS3Exception error) when (error.ErrorCode == "NoSuchKey")
        {
            throw new FileNotFoundException($"Object {this}{key} does not exist.", key, error);
        }
        catch (Exception error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException($"Request for {this}{key} failed: {(timeout.IsCancellationRequested ? "timed out" : error.Message)}", error);
        }
    }
}
